/**
 * Changes the format of a stopped server's database. No server does that by itself, because an
 * earlier release could not take its place afterwards.
 */
import { existsSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import {
  checkDatabase,
  type DatabaseFormat,
  databasePath,
  formatOf,
  logTableOf,
  openDatabase,
  replaceLogTable,
} from "./database.ts";
import { fail, withErrorContext } from "./errors.ts";
import { checkMark, loadMeta } from "./load.ts";
import { chainStart, encodeMeta } from "./records.ts";

/**
 * Rewrites the log in `directory` in `format`, and returns the format that it had. Every release
 * reads format 1, and format 2 is faster. It is one transaction: after a crash the log is whole in
 * one of them. Throws StorageError if the server runs, or if the log is damaged.
 */
export function migrateStorage(directory: string, format: DatabaseFormat = 2): DatabaseFormat {
  if (format !== 1 && format !== 2) throw new RangeError(`format: expected 1 or 2, got ${format}`);
  const path = databasePath(directory);
  if (!existsSync(path)) fail(path, "there is no such file", "check the path of the directory");
  const database = openDatabase(directory);
  try {
    checkDatabase(database, directory);
    const found = formatOf(database);
    if (found !== format) withErrorContext(path, () => rewrite(database, directory, format));
    return found;
  } finally {
    database.close();
  }
}

/** The count of writes stays, so that the mark and the peers see no change. */
function rewrite(database: DatabaseSync, directory: string, format: DatabaseFormat): void {
  const meta = loadMeta(database, directory);
  checkMark(meta, directory);
  const entries = logTableOf(database, directory).load(meta);
  const [{ lastIndex }, start] = [meta.snapshot, chainStart(meta)];
  const empty = { ...meta, lastIndex, baseChecksum: start, lastChecksum: start };
  database.exec("BEGIN IMMEDIATE");
  replaceLogTable(database, format);
  const change = { snapshot: null, replaceFrom: lastIndex + 1, entries };
  const table = logTableOf(database, directory);
  const { baseChecksum, lastChecksum } = table.change(empty, change);
  const migrated = { ...meta, baseChecksum, lastChecksum };
  // The commit gives up the old table, so the new one must have shown that it opens.
  table.load(migrated);
  database.prepare("UPDATE meta SET record = ?, checksum = ?").run(...encodeMeta(migrated));
  database.exec("COMMIT");
}
