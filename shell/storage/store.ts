/**
 * The durable state of one server in one directory. A call that fails poisons it: its outcome is
 * unknown, so every later call fails too.
 */

import { closeSync, existsSync, fdatasync } from "node:fs";
import { basename } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import {
  type Configuration,
  type Durable,
  initialDurable,
  type PersistEffect,
  promiseOf,
  type ServerId,
  type Snapshot,
} from "../../kernel/index.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { type SnapshotFiles, StorageError } from "../interfaces/services.ts";
import {
  checkDatabase,
  createTables,
  databasePath,
  flagIdentityRecords,
  isBlank,
  logTableOf,
  openDatabase,
  openSynced,
  takeOverFsync,
} from "./database.ts";
import { firstDataEntry } from "./empty-directory.ts";
import { fail, REPLACE, storageError, withErrorContext } from "./errors.ts";
import { makeDirectory, syncDirectoryAsync, syncPath } from "./files.ts";
import {
  checkIdentity,
  checkMark,
  loadMeta,
  loadSnapshot,
  openSnapshot,
  verifySnapshot,
} from "./load.ts";
import type { LogTable } from "./log-table.ts";
import { Mark, markPath } from "./mark.ts";
import { openPeerRegistry } from "./peer-registry.ts";
import { checkQuarantine, quarantine } from "./quarantine.ts";
import { hasPagesToReturn, rebuildIfMostlyFree, returnSomePages } from "./reclaim.ts";
import { chainStart, encodeMeta, type Meta } from "./records.ts";
import {
  listSnapshots,
  type OpenSnapshotFile,
  removeSnapshots,
  removeTemporaryFiles,
  snapshotPath,
  snapshotsFolder,
  writeSnapshotFile,
} from "./snapshot-file.ts";
import { validateWrite } from "./validate-write.ts";

export interface StorageOptions {
  /** Made if it does not exist, for this user only. */
  readonly directory: string;
  /** The cluster's name: the same for all of its servers, and for no other cluster. */
  readonly cluster: string;
  readonly server: ServerId;
  /** The bootstrap configuration: the voters, or none for a server that will be added. */
  readonly founding: Configuration;
}

/** The maximum number of compacted entries that one write deletes. It bounds the latency. */
const MAX_DELETED = 1024;
/**
 * Pages of 4 KiB in SQLite's write-ahead log, as estimated, at which a checkpoint is due. It blocks
 * the thread: if its fsync were ours and failed, SQLite would still delete that log.
 */
const CHECKPOINT_PAGES = 400;
/** Milliseconds between two steps that give back the space of compacted entries. */
const RECLAIM_PAUSE = 10;

function fsyncData(file: number): Promise<void> {
  return new Promise((resolve, reject) => {
    fdatasync(file, (error) => (error === null ? resolve() : reject(error)));
  });
}

/** Makes the database of a new directory. `first` is durable before anything else is. */
function initialize(
  database: DatabaseSync,
  { cluster, server }: StorageOptions,
  first: Durable,
): void {
  const { currentTerm, votedFor, snapshot } = first;
  const { lastIndex, lastTerm } = snapshot;
  const start = chainStart({ cluster, server });
  const chain = { baseChecksum: start, lastChecksum: start };
  const hard = { currentTerm, votedFor, snapshot };
  const meta: Meta = { cluster, server, sequence: 1, ...hard, ...chain, lastIndex, lastTerm };
  database.exec("BEGIN IMMEDIATE");
  createTables(database);
  database.prepare("INSERT INTO meta VALUES (1, ?, ?)").run(...encodeMeta(meta));
  database.exec("COMMIT");
}

/** Makes the directory if it does not exist. Throws if it is neither a storage nor empty. */
function prepareDirectory(directory: string, mayHold: readonly string[]): void {
  withErrorContext(directory, () => {
    makeDirectory(directory, 0o700);
    if (existsSync(databasePath(directory))) return;
    const entry = firstDataEntry(directory, mayHold);
    if (entry === undefined) return;
    const name = basename(databasePath(directory));
    fail(directory, `it holds "${entry}" but no "${name}"`, "give an empty directory");
  });
}

