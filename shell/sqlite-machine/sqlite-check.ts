/**
 * Looks for damage in a database. No expression of the schema counts: the program may have defined
 * or replaced its functions. Nor do virtual tables, which commands can leave inconsistent.
 */
import { statSync } from "node:fs";
import { messageOf } from "../base/error-message.ts";
import { isLocal } from "../machine/shared-failure.ts";
import { Damaged } from "../storage/errors.ts";
import { literal, type SlowReader, slowReader, withFunctions } from "./sqlite-thread.ts";

const CORRUPT = 11;
const NOT_A_DATABASE = 26;
/** SQLite reports these before it computes any expression. */
const OF_PAGES = /^(\*\*\* in database|wrong # of entries)/;
/** Earlier versions of SQLite have stored such values. */
const HARMLESS = /^(ok$|(NUMERIC|TEXT) value in)/;

const TABLES_WITHOUT_EXPRESSIONS = `
  SELECT name, EXISTS (SELECT 1 FROM temp.pragma_index_list(t.name)) AS indexed
  FROM (SELECT name FROM sqlite_schema WHERE type = 'table' AND rootpage > 0 LIMIT -1) AS t
  WHERE NOT EXISTS (SELECT 1 FROM temp.pragma_table_xinfo(t.name) WHERE hidden = 2)
    AND NOT EXISTS (
      SELECT 1 FROM temp.pragma_index_list(t.name) AS i, temp.pragma_index_xinfo(i.name) AS c
      WHERE i.partial OR c.cid = -2)`;

export function isDamage(error: unknown): boolean {
  const { errcode = 0 } = Object(error) as { errcode?: number };
  return [CORRUPT, NOT_A_DATABASE].includes(errcode & 0xff);
}

/** Rejects with `Damaged`, in which the database at `path` is called `name`. */
export async function assertSound(path: string, name: string, advice: string): Promise<void> {
  const { size } = statSync(path);
  await using reader = slowReader(path, size);
  const damage = await damageOf(reader, size);
  if (damage !== null) throw new Damaged(name, damage, advice);
}

/** The first finding in a file of so many `bytes`; null if there is none. */
export async function damageOf(reader: SlowReader, bytes: number): Promise<string | null> {
  try {
    await reader.all("PRAGMA ignore_check_constraints = ON");
    const first = await quickFinding(reader);
    if (OF_PAGES.test(first)) return first.split("\n").at(-1) ?? first;
    const [page] = await reader.all("PRAGMA page_size");
    if (bytes % Number(page?.["page_size"]) !== 0) return "its last page is cut short";
    for (const { name, indexed } of await reader.all(TABLES_WITHOUT_EXPRESSIONS)) {
      if (first === "ok" && !indexed) continue;
      const rows = await reader.all(`PRAGMA integrity_check(${literal(String(name))})`);
      const found = rows.map((it) => `${it["integrity_check"]}`).find((it) => !HARMLESS.test(it));
      if (found !== undefined) return found;
    }
    return null;
  } catch (error) {
    if (isDamage(error)) return messageOf(error);
    throw error;
  }
}

/** Empty if an expression or a virtual table has ended the check. */
async function quickFinding(reader: SlowReader): Promise<string> {
  try {
    const [row] = await withFunctions(reader, () => reader.all("PRAGMA quick_check(1)"));
    return String(row?.["quick_check"]);
  } catch (error) {
    if (isLocal(error)) throw error;
    return "";
  }
}
