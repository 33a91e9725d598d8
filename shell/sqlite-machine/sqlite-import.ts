/** Makes a backup of a plain SQLite file, so that a cluster can be founded from it. */
import { randomUUID } from "node:crypto";
import { existsSync, realpathSync, statSync } from "node:fs";
import { open } from "node:fs/promises";
import { dirname } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { pathToFileURL } from "node:url";
import { noConfiguration } from "../../kernel/index.ts";
import { emptyLedger } from "../outcomes/ledger.ts";
import { preambleOf } from "../replica/snapshot-contents.ts";
import { saveBackup } from "../storage/backup.ts";
import { drainFile } from "../storage/drain-file.ts";
import { fail } from "../storage/errors.ts";
import { assertRoom } from "../storage/room.ts";
import { damageOf } from "./sqlite-check.ts";
import { assertPath, withDraft } from "./sqlite-draft.ts";
import { KEYS_TO_POSITION } from "./sqlite-migration.ts";
import { FORMAT, TABLES } from "./sqlite-tables.ts";
import { literal, type SlowReader, slowReader, withFunctions } from "./sqlite-thread.ts";

/** The whole database counts as the first command. */
const INDEX = 1;
const SQLITE_READONLY_ROLLBACK = 776;
const OWN_NAMES = `SELECT name FROM sqlite_schema
  WHERE lower(name) IN ('quorate_machine', 'quorate_sessions', 'quorate_sessions_used')`;

/**
 * Writes the SQLite database `from` to the new `file`, as a backup for `restoreDirectory` and
 * `sqliteMachine`. It only reads `from`. Rejects with StorageError if that is no sound database.
 */
export async function importSqlite(
  file: string,
  options: { readonly from: string },
): Promise<void> {
  assertPath("from", options?.from);
  await withDraft(file, async (draft) => {
    await copyRows(options.from, draft);
    {
      using database = new DatabaseSync(draft);
      database.exec(`PRAGMA synchronous = OFF; ${TABLES}`);
      database.prepare("INSERT INTO quorate_machine VALUES (?, '', ?)").run(FORMAT, INDEX);
    }
    const id = randomUUID();
    const image = async function* (): AsyncGenerator<Uint8Array> {
      yield preambleOf(emptyLedger, { lastCommand: INDEX, hasBytes: true, id, isChecked: true });
      yield* drainFile(draft);
    };
    const snapshot = { lastIndex: INDEX, lastTerm: 1, configuration: noConfiguration };
    await saveBackup(file, `import-${id}`, snapshot, image());
  });
}

async function copyRows(from: string, draft: string): Promise<void> {
  const before = statSync(from, { throwIfNoEntry: false });
  if (!before?.isFile()) fail(from, "there is no such file", "give a SQLite database");
  if (before.size === 0) fail(from, "it is empty", "give a SQLite database");
  const real = realpathSync.native(from);
  const logged = statSync(`${real}-wal`, { throwIfNoEntry: false })?.size ?? 0;
  assertRoom(dirname(draft), before.size + logged);
  // Even a reader would make files beside a database in WAL mode, unless it takes no locks.
  const isAtRest = !existsSync(`${real}-wal`) && !existsSync(`${real}-journal`);
  const location = isAtRest ? `${pathToFileURL(real)}?immutable=1` : real;
  await using source = slowReader(location, isAtRest ? before.size : Number.POSITIVE_INFINITY);
  try {
    await assertImportable(source, from, before.size);
    await vacuumInto(source, draft);
  } catch (error) {
    if (Object(error).errcode !== SQLITE_READONLY_ROLLBACK) throw error;
    const advice = "keep its journal, and read it once with `sqlite3`, which rolls that back";
    fail(from, "a crash has left it in the middle of a transaction", advice);
  } finally {
    if (isAtRest && statSync(real).mtimeMs !== before.mtimeMs) {
      fail(from, "it has changed meanwhile", "stop the program that writes it");
    }
  }
}

async function assertImportable(source: SlowReader, from: string, bytes: number): Promise<void> {
  const damage = await damageOf(source, bytes);
  if (damage !== null)
    fail(from, `it is damaged, or no SQLite database (${damage})`, "give a sound one");
  const [child] = await source.all(KEYS_TO_POSITION);
  if (child !== undefined) {
    fail(from, `"${child["name"]}" has a FOREIGN KEY to quorate_machine`, "remove that key");
  }
  const [own] = await source.all(OWN_NAMES);
  if (own === undefined) return;
  fail(
    from,
    `it has "${own["name"]}", as the file of a server has`,
    "use `exportSqlite` on that server",
  );
}

/** Unlike a plain VACUUM it keeps rowids, and unlike a copy of pages it can set `auto_vacuum`. */
async function vacuumInto(source: SlowReader, draft: string): Promise<void> {
  // It holds for the copy, even if SQLite then fails to note it in the source.
  await source.all("PRAGMA auto_vacuum = INCREMENTAL").catch(() => {});
  await withFunctions(source, async () => {
    await (await open(draft, "w", 0o600)).close();
    await source.all(`VACUUM INTO ${literal(draft)}`);
  });
}
