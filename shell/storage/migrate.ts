/**
 * Converts a log to format 3. The new copy is written and read again, and then one transaction of
 * the database switches to it. So after a crash the log is whole in one of the two formats.
 */
import { existsSync } from "node:fs";
import type { Entry } from "../../kernel/index.ts";
import {
  checkDatabase,
  commit,
  type DatabaseFormat,
  databasePath,
  formatOf,
  type LockedDatabase,
  lockDatabase,
  setMeta,
  settleDatabase,
} from "./database.ts";
import { advise, fail, OTHER_PATH, withErrorContext } from "./errors.ts";
import { checkMark, loadLog } from "./load.ts";
import { dropTable } from "./log-tables.ts";
import type { FoundLog, MetaRow } from "./records.ts";
import { freeBytes } from "./room.ts";
import { replaySegments, segmentsFolder } from "./segment-format.ts";
import { removeSegments, writeSegments } from "./segment-log.ts";

/**
 * Converts the log of a stopped server as a start would, and returns the format that it had. A
 * crash during the conversion loses nothing.
 *
 * Throws StorageError if the server runs, the database is damaged, or the disk has too little room.
 * It reads the entries, and so finds damage in them, only if the log has format 1 or 2.
 */
export function migrateStorage(directory: string): DatabaseFormat {
  const path = databasePath(directory);
  if (!existsSync(path)) fail(path, "there is no such file", OTHER_PATH);
  const locked = lockDatabase(directory);
  const { database, close } = locked;
  try {
    checkDatabase(database, directory);
    const found = formatOf(database);
    if (found !== 3) withErrorContext(path, () => rewrite(locked, directory));
    return found;
  } finally {
    close();
  }
}

/** The same for a locked database of another format. After an error it must be closed. */
export function rewrite(
  locked: LockedDatabase,
  directory: string,
  log: FoundLog = loadLog(locked.database, directory),
): void {
  const { database } = locked;
  checkMark(log, directory);
  // Segments beside a table are left over, unless a power cut can still undo the switch to it.
  settleDatabase(locked, directory);
  removeSegments(directory);
  checkRoom(directory, log.entries());
  database.exec("BEGIN IMMEDIATE");
  const meta = toSegments(log, directory);
  dropTable(database, formatOf(database) as 1 | 2);
  setMeta(database, meta);
  commit(locked);
  settleDatabase(locked, directory);
}

/** For the transaction that switches, and for the small files of the start that follows. */
const SPARE_BYTES = 1 << 16;

/** What an entry takes in a block, beside its command. */
const ENTRY_BYTES = 16;

function checkRoom(directory: string, entries: readonly Entry[]): void {
  const bytesOf = ({ payload }: Entry): number =>
    Buffer.byteLength(payload.kind === "command" ? payload.command : JSON.stringify(payload));
  const needed =
    1.02 * entries.reduce((sum, it) => sum + ENTRY_BYTES + bytesOf(it), 0) + SPARE_BYTES;
  const missing = needed - freeBytes(directory);
  if (missing <= 0) return;
  const amount = `${Math.ceil(missing / 1e6)} MB are missing`;
  const what = `too little room to convert the log to format 3: ${amount}`;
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
      // Leave a full disk as it was found, with the log in its table.
      removeSegments(directory);
      throw error;
    }
  });
}