function failAsHeldUp(directory: string): never {
  return fail(databasePath(directory), "a checkpoint was held up", "stop what else has it open");
}

/** What a start can read need not be durable. The log comes last, because it names a snapshot. */
function syncFound(database: DatabaseSync, directory: string, base: Snapshot): void {
  for (const { path, lastIndex } of listSnapshots(directory)) {
    if (lastIndex >= base.lastIndex) syncPath(path);
  }
  syncPath(snapshotsFolder(directory));
  // After a failed fsync, the page cache may show data that never reaches the disk. This checkpoint
  // writes all of it again.
  const written = database.prepare("PRAGMA wal_checkpoint(TRUNCATE)").get();
  if (written?.["busy"] !== 0) failAsHeldUp(directory);
}

/**
 * All open stores of this process. Without this reference, garbage collection could close a
 * database and release its lock, and another server could start on the directory.
 */
export const openStores: Set<Store> = new Set();

export class Store {
  readonly directory: string;
  readonly peerRegistry: ReturnType<typeof openPeerRegistry>;
  readonly #database: DatabaseSync;
  /** The file of the database. */
  readonly #main: number;
  /** The file to which SQLite appends each write. */
  readonly #log: number;
  readonly #mark: Mark;
  readonly #table: LogTable;
  #meta: Meta;
  /** No row of the table ends before this index. Rows that end before the log are waste. */
  #firstStored: number;
  #pages = 0;
  #isWriting = false;
  #reclaiming: NodeJS.Timeout | undefined;
  #poison: StorageError | null = null;
  readonly #statements: ReturnType<typeof prepare>;

  /**
   * Opens the store of `options`, or makes it in an empty directory: then it holds `first`.
   * Throws StorageError if it is in use, belongs to another server or cannot be trusted.
   */
  static open(options: StorageOptions, first: Durable = initialDurable(options.founding)): Store {
    const { directory } = options;
    prepareDirectory(directory, first.snapshot.lastIndex > 0 ? ["snapshots"] : []);
    const database = openDatabase(directory);
    try {
      return withErrorContext(databasePath(directory), () => new Store(database, options, first));
    } catch (error) {
      database.close();
      throw error;
    }
  }

