/**
 * The database of `sqliteMachine`. Each command is a transaction that also stores its index. It is
 * not fsynced: the log has the commands until `sync`.
 */

import { randomUUID } from "node:crypto";
import { existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { open } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { DatabaseSync, type StatementSync } from "node:sqlite";
import type { LogIndex } from "../../kernel/index.ts";
import type { OpenedMachine } from "../../state-machine/index.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { isLocal, localCauseOf } from "../replica/shared-failure.ts";
import { fail, withErrorContext } from "../storage/errors.ts";
import { makeDirectory, syncDirectory, syncDirectoryAsync } from "../storage/files.ts";
import { type OwnConnection, SqliteGuard } from "./sqlite-guard.ts";
import { FORMAT, positionOf, SET_OWNER, TABLES } from "./sqlite-tables.ts";

const SQLITE_FULL = 13;

interface Connections {
  readonly writer: DatabaseSync;
  readonly guard: SqliteGuard;
  reader: DatabaseSync;
  /** The last command, if the reader is not yet known to see it. */
  unseen: LogIndex | null;
  readonly statements: Map<string, StatementSync>;
}

export class SqliteFile {
  readonly #path: string;
  readonly #schema: string;
  #connections: Connections | null = null;
  /** An exclusive transaction on a file of its own keeps every other machine away. */
  #lock: DatabaseSync | null = null;
  #owner = "";
  /** The work for which the file must stay in its place. */
  readonly #pending = new Set<Promise<unknown>>();

  constructor(path: string, schema: string) {
    if (!("setAuthorizer" in DatabaseSync.prototype)) {
      throw new TypeError(`sqliteMachine needs Node 24.10 or later, not ${process.version}`);
    }
    this.#path = resolve(path);
    this.#schema = schema;
  }

  get path(): string {
    return this.#path;
  }

  get owner(): string {
    return this.#owner;
  }

  get #writer(): OwnConnection {
    return this.#opened.guard.own;
  }

  /** Runs the program's own SQL, inside `transaction`. */
  command<A>(work: (database: DatabaseSync) => A): A {
    return this.#opened.guard.run(work);
  }

  /** An unfinished statement keeps a connection at its moment. Such a one is closed. */
  get reader(): DatabaseSync {
    const opened = this.#opened;
    const { reader, unseen } = opened;
    const sees = (): boolean =>
      reader.prepare("SELECT applied FROM quorate_machine").get()?.["applied"] === unseen;
    if (!reader.isOpen || (unseen !== null && !sees())) {
      if (reader.isOpen) reader.close();
      opened.reader = new DatabaseSync(this.#path, { readOnly: true });
    }
    opened.unseen = null;
    return opened.reader;
  }

  /** A statement of the writer, which is compiled once. */
  prepared(sql: string): StatementSync {
    const { statements } = this.#opened;
    if (!statements.has(sql)) statements.set(sql, this.#writer.prepare(sql));
    return statements.get(sql) as StatementSync;
  }

  open(owner: string): OpenedMachine {
    const path = this.#path;
    if (this.#lock !== null) fail(path, "it is open already", "give each server its own");
    try {
      return withErrorContext(path, () => this.#open(owner));
    } catch (error) {
      this.#release();
      throw error;
    }
  }

  #open(owner: string): OpenedMachine {
    const path = this.#path;
    const folder = dirname(this.#path);
    makeDirectory(folder, 0o700);
    this.#lock = new DatabaseSync(join(folder, `.${basename(path)}.lock`));
    this.#lock.exec("PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE");
    for (const name of readdirSync(folder)) {
      if (name.startsWith(`.${basename(path)}.tmp-`)) rmSync(join(folder, name));
    }
    this.#connect();
    const writer = this.#writer;
    if (writer.prepare("SELECT 1 FROM sqlite_schema").get() === undefined) this.#create(owner);
    this.#owner = owner;
    // Before its first command it belongs to nobody.
    if (positionOf(writer, path).index === 0) writer.prepare(SET_OWNER).run(owner);
    return positionOf(writer, path);
  }

  #create(owner: string): void {
    const writer = this.#writer;
    writer.exec(`BEGIN IMMEDIATE; ${TABLES}`);
    try {
      this.command((database) => database.exec(this.#schema));
    } catch (error) {
      if (isLocal(error)) throw error;
      fail(this.#path, `its schema fails: ${messageOf(error)}`, "mend the option `schema`");
    }
    writer.prepare("INSERT INTO quorate_machine VALUES (?, ?, 0)").run(FORMAT, owner);
    writer.exec("COMMIT");
  }

  /** Runs `work` and stores `index`, both or neither. */
  transaction<A>(index: LogIndex, work: () => A): A {
    const store = this.prepared("UPDATE quorate_machine SET applied = ?");
    this.prepared("BEGIN IMMEDIATE").run();
    try {
      this.#resetCounters();
      const result = work();
      if (store.run(index).changes !== 1)
        throw new Error("the command has changed quorate_machine");
      this.prepared("COMMIT").run();
      this.#opened.unseen = index;
      return result;
    } catch (thrown) {
      if (this.#writer.isTransaction) this.prepared("ROLLBACK").run();
      const isOwn = isFull(thrown) && this.#isFullWithoutDisk(work);
      throw isOwn ? new Error("a table has used up its AUTOINCREMENT keys") : thrown;
    }
  }

  /**
   * Sets `last_insert_rowid()` to 0 and `changes()` to 1. Otherwise they would tell what this
   * connection did last, and a server that has restarted has another connection.
   */
  #resetCounters(): void {
    this.prepared("INSERT INTO quorate_machine (rowid) VALUES (0)").run();
    this.prepared("DELETE FROM quorate_machine WHERE rowid = 0").run();
  }

  /** SQLite has one error for a full disk and a full table. A trial that writes no file tells. */
  #isFullWithoutDisk(work: () => unknown): boolean {
    const writer = this.#writer;
    writer.exec("PRAGMA cache_spill = OFF; PRAGMA temp_store = MEMORY; BEGIN IMMEDIATE");
    try {
      this.#resetCounters();
      work();
      return false;
    } catch (error) {
      return isFull(error);
    } finally {
      if (writer.isTransaction) writer.exec("ROLLBACK");
      writer.exec("PRAGMA cache_spill = ON; PRAGMA temp_store = DEFAULT");
    }
  }

  /** A checkpoint syncs the database by itself, so the write-ahead log is all that is left. */
  sync(): Promise<void> {
    const syncing = async (): Promise<void> => {
      await using log = await open(`${this.#path}-wal`, "r+");
      await log.sync();
      await syncDirectoryAsync(dirname(this.#path));
    };
    return this.holding(syncing());
  }

  async close(): Promise<void> {
    while (this.#pending.size > 0) await Promise.allSettled(this.#pending);
    this.#release();
  }

  #release(): void {
    this.#disconnect();
    this.#lock?.close();
    this.#lock = null;
  }

  get #opened(): Connections {
    return this.#connections ?? fail(this.#path, "it is not open", "use it while its server runs");
  }

  #connect(): void {
    const writer = new DatabaseSync(this.#path);
    try {
      writer.exec("PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL");
      // A checkpoint blocks the thread until its pages are on the disk, so it gets only 1 MB.
      writer.exec("PRAGMA wal_autocheckpoint = 250");
      writer.exec("PRAGMA journal_size_limit = 16777216; SELECT 1 FROM sqlite_schema");
      const guard = new SqliteGuard(writer);
      const reader = new DatabaseSync(this.#path, { readOnly: true });
      this.#connections = { writer, guard, reader, unseen: null, statements: new Map() };
    } catch (error) {
      writer.close();
      throw error;
    }
  }

  /** The writer goes last: it moves the write-ahead log into the database, and deletes it. */
  #disconnect(): void {
    const connections = this.#connections;
    this.#connections = null;
    if (connections?.reader.isOpen) connections.reader.close();
    if (connections?.writer.isOpen) connections.writer.close();
  }

  /** Moves `copy` into the place of the database. */
  async replaceBy(copy: string): Promise<void> {
    // While a descriptor holds the old file, no call on the main thread has to free its blocks.
    await using _old = await open(this.#path, "r");
    while (this.#pending.size > 0) await Promise.allSettled(this.#pending);
    const path = this.#path;
    const folder = dirname(this.#path);
    this.#disconnect();
    try {
      // The old write-ahead log would be replayed onto the new database.
      if (existsSync(`${path}-wal`)) fail(path, "another connection has it open", "close that");
      syncDirectory(folder);
      renameSync(copy, path);
      syncDirectory(folder);
    } finally {
      this.#connect();
    }
  }

  /** The file stays in its place until `work` ends. */
  holding<A>(work: Promise<A>): Promise<A> {
    const held = work.finally(() => this.#pending.delete(held));
    this.#pending.add(held);
    return held;
  }

  /** A new name beside the database. The next `open` removes what is left there. */
  temporary(): string {
    return join(dirname(this.#path), `.${basename(this.#path)}.tmp-${randomUUID()}`);
  }
}

function isFull(error: unknown): boolean {
  return (localCauseOf(error) as { errcode?: number } | null)?.errcode === SQLITE_FULL;
}
