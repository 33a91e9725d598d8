/**
 * The SQLite database of a storage. It is locked while it is open. The lock belongs to the
 * operating system, so a crash releases it. In WAL mode a commit is one append to the log and one
 * fsync. The storage asks for checkpoints itself, because SQLite ignores errors of automatic ones.
 */
import { closeSync, existsSync, fsyncSync, openSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { pathToFileURL } from "node:url";
import { BlockTable } from "./block-table.ts";
import { EntryTable } from "./entry-table.ts";
import { fail, REPLACE, withErrorContext } from "./errors.ts";
import { sizeOf } from "./files.ts";
import type { LogTable } from "./log-table.ts";

/** How a database holds its log: 1 has a row for each entry, and 2 a row for each write. */
export type DatabaseFormat = 1 | 2;

/** The format of a new database. An existing one keeps its own: see `migrate.ts`. */
const FORMAT: DatabaseFormat = 2;
/** A flag that is added to the format: the log needs a release that knows identity records. */
const HAS_IDENTITY_RECORDS = 256;
/** "Quor": marks a database of this program. */
const APPLICATION = 0x51756f72;

/** After a checkpoint, the write-ahead log is cut back to this size. It is usually smaller. */
const KEPT_LOG_BYTES = 8 << 20;

const SCHEMA = `
  PRAGMA application_id = ${APPLICATION};
  PRAGMA user_version = ${FORMAT};
  CREATE TABLE meta (
    id INTEGER PRIMARY KEY CHECK (id = 1), record TEXT NOT NULL, checksum TEXT NOT NULL
  ) STRICT;
`;

const LOG_TABLES = {
  1: {
    name: "entries",
    columns: `"index" INTEGER PRIMARY KEY, term INTEGER NOT NULL, kind TEXT NOT NULL,
      body TEXT NOT NULL, checksum TEXT NOT NULL`,
    Table: EntryTable,
  },
  2: {
    name: "blocks",
    columns: "last INTEGER PRIMARY KEY, checksum TEXT NOT NULL, body BLOB NOT NULL",
    Table: BlockTable,
  },
} as const;

export function databasePath(directory: string): string {
  return join(directory, "log.sqlite");
}

/** Opens the database and takes its lock. Creates it if it does not exist. */
export function openDatabase(directory: string): DatabaseSync {
  const path = databasePath(directory);
  return withErrorContext(path, () => {
    // SQLite would create a file that everybody can read. An existing file must not be opened here:
    // closing it would release all locks that this process has on it.
    if (!existsSync(path)) closeSync(openSync(path, "wx", 0o600));
    // It can be chosen only before the first page is written: see `reclaim.ts`.
    const shrinks = sizeOf(path) === 0 ? "PRAGMA auto_vacuum = INCREMENTAL;" : "";
    const database = new DatabaseSync(path, { timeout: 0 });
    try {
      // On macOS a plain fsync leaves data in the cache of the drive. Node's own calls flush it.
      database.exec(`
        PRAGMA locking_mode = EXCLUSIVE;
        ${shrinks}
        PRAGMA journal_mode = WAL;
        PRAGMA synchronous = FULL;
        PRAGMA fullfsync = ON;
        PRAGMA checkpoint_fullfsync = ON;
        PRAGMA wal_autocheckpoint = 0;
        PRAGMA journal_size_limit = ${KEPT_LOG_BYTES};
        PRAGMA cell_size_check = ON;
        BEGIN EXCLUSIVE;
        COMMIT;
      `);
      return database;
    } catch (error) {
      database.close();
      throw error;
    }
  });
}

/**
 * Fsyncs a database, which an operator may have copied. Close the result only after the database:
 * that releases all locks of this process on the file.
 */
export function openSynced(path: string): number {
  const file = openSync(path, "r+");
  try {
    fsyncSync(file);
    return file;
  } catch (error) {
    closeSync(file);
    throw error;
  }
}

/**
 * Moves the fsync of each commit to the caller, so that it can be asynchronous. Returns the file to
 * fsync: SQLite's write-ahead log. SQLite still fsyncs its checkpoints.
 */
export function takeOverFsync(database: DatabaseSync, directory: string): number {
  // SQLite has no locks on this file, which closing it would release.
  const log = openSync(`${databasePath(directory)}-wal`, "r+");
  database.exec("PRAGMA synchronous = NORMAL");
  return log;
}

function beginReading(path: string, settings = ""): DatabaseSync {
  const database = new DatabaseSync(path, { timeout: 0, readOnly: true });
  try {
    database.exec(`${settings} BEGIN; SELECT count(*) FROM sqlite_schema;`);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/** SQLite's results for a file that cannot be made or grown: read-only, I/O, full, cannot open. */
const CANNOT_WRITE = [8, 10, 13, 14];

/** It needs no room on the disk, and no right to write there. */
export function openToRead(directory: string): DatabaseSync {
  const path = databasePath(directory);
  if (!existsSync(path)) fail(path, "there is no such file", "check the path of the directory");
  return withErrorContext(path, () => {
    try {
      return beginReading(path);
    } catch (error) {
      if (!CANNOT_WRITE.includes(((error as { errcode?: number }).errcode ?? 0) & 0xff))
        throw error;
      // No server runs: its lock would have come first. A reader without locks needs no file for
      // the index of the write-ahead log. Without such a log it need not make an empty one either.
      const vfs = process.platform === "win32" ? "win32-none" : "unix-none";
      const query = sizeOf(`${path}-wal`) === 0 ? "immutable=1" : `vfs=${vfs}`;
      return beginReading(`${pathToFileURL(path)}?${query}`, "PRAGMA locking_mode = EXCLUSIVE;");
    }
  });
}

/** Creates the tables, within the transaction of the caller. */
export function createTables(database: DatabaseSync): void {
  database.exec(SCHEMA);
  createLogTable(database, FORMAT);
}

function createLogTable(database: DatabaseSync, format: DatabaseFormat): void {
  const { name, columns } = LOG_TABLES[format];
  database.exec(`CREATE TABLE ${name} (${columns}) STRICT`);
}

/** Leaves an empty log table of `format`, within the transaction of the caller. */
export function replaceLogTable(database: DatabaseSync, format: DatabaseFormat): void {
  const old = formatOf(database);
  const flags = Number(pragma(database, "user_version")) - old;
  database.exec(`DROP TABLE ${LOG_TABLES[old].name}; PRAGMA user_version = ${format + flags}`);
  createLogTable(database, format);
}

/** The format of a database that `checkDatabase` accepts. */
export function formatOf(database: DatabaseSync): DatabaseFormat {
  return Number(pragma(database, "user_version")) % HAS_IDENTITY_RECORDS === 1 ? 1 : 2;
}

export function logTableOf(database: DatabaseSync, directory: string): LogTable {
  return new LOG_TABLES[formatOf(database)].Table(database, databasePath(directory));
}

export function pragma(database: DatabaseSync, name: string): unknown {
  return Object.values(database.prepare(`PRAGMA ${name}`).get() ?? {})[0];
}

/** Makes releases that know no identity records refuse the database. */
export function flagIdentityRecords(database: DatabaseSync): void {
  const flagged = formatOf(database) + HAS_IDENTITY_RECORDS;
  if (pragma(database, "user_version") !== flagged)
    database.exec(`PRAGMA user_version = ${flagged}`);
}

export function isBlank(database: DatabaseSync): boolean {
  const tables = database.prepare("SELECT count(*) AS count FROM sqlite_schema").get();
  return tables?.["count"] === 0 && pragma(database, "application_id") === 0;
}

/** Throws if the database has another program or format, or if SQLite finds it damaged. */
export function checkDatabase(database: DatabaseSync, directory: string): void {
  const path = databasePath(directory);
  withErrorContext(path, () => {
    if (pragma(database, "application_id") !== APPLICATION) {
      fail(path, "it is not a database of quorate", "check the path of the directory");
    }
    const [version, format] = [pragma(database, "user_version"), formatOf(database)];
    if (version !== format && version !== format + HAS_IDENTITY_RECORDS) {
      fail(path, `its format is ${version}, not 1 or 2`, "use the version that wrote it");
    }
    const verdict = pragma(database, "integrity_check(1)");
    if (verdict !== "ok") fail(path, `the database is damaged: ${verdict}`, REPLACE);
  });
}
