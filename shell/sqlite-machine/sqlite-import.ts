/** Makes a backup of a plain SQLite file, so that a cluster can be founded from it. */
import { randomUUID } from "node:crypto";
import { existsSync, realpathSync, statSync } from "node:fs";
import { open } from "node:fs/promises";
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";
import { noConfiguration } from "../../kernel/index.ts";
import { saveBackup } from "../backups/backup-file.ts";
import { emptyLedger } from "../machine/ledger.ts";
import { isLocal } from "../machine/shared-failure.ts";
import { preambleOf } from "../snapshots/snapshot-contents.ts";
import { drainFile } from "../storage/drain-file.ts";
import { fail } from "../storage/errors.ts";
import { absolutePath } from "../storage/paths.ts";
import { assertRoom } from "../storage/room.ts";
import { damageOf } from "./sqlite-check.ts";
import { assertPath, withDraft } from "./sqlite-draft.ts";
import { quoted } from "./sqlite-rows.ts";
import { FORMAT, KEYS_TO_POSITION, TABLES } from "./sqlite-tables.ts";
import { literal, REWRITING, type SlowReader, slowReader, withFunctions } from "./sqlite-thread.ts";

/** The whole database counts as the first command. */
const INDEX = 1;
const SQLITE_READONLY_ROLLBACK = 776;
const SQLITE_CONSTRAINT_UNIQUE = 2067;
const COMPUTED_INDEXES = `SELECT DISTINCT i.name
  FROM sqlite_schema AS t, temp.pragma_index_list(t.name) AS i, temp.pragma_index_info(i.name) AS c
  WHERE t.type = 'table' AND t.rootpage > 0 AND (i.partial OR c.cid = -2
    OR c.cid IN (SELECT cid FROM temp.pragma_table_xinfo(t.name) WHERE hidden = 2))`;
/** Any such renaming makes SQLite give single quotes to each "string" of the schema. */
const FIX_QUOTES = "ALTER TABLE quorate_machine RENAME COLUMN format TO format";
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
  const from = absolutePath(options.from);
  file = absolutePath(file);
  await withDraft(file, from, async (draft) => {
    await copyRows(from, draft);
    await adapt(from, draft);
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

/** Adds our tables, and mends what another build of SQLite has left and this one would fail on. */
async function adapt(from: string, draft: string): Promise<void> {
  await using copy = slowReader(draft, statSync(draft).size, REWRITING);
  const run = (sql: string) => withFunctions(copy, () => copy.all(sql));
  const position = `INSERT INTO quorate_machine VALUES (${FORMAT}, '', ${INDEX})`;
  for (const sql of `PRAGMA synchronous = OFF; ${TABLES} ${position}`.split(";")) await run(sql);
  // With `writable_schema`, it passes over a view or a trigger that is broken anyway.
  await run(FIX_QUOTES).catch(() => run("PRAGMA writable_schema = ON").then(() => run(FIX_QUOTES)));
  // An expression may have had another value there: sqlite.org/staleexpridx.html.
  for (const { name } of await run(COMPUTED_INDEXES)) {
    await run(`REINDEX main.${quoted(name)}`).catch((error) => {
      if (isLocal(error)) throw error;
      // Only the program can compute an index that needs its functions.
      if (error.errcode !== SQLITE_CONSTRAINT_UNIQUE) return;
      fail(from, `Node's SQLite computes equal keys for the unique "${name}"`, "fix those rows");
    });
  }
}
