/** Where the files of a SQLite machine are, and who may read them. */

import { closeSync, existsSync, openSync, realpathSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import { hideFromOthers } from "../storage/files.ts";

/** Makes the database if need be. Gives its real path, beside which SQLite keeps its log. */
export function privateFile(path: string): string {
  // An existing file must not be opened: closing it releases all locks of this process on it.
  if (!existsSync(path)) closeSync(openSync(path, "a", 0o600));
  const real = realpathSync.native(path);
  for (const end of ["", "-wal", "-shm"]) hideFromOthers(real + end);
  return real;
}

let temporaryFolder = "";

/**
 * Sorts and statement journals can be as large as the database: too large for memory, and for the
 * system's folder, which may not even be writable. SQLite has one such setting for the process.
 */
export function keepTemporaryFilesIn(folder: string, database: Pick<DatabaseSync, "exec">): void {
  if (folder === temporaryFolder || process.env["SQLITE_TMPDIR"]) return;
  try {
    database.exec(`PRAGMA temp_store_directory = '${folder.replaceAll("'", "''")}'`);
    temporaryFolder = folder;
  } catch {
    // SQLite gives an unwritable folder the result of bad SQL. The old one may do.
  }
}
