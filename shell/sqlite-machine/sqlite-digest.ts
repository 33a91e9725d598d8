/**
 * The hash of a database's schema and of one range of its rows. It takes in nothing that equal
 * databases may differ in: not pages, statistics, the layout of SQL, or how a version of SQLite
 * prints a number.
 */
import { createHash, type Hash } from "node:crypto";
import { DatabaseSync } from "node:sqlite";
import type { RangeDigest } from "../../state-machine/stored-machine.ts";
import { type Cell, endOf, rowsAfter, textOfCell } from "./sqlite-rows.ts";

/** A range ends with the row that fills it. A value and a table count as what they cost. */
const RANGE_BYTES = 1 << 21;
const VALUE_BYTES = 256;
const TABLE_BYTES = 1 << 15;

const SCHEMA = `
  SELECT sql FROM sqlite_schema
  WHERE name NOT GLOB 'sqlite_*' AND name <> 'quorate_machine'
    AND tbl_name NOT IN (SELECT name FROM pragma_table_list WHERE type = 'shadow')
  ORDER BY type, name COLLATE NOCASE`;
/** Of the tables behind a virtual one, only the content is independent of SQLite's version. */
const TABLES = `
  SELECT name FROM pragma_table_list
  WHERE schema = 'main' AND (type = 'table' OR (type = 'shadow' AND name GLOB '*_content'))
    AND (name NOT GLOB 'sqlite_*' OR name = 'sqlite_sequence') AND name <> 'quorate_machine'
  ORDER BY name COLLATE NOCASE`;

const TOKEN = /--.*|\/\*[\s\S]*?(?:\*\/|$)|'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|[\w$\P{ASCII}]+|\S/gu;

/** Where a range begins. A change of this, or of what is hashed, needs a new scheme. */
interface Cursor {
  /** The position of a table among `TABLES`. */
  readonly table: number;
  /** The key of the row before. Empty at the beginning of the table. */
  readonly after: readonly string[];
  /** Where the table ended when the pass came to it. It may grow faster than it is hashed. */
  readonly end?: string;
}

export const DIGEST_SCHEME = "sqlite 1";

/** The tokens of `sql`, without comments, and with names in one spelling. */
function wordsOf(sql: string): readonly string[] {
  const tokens = (sql.match(TOKEN) ?? []).filter((it) => !/^(--|\/\*)/.test(it));
  return tokens.map((it) => {
    if (it.startsWith("'")) return it;
    return (/^["`[]/.test(it) ? it.slice(1, -1) : it).replace(/[A-Z]+/g, (s) => s.toLowerCase());
  });
}

/** Returns what the row counts. */
function hashRow(hash: Hash, cells: readonly Cell[]): number {
  let bytes = cells.length * VALUE_BYTES;
  let text = "";
  for (const cell of cells) {
    if (ArrayBuffer.isView(cell)) {
      hash.update(cell);
      bytes += cell.length;
    }
    text += `${ArrayBuffer.isView(cell) ? cell.length : textOfCell(cell)},`;
  }
  hash.update(`${text}\n`);
  return bytes;
}

/** Returns where the next range begins; null after the last one. */
function hashRange(database: DatabaseSync, hash: Hash, from: Cursor): Cursor | null {
  const names = database.prepare(TABLES).all();
  let bytes = 0;
  for (let table = from.table; table < names.length; table++) {
    if (bytes >= RANGE_BYTES) return { table, after: [] };
    bytes += TABLE_BYTES;
    hash.update(`table ${table}\n`);
    const name = String(names[table]?.["name"]);
    const { after, end }: Cursor = table === from.table ? from : { table, after: [] };
    for (const { key, cells } of rowsAfter(database, name, after, end)) {
      bytes += hashRow(hash, cells);
      if (bytes < RANGE_BYTES) continue;
      // No range has the rows that only a follower has beyond the leader's end.
      const ownEnd = endOf(database, name);
      hash.update(ownEnd);
      return { table, after: key.map(textOfCell), end: end ?? ownEnd };
    }
  }
  return null;
}

/** On a connection of its own, which the program has not changed. */
export function digestRange(path: string, from: string): RangeDigest {
  using database = new DatabaseSync(path, { readOnly: true });
  database.exec("BEGIN");
  const hash = createHash("sha256");
  const header = database.prepare("SELECT * FROM pragma_user_version, pragma_application_id").get();
  const schema = database.prepare(SCHEMA).all();
  hash.update(JSON.stringify([header, schema.map(({ sql }) => wordsOf(String(sql)))]));
  const next = hashRange(database, hash, from === "" ? { table: 0, after: [] } : JSON.parse(from));
  return { digest: hash.digest("hex"), next: next === null ? "" : JSON.stringify(next) };
}
