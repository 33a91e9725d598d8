/**
 * The hash of a database's schema and of one range of its rows. It takes in nothing that equal
 * databases may differ in: not pages, statistics, the layout of SQL, or how a version of SQLite
 * prints a number.
 */

import { createHash, type Hash } from "node:crypto";
import { DatabaseSync } from "node:sqlite";
import { rounded } from "../../state-machine/seals/hashes.ts";
import type { RangeDigest } from "../../state-machine/stored-machine.ts";
import { messageOf } from "../base/error-message.ts";
import { type Cell, countOf, endOf, quoted, rowsAfter, textOfCell } from "./sqlite-rows.ts";
import { nameOf, tokensOf } from "./sqlite-tokens.ts";

/** A range ends with the row that fills it. A value and a table count as what they cost. */
const RANGE_BYTES = 1 << 21;
const VALUE_BYTES = 256;
const TABLE_BYTES = 1 << 15;
/** A cursor must fit into a record. Rows with longer keys are counted, which is slower. */
const KEY_CHARS = 1 << 12;

const SCHEMA = `
  SELECT sql FROM sqlite_schema
  WHERE name NOT GLOB 'sqlite_*' AND name <> 'quorate_machine'
    AND tbl_name NOT IN (SELECT name FROM temp.pragma_table_list WHERE type = 'shadow')
  ORDER BY type, name COLLATE NOCASE`;
/** Of the tables behind a virtual one, only the content is independent of SQLite's version. */
const TABLES = `
  SELECT name FROM temp.pragma_table_list
  WHERE schema = 'main' AND (type = 'table' OR (type = 'shadow' AND name GLOB '*_content'))
    AND (name NOT GLOB 'sqlite_*' OR name = 'sqlite_sequence') AND name <> 'quorate_machine'
  ORDER BY name COLLATE NOCASE`;

/** Where a range begins. A change of this, or of what is hashed, needs a new scheme. */
interface Cursor {
  /** The position of a table among `TABLES`. */
  readonly table: number;
  /** The key of an earlier row. Empty for the beginning of the table. */
  readonly after: readonly string[];
  /** The rows between `after` and the range. */
  readonly skip?: number;
  /** Where the table ended when the pass came to it. It may grow faster than it is hashed. */
  readonly end?: string;
  /** The same as a number of rows, if no key can say it. */
  readonly left?: number;
  /** The range ends before this table, which cannot be read. */
  readonly before?: number;
}

export const DIGEST_SCHEME = "sqlite 3";

/** The tokens of `sql`, without comments, and with names in one spelling. */
function wordsOf(sql: string): readonly string[] {
  return Array.from(tokensOf(sql), ({ text }) => (text.startsWith("'") ? text : nameOf(text)));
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
    const value = typeof cell === "number" ? rounded(cell) : cell;
    text += `${ArrayBuffer.isView(value) ? value.length : textOfCell(value)},`;
  }
  hash.update(`${text}\n`);
  return bytes;
}

const fitsCursor = (key: string): boolean => key !== "" && key.length <= KEY_CHARS;

/** Hashes rows until they fill `room`. `next` is null if the pass is done with this table. */
function hashTable(
  database: DatabaseSync,
  hash: Hash,
  name: string,
  from: Cursor,
  room: number,
): { readonly bytes: number; readonly next: Cursor | null } {
  const { table, after, end, skip = 0 } = from;
  let bytes = TABLE_BYTES;
  let count = 0;
  for (const { key, cells } of rowsAfter(database, name, after, end, skip)) {
    bytes += hashRow(hash, cells);
    count++;
    if (bytes < room) continue;
    // No range has the rows that only a follower has beyond the leader's end.
    const ownEnd = endOf(database, name);
    hash.update(ownEnd);
    const last = key.map(textOfCell);
    const next = fitsCursor(last.join())
      ? { table, after: last }
      : { table, after, skip: skip + count };
    if (from.left === undefined && next.after.length > 0 && fitsCursor(end ?? ownEnd)) {
      return { bytes, next: { ...next, end: end ?? ownEnd } };
    }
    const left = (from.left ?? countOf(database, quoted(name))) - count;
    return { bytes, next: left < 0 ? null : { ...next, left } };
  }
  return { bytes, next: null };
}

function hashRange(database: DatabaseSync, hash: Hash, from: Cursor): Omit<RangeDigest, "digest"> {
  const names = database.prepare(TABLES).all();
  const startOf = (table: number): Cursor => ({ table, after: [] });
  const textOf = (it: Cursor): string => (it.table < names.length ? JSON.stringify(it) : "");
  let room = RANGE_BYTES;
  for (let table = from.table; table < names.length; table++) {
    if (room <= 0 || table === from.before) return { next: textOf(startOf(table)) };
    hash.update(`table ${table}\n`);
    const name = String(names[table]?.["name"]);
    const start = table === from.table ? from : startOf(table);
    try {
      const { bytes, next } = hashTable(database, hash, name, start, room);
      if (next !== null) return { next: textOf(next) };
      room -= bytes;
    } catch (error) {
      // The tables before it get a range of their own, and then the pass goes on behind it.
      const next = start === from ? startOf(table + 1) : { ...from, before: table };
      return { next: textOf(next), failure: `table ${name}: ${messageOf(error)}` };
    }
  }
  return { next: "" };
}

/** On a connection of its own, which the program has not changed. */
export function digestRange(path: string, from: string): RangeDigest {
  using database = new DatabaseSync(path, { readOnly: true });
  database.exec("BEGIN");
  const hash = createHash("sha256");
  const header = database
    .prepare("SELECT * FROM temp.pragma_user_version, temp.pragma_application_id")
    .get();
  const schema = database.prepare(SCHEMA).all();
  hash.update(JSON.stringify([header, schema.map(({ sql }) => wordsOf(String(sql)))]));
  const range = hashRange(database, hash, from === "" ? { table: 0, after: [] } : JSON.parse(from));
  return { digest: hash.digest("hex"), ...range };
}
