/** `node:sqlite` on simulated files. The SQL is real; fsyncs and their failures are simulated. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { constants, DatabaseSync, type DatabaseSyncOptions, type StatementSync } from "node:sqlite";
import { DatabaseFiles } from "./database-files.ts";
import { File } from "./disk.ts";
import { promised } from "./node-files.ts";
import { blockForFsync, currentProcess } from "./process.ts";
import { disk } from "./system-calls.ts";

const ERRORS = {
  ENOSPC: { errcode: 13, message: "database or disk is full" },
  EIO: { errcode: 10, message: "disk I/O error" },
  ENOENT: { errcode: 14, message: "unable to open database file" },
} as const;

function fail(code: keyof typeof ERRORS): never {
  throw Object.assign(new Error(), ERRORS[code], { code: "ERR_SQLITE_ERROR" });
}

function access(): void {
  const code = currentProcess().around.drive.access("write");
  if (code !== null) fail(code);
}

/** What one connection does to the durability of its files. */
class Durability {
  readonly files: DatabaseFiles;
  /** The length of the log at the first read of a reader's transaction. */
  pinned: number | undefined;
  readonly #isReader: boolean;
  #syncsCommits = true;

  constructor(path: string, isReader: boolean) {
    if (!disk().names.has(path)) disk().link(path, isReader ? fail("ENOENT") : new File());
    this.files = DatabaseFiles.borrow(disk(), path);
    this.#isReader = isReader;
  }

  /** The log must only grow between two checkpoints, and no real fsync is needed. */
  rewritten(sql: string): string {
    if (!sql.includes("PRAGMA")) return sql;
    // It would hold for the real process.
    if (sql.includes("temp_store_directory")) return "";
    const withoutSync = sql.replace(/synchronous = (\w+)/g, (_, level) => {
      if (level !== "FULL" && level !== "NORMAL") throw new Error(`${level} is not simulated`);
      this.#syncsCommits = level === "FULL";
      return "synchronous = OFF";
    });
    return withoutSync
      .replace("PRAGMA journal_mode", "PRAGMA synchronous = OFF; $&")
      .replace(/wal_autocheckpoint = \d+/, "wal_autocheckpoint = 0")
      .replace("wal_checkpoint(PASSIVE)", "wal_checkpoint(TRUNCATE)");
  }

  /** SQLite has one result for every fsync that fails. */
  #allocate(): void {
    const { files } = this;
    if (
      files.nextSize <= files.main.size ||
      currentProcess().around.drive.access("allocate") === null
    )
      return;
    files.failCheckpoint();
    fail("EIO");
  }

  execute<A>(sql: string, work: () => A): A {
    const isCheckpoint = sql.includes("wal_checkpoint");
    if (sql === "COMMIT" || isCheckpoint) access();
    if (isCheckpoint) this.#allocate();
    const logged = this.files.log?.size;
    const result = work();
    if (this.files.log === undefined || sql.includes("journal_mode")) this.files.follow();
    // A transaction that writes nothing does not sync what a killed process has left.
    const isSynced = isCheckpoint || (this.#syncsCommits && this.files.log?.size !== logged);
    if (this.#isReader) this.pinned = /BEGIN.*SELECT/s.test(sql) ? this.files.log?.size : undefined;
    else if (isSynced) {
      blockForFsync();
      this.files.synced();
    }
    return result;
  }
}

type Connection = DatabaseSync & { readonly durability: Durability };
type PrepareOptions = Parameters<DatabaseSync["prepare"]>[1];

function connectionClass(): new (path: string) => Connection {
  return class extends DatabaseSync {
    readonly kind = "database";
    readonly durability: Durability;
    readonly #resources = currentProcess().resources;

    constructor(path: string, options: DatabaseSyncOptions = {}) {
      const durability = new Durability(path, options.readOnly === true);
      super(durability.files.real, options);
      this.durability = durability;
      this.#resources.add(this);
    }

    override exec(sql: string): void {
      this.durability.execute(sql, () => super.exec(this.durability.rewritten(sql)));
    }

    override prepare(sql: string, options?: PrepareOptions): StatementSync {
      const statement = super.prepare(this.durability.rewritten(sql), options);
      if (sql !== "COMMIT" && !sql.includes("wal_checkpoint")) return statement;
      const run = statement.run.bind(statement);
      const get = statement.get.bind(statement);
      statement.run = () => this.durability.execute(sql, run);
      statement.get = () => this.durability.execute(sql, get);
      return statement;
    }

    override close(): void {
      super.close();
      this.#resources.delete(this);
      this.durability.files.giveBack();
    }

    release(): void {
      this.close();
    }

    override [Symbol.dispose](): void {
      if (this.isOpen) this.close();
    }
  };
}

/** The database as `source` sees it, in one file. */
function imageOf({ durability: { files, pinned } }: Connection): Buffer {
  const path = currentProcess().around.scratchFile();
  writeFileSync(path, files.main.bytes);
  writeFileSync(`${path}-wal`, files.log?.bytes.subarray(0, pinned) ?? "");
  const copy = new DatabaseSync(path);
  copy.exec("PRAGMA synchronous = OFF; PRAGMA wal_checkpoint(TRUNCATE)");
  copy.close();
  const image = readFileSync(path);
  rmSync(path);
  return image;
}

export function sqliteModule(Inside: PromiseConstructor): object {
  const copy = (source: Connection, path: string): void => {
    access();
    disk().link(path, new File(imageOf(source)));
  };
  return {
    constants,
    DatabaseSync: connectionClass(),
    backup: (source: Connection, path: string) => promised(Inside, () => copy(source, path), true),
  };
}
