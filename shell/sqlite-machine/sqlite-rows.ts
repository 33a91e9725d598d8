/** The rows of a table as they are stored, from any key on, with exact values and no sort. */
import type { DatabaseSync, SQLInputValue } from "node:sqlite";

/** A text comes as its bytes, which Node would decode with a loss. See `selected`. */
export type Cell = null | bigint | number | Uint8Array;

export interface Row {
  readonly key: readonly KeyCell[];
  readonly cells: readonly Cell[];
}

/** In a key, a text comes as its bytes in hexadecimal. */
type KeyCell = Cell | string;

interface KeyColumn {
  readonly name: string;
  readonly collation: string;
  readonly isDescending: boolean;
}

export const quoted = (name: unknown): string => `"${String(name).replaceAll('"', '""')}"`;

/** A letter for the type, and the value. */
export function textOfCell(cell: KeyCell): string {
  if (ArrayBuffer.isView(cell)) return `b${Buffer.from(cell).toString("hex")}`;
  if (typeof cell === "string") return `t${cell}`;
  return typeof cell === "bigint" ? `i${cell}` : `r${cell}`;
}

/** For the text of a cell of a key: an expression of SQL, and its parameter. */
function operandOf(text: string): { readonly sql: string; readonly value: SQLInputValue } {
  const rest = text.slice(1);
  if (text.startsWith("i")) return { sql: "?", value: BigInt(rest) };
  if (text.startsWith("r")) return { sql: "?", value: Number(rest) };
  // The plus takes the affinity from the cast.
  return { sql: text.startsWith("t") ? "+CAST(unhex(?) AS TEXT)" : "unhex(?)", value: rest };
}

/** Empty if columns have taken all names of the rowid. */
function keyOf(database: DatabaseSync, table: string): readonly KeyColumn[] {
  const primary = database.prepare("SELECT * FROM pragma_index_xinfo(?) WHERE key").all(table);
  if (primary.length > 0) {
    return primary.map(({ name, coll, desc }) => {
      return { name: quoted(name), collation: quoted(coll), isDescending: desc === 1 };
    });
  }
  const column = database.prepare("SELECT 1 FROM pragma_table_xinfo(?) WHERE lower(name) = ?");
  const name = ["rowid", "_rowid_", "oid"].find((it) => column.get(table, it) === undefined);
  return name === undefined ? [] : [{ name, collation: "BINARY", isDescending: false }];
}

const selected = (name: string): string =>
  `iif(typeof(${name}) = 'text', CAST('t' || ${name} AS BLOB), ${name})`;
const selectedInKey = ({ name }: KeyColumn): string =>
  `iif(typeof(${name}) = 'text', hex(${name}), ${name})`;
const collated = ({ name, collation }: KeyColumn): string => `${name} COLLATE ${collation}`;

/** The `textOfCell` of the key's first column in the last row. The table must have given a row. */
export function endOf(database: DatabaseSync, table: string): string {
  const first = keyOf(database, table)[0] as KeyColumn;
  const order = `${collated(first)} ${first.isDescending ? "ASC" : "DESC"}`;
  const statement = database.prepare(
    `SELECT ${selectedInKey(first)} FROM ${quoted(table)} ORDER BY ${order} LIMIT 1`,
  );
  statement.setReadBigInts(true);
  return textOfCell(Object.values(statement.get() ?? {})[0] ?? null);
}

/**
 * `after` has a `textOfCell` for each column of the key, and `end` is an earlier `endOf`. With any
 * other length of `after`, all rows come.
 */
export function* rowsAfter(
  database: DatabaseSync,
  table: string,
  after: readonly string[],
  end?: string,
): Generator<Row> {
  const columns = database.prepare("SELECT name, hidden FROM pragma_table_xinfo(?)").all(table);
  const key = keyOf(database, table);
  if (key.length === 0) return;
  // A generated column follows from the others, perhaps by a function of the program.
  const stored = columns.filter(({ hidden }) => hidden === 0).map(({ name }) => quoted(name));
  const fields = [...key.map(selectedInKey), ...stored.map(selected)];
  const select = `SELECT ${fields} FROM ${quoted(table)}`;
  const order = key.map((it) => `${collated(it)} ${it.isDescending ? "DESC" : "ASC"}`);
  for (const { where, values, equal } of seeks(key, after, end)) {
    const statement = database.prepare(`${select} WHERE ${where} ORDER BY ${order.slice(equal)}`);
    statement.setReadBigInts(true);
    statement.setReturnArrays(true);
    for (const row of statement.iterate(...values) as Iterable<unknown> as Iterable<Cell[]>)
      yield { key: row.slice(0, key.length), cells: row.slice(key.length) };
  }
}

interface Seek {
  readonly where: string;
  readonly values: readonly SQLInputValue[];
  /** So many columns of the key are fixed. */
  readonly equal: number;
}

/** What follows a key: first the rows that differ only in its last column, and so on. */
function seeks(key: readonly KeyColumn[], after: readonly string[], end?: string): readonly Seek[] {
  if (after.length !== key.length) return [{ where: "1", values: [], equal: 0 }];
  const seekAt = (last: KeyColumn, equal: number): Seek => {
    const operands = after.slice(0, equal + 1).map(operandOf);
    const terms = operands.map(({ sql }, at) => {
      const column = key[at] as KeyColumn;
      const beyond = column.isDescending ? "<" : ">";
      return `${collated(column)} ${at < equal ? "=" : beyond} ${sql}`;
    });
    if (equal === 0 && end !== undefined) {
      const bound = operandOf(end);
      operands.push(bound);
      terms.push(`${collated(last)} ${last.isDescending ? ">=" : "<="} ${bound.sql}`);
    }
    return { where: terms.join(" AND "), values: operands.map(({ value }) => value), equal };
  };
  return key.map(seekAt).reverse();
}
