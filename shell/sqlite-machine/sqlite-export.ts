/** Takes the database of a running server out, as a plain SQLite file. */
import { open, rename } from "node:fs/promises";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { syncDirectoryAsync, syncWayToAsync } from "../storage/files.ts";
import { absolutePath } from "../storage/paths.ts";
import { claim } from "../storage/snapshot-file.ts";
import { assertPath, withDraft } from "./sqlite-draft.ts";
import { fileOfReader } from "./sqlite-file.ts";
import { copyChecked } from "./sqlite-image.ts";

const MAKE_PLAIN = `
  PRAGMA synchronous = OFF; PRAGMA journal_mode = DELETE; PRAGMA secure_delete = ON;
  PRAGMA foreign_keys = OFF; DROP TABLE quorate_machine; DROP TABLE quorate_sessions`;

/**
 * Writes the database of a server with a `sqliteMachine` to the new `file`. It has every command
 * that was answered before this call. Rejects as `read` does, and with StorageError.
 */
export async function exportSqlite(
  file: string,
  server: { read(): Promise<DatabaseSync> },
): Promise<void> {
  assertPath("file", file);
  file = absolutePath(file);
  const source = typeof server?.read === "function" ? fileOfReader(await server.read()) : undefined;
  if (source === undefined) throw new TypeError("server: expected one that runs a `sqliteMachine`");
  await withDraft(file, source.path, async (draft) => {
    await copyChecked(source, draft);
    {
      using database = new DatabaseSync(draft);
      database.exec(MAKE_PLAIN);
    }
    {
      await using written = await open(draft, "r+");
      await written.sync();
    }
    await claim(file);
    await rename(draft, file);
    await syncDirectoryAsync(dirname(file));
    await syncWayToAsync(dirname(file));
  });
}