  private constructor(database: DatabaseSync, options: StorageOptions, first: Durable) {
    const { directory } = options;
    this.directory = directory;
    this.#database = database;
    if (isBlank(database)) {
      if (existsSync(markPath(directory))) {
        fail(databasePath(directory), "it is empty, but was not always", REPLACE);
      }
      initialize(database, options, first);
    }
    checkDatabase(database, directory);
    const meta = loadMeta(database, directory);
    checkIdentity(meta, options, directory);
    checkMark(meta, directory);
    checkQuarantine(directory);
    this.#meta = meta;
    makeDirectory(snapshotsFolder(directory), 0o700);
    removeTemporaryFiles(directory);
    this.#statements = prepare(database);
    this.#table = logTableOf(database, directory);
    rebuildIfMostlyFree(database, () => this.#table.compact(meta.snapshot.lastIndex));
    // Until now a power cut could take the log back to an older snapshot.
    syncFound(database, directory, meta.snapshot);
    removeSnapshots(directory, (index) => index < meta.snapshot.lastIndex);
    this.#firstStored = this.#table.leastToCompact() ?? meta.lastIndex + 1;
    this.#mark = new Mark(directory, meta, meta.sequence);
    this.peerRegistry = openPeerRegistry(
      directory,
      () => this.#meta.sequence,
      () => this.#guarded(() => flagIdentityRecords(database)),
    );
    this.#main = openSynced(databasePath(directory));
    this.#log = takeOverFsync(database, directory);
    openStores.add(this);
    this.#reclaimLater();
  }

  /** What is durable now. Throws StorageError if an entry cannot be trusted. */
  load(): Durable {
    return this.#guarded(() => {
      const { currentTerm, votedFor, snapshot } = this.#meta;
      const entries = this.#table.load(this.#meta);
      return { currentTerm, votedFor, snapshot, entries, ...promiseOf(this.#meta) };
    });
  }

  /**
   * Makes `write` durable. Rejects with StorageError, and from then on always. Calls must not
   * overlap.
   */
  async write(write: PersistEffect): Promise<void> {
    const { snapshot } = write;
    const meta = this.#guarded(() => this.#commit(write));
    this.#isWriting = true;
    await fsyncData(this.#log).catch((error) => Promise.reject(this.#poisoned(error)));
    this.#isWriting = false;
    this.#guarded(() => {
      this.#meta = meta;
      this.#mark.note(meta.sequence);
      if (snapshot !== null) removeSnapshots(this.directory, (it) => it < snapshot.lastIndex);
      // Under load one write follows the other, and the timer finds no gap.
      if (this.#reclaiming !== undefined) this.#returnPages();
      if (this.#pages >= CHECKPOINT_PAGES) this.#checkpoint();
      if (snapshot !== null || this.#reclaiming !== undefined) this.#reclaimLater();
    });
  }

  get #hasWaste(): boolean {
    return this.#firstStored <= this.#meta.snapshot.lastIndex || hasPagesToReturn(this.#database);
  }

  #reclaimLater(): void {
    clearTimeout(this.#reclaiming);
    const step = (): void => {
      try {
        if (!this.#isWriting) this.#guarded(() => this.#reclaim());
      } catch {
        // The store is poisoned, so its next call fails with the reason.
      }
    };
    this.#reclaiming = this.#hasWaste ? setTimeout(step, RECLAIM_PAUSE).unref() : undefined;
  }

  /** A small step toward a file without compacted entries. It needs no fsync: a crash undoes it. */
  #reclaim(): void {
    if (this.#firstStored <= this.#meta.snapshot.lastIndex) {
      this.#pages += this.#deleteCompacted(this.#meta.snapshot);
    }
    this.#returnPages();
    if (this.#pages >= CHECKPOINT_PAGES) this.#checkpoint();
    this.#reclaimLater();
  }

  /** Only once all compacted entries are deleted, so that few pages must move. */
  #returnPages(): void {
    if (this.#firstStored <= this.#meta.snapshot.lastIndex) return;
    if (!hasPagesToReturn(this.#database)) return;
    this.#pages += returnSomePages(this.#database);
    if (!hasPagesToReturn(this.#database)) this.#pages = CHECKPOINT_PAGES;
  }

  /** Deletes some entries from before the log. Returns about how many pages that writes. */
  #deleteCompacted({ lastIndex }: Snapshot): number {
    const end = Math.min(lastIndex, this.#firstStored + MAX_DELETED - 1);
    this.#table.compact(end);
    this.#firstStored = end + 1;
    return MAX_DELETED / 32;
  }

  /** Commits `write` without an fsync, and returns the new meta record. */
  #commit(write: PersistEffect): Meta {
    const error = validateWrite(this.#meta, write);
    if (error !== null) fail(databasePath(this.directory), error, "report this as a bug");
    const { snapshot } = write;
    if (snapshot !== null && !existsSync(snapshotPath(this.directory, snapshot))) {
      const what = "the log was to begin at it, but it is not stored";
      fail(snapshotPath(this.directory, snapshot), what, "report this as a bug");
    }
    this.#statements.begin.run();
    const meta = this.#change(write);
    this.#statements.commit.run();
    return meta;
  }

  /** Stores a snapshot, unless it is stored already. Rejects as `writeSnapshotFile` does. */
  async saveSnapshot(
    snapshot: Snapshot,
    chunks: Iterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    if (this.#poison !== null) throw this.#poison;
    const path = snapshotPath(this.directory, snapshot);
    // A damaged file is written anew.
    const isStored =
      existsSync(path) &&
      (await verifySnapshot(this.directory, this.#meta, snapshot, "").then(
        () => true,
        () => false,
      ));
    try {
      // A crash may have come between its rename and the fsync that makes the name durable.
      if (isStored) await syncDirectoryAsync(snapshotsFolder(this.directory));
      else await writeSnapshotFile(path, this.#meta, snapshot, chunks, signal);
    } catch (error) {
      throw isStored || error instanceof StorageError ? this.#poisoned(error) : error;
    }
  }

  /** Stores a snapshot in the place of any of its name. An error of `chunks` harms nothing. */
  async replaceSnapshot(
    snapshot: Snapshot,
    chunks: AsyncIterable<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    if (this.#poison !== null) throw this.#poison;
    const path = snapshotPath(this.directory, snapshot);
    await writeSnapshotFile(path, this.#meta, snapshot, chunks, signal).catch((error: unknown) => {
      throw error instanceof StorageError ? error : new StorageError({ message: messageOf(error) });
    });
  }

  /** The bytes of a snapshot. Rejects with StorageError if they are not stored, or damaged. */
  async readSnapshot(snapshot: Snapshot): Promise<Uint8Array> {
    return loadSnapshot(...this.#placeOf(snapshot));
  }

  async openSnapshot(snapshot: Snapshot): Promise<OpenSnapshotFile> {
    return openSnapshot(...this.#placeOf(snapshot));
  }

  readonly snapshotFiles: SnapshotFiles = {
    list: () => this.#guarded(() => listSnapshots(this.directory).map((it) => it.lastIndex)),
    delete: (index) => this.#guarded(() => removeSnapshots(this.directory, (it) => it === index)),
  };

  #placeOf(snapshot: Snapshot): Parameters<typeof openSnapshot> {
    if (this.#poison !== null) throw this.#poison;
    // Without the snapshot that the log begins at, the rest of the log is worth nothing.
    const isBase = snapshot.lastIndex === this.#meta.snapshot.lastIndex;
    return [this.directory, this.#meta, snapshot, isBase ? REPLACE : "take a new snapshot"];
  }

  quarantine(why: string): void {
    this.#guarded(() => quarantine(this.directory, why));
  }

  close(): void {
    openStores.delete(this);
    clearTimeout(this.#reclaiming);
    this.peerRegistry.close();
    this.#mark.close();
    closeSync(this.#log);
    this.#database.close();
    closeSync(this.#main);
  }

  /** Runs `work` unless the store is poisoned. An error poisons it. */
  #guarded<A>(work: () => A): A {
    if (this.#poison !== null) throw this.#poison;
    try {
      return work();
    } catch (error) {
      throw this.#poisoned(error);
    }
  }

  /** Poisons the store, and returns the first error there was. */
  #poisoned(error: unknown): StorageError {
    this.#poison ??= storageError(databasePath(this.directory), error);
    return this.#poison;
  }

  /** Changes the tables as `write` asks, within a transaction. Returns the new meta record. */
  #change(write: PersistEffect): Meta {
    const { leasePromise: _, ...old } = this.#meta;
    const { currentTerm, votedFor, lastIndex, lastTerm } = write;
    const snapshot = write.snapshot ?? old.snapshot;
    const { pages, baseChecksum, lastChecksum } = this.#table.change(old, write);
    this.#pages += 3 + pages;
    if (this.#firstStored <= snapshot.lastIndex) this.#pages += this.#deleteCompacted(snapshot);
    const meta: Meta = {
      ...old,
      sequence: old.sequence + 1,
      currentTerm,
      votedFor,
      snapshot,
      baseChecksum,
      lastChecksum,
      lastIndex,
      lastTerm,
      ...promiseOf(write),
    };
    const { changes } = this.#statements.meta.run(...encodeMeta(meta));
    if (changes !== 1) fail(databasePath(this.directory), "the meta record is missing", REPLACE);
    return meta;
  }

  /** Moves SQLite's write-ahead log into the database. Its errors are errors of the write. */
  #checkpoint(): void {
    const result = this.#statements.checkpoint.get();
    if (result?.["busy"] !== 0) failAsHeldUp(this.directory);
    this.#mark.sync();
    this.#pages = 0;
  }
}

function prepare(database: DatabaseSync) {
  return {
    begin: database.prepare("BEGIN IMMEDIATE"),
    commit: database.prepare("COMMIT"),
    meta: database.prepare("UPDATE meta SET record = ?, checksum = ? WHERE id = 1"),
    checkpoint: database.prepare("PRAGMA wal_checkpoint(PASSIVE)"),
  };
}
