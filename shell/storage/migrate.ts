/**
 * Changes the format of a log. The new copy is written and read again, and then one transaction of
 * the database switches to it. So after a crash the log is whole in one of the two formats.
 */
import { existsSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import type { Entry } from "../../kernel/index.ts";
import {
  checkDatabase,
  commit,
  type DatabaseFormat,
  databasePath,
  formatOf,
  type LockedDatabase,
  lockDatabase,
  setFormat,
  settleDatabase,
} from "./database.ts";
import { advise, fail, OTHER_PATH, withErrorContext } from "./errors.ts";
import { checkMark, loadLog } from "./load.ts";
import { bytesInFormat, dropTable, readTable, writeTable } from "./log-tables.ts";
import type { FoundLog, MetaRow } from "./records.ts";
import { freeBytes } from "./room.ts";
import { replaySegments, segmentsFolder } from "./segment-format.ts";
import { removeSegments, writeSegments } from "./segment-log.ts";

/**
 * Rewrites the log of a stopped server in `format`, and returns the format that it had. Every
 * release knows format 1, but an earlier one may not understand the entries of a later one: this
 * function does not change them. A server of this release converts its log to format 3 when it
 * starts. A crash during the conversion loses nothing.
 *
 * Throws StorageError if the server runs, the database is damaged, or the disk has too little room.
 * It reads the entries, and so finds damage in them, only if the log has another format.
 */
export function migrateStorage(directory: string, format: DatabaseFormat = 3): DatabaseFormat {
  if (![1, 2, 3].includes(format))
    throw new RangeError(`format: expected 1, 2 or 3, got ${format}`);
  const path = databasePath(directory);
  if (!existsSync(path)) fail(path, "there is no such file", OTHER_PATH);
  const locked = lockDatabase(directory);
  const { database, close } = locked;
  try {
    checkDatabase(database, directory);
    const found = formatOf(database);
    if (found !== format) withErrorContext(path, () => rewrite(locked, directory, format));
    return found;
  } finally {
    close();
  }
}

/** The same for a locked database of another format. After an error it must be closed. */
export function rewrite(
  locked: LockedDatabase,
  directory: string,
  format: DatabaseFormat,
  log: FoundLog = loadLog(locked.database, directory),
): void {
  const { database } = locked;
  const old = formatOf(database);
  checkMark(log, directory);
  const entries = log.entries();
  // Segments beside a table are left over, unless a power cut can still undo the switch to it.
  settleDatabase(locked, directory);
  if (old !== 3) removeSegments(directory);
  checkRoom(directory, entries, format);
  database.exec("BEGIN IMMEDIATE");
  const meta =
    format === 3 ? toSegments(log, directory) : toTable(log, database, directory, format);
  if (old !== 3) dropTable(database, old);
  setFormat(database, format, meta);
  commit(locked);
  if (old === 3) removeSegments(directory);
  settleDatabase(locked, directory);
}

/** For the transaction that switches, and for the small files of the start that follows. */
const SPARE_BYTES = 1 << 16;

function checkRoom(directory: string, entries: readonly Entry[], format: DatabaseFormat): void {
  // A table passes through the write-ahead log. Its inner pages and the frames take 2 % more.
  const copies = format === 3 ? 1 : 2;
  const needed = 1.02 * copies * bytesInFormat(entries, format) + SPARE_BYTES;
  const missing = needed - freeBytes(directory);
  if (missing <= 0) return;
  const amount = `${Math.ceil(missing / 1e6)} MB are missing`;
  const what = `too little room to convert the log to format ${format}: ${amount}`;
  fail(directory, what, advise("disk-error", "free some space on the disk, then try again"));
}

function toSegments(log: FoundLog, directory: string): MetaRow {
  const entries = log.entries();
  return withErrorContext(segmentsFolder(directory), () => {
    try {
      const meta = writeSegments(directory, log.meta, entries);
      replaySegments(directory, meta).entries();
      return meta;
    } catch (error) {
      // Leave a full disk as it was found, so that the earlier release can go on.
      removeSegments(directory);
      throw error;
    }
  });
}

function toTable(log: FoundLog, database: DatabaseSync, directory: string, format: 1 | 2): MetaRow {
  const meta = writeTable(database, format, log.meta, log.entries());
  readTable(database, format, meta, databasePath(directory));
  return meta;
}
