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

/** SQLite gives at most 2,000 values in a row, and a table may have so many beside its key. */
const FIELDS_A_QUERY = 1000;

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
  const primary = database.prepare("SELECT * FROM temp.pragma_index_xinfo(?) WHERE key").all(table);
  if (primary.length > 0) {
    return primary.map(({ name, coll, desc }) => {
      return { name: quoted(name), collation: quoted(coll), isDescending: desc === 1 };
    });
  }
  const column = database.prepare("SELECT 1 FROM temp.pragma_table_xinfo(?) WHERE lower(name) = ?");
  const name = ["rowid", "_rowid_", "oid"].find((it) => column.get(table, it) === undefined);
  return name === undefined ? [] : [{ name, collation: "BINARY", isDescending: false }];
}

const selected = (name: string): string =>
  `iif(typeof(${name}) = 'text', CAST('t' || ${name} AS BLOB), ${name})`;
const selectedInKey = ({ name }: KeyColumn): string =>
  `iif(typeof(${name}) = 'text', hex(${name}), ${name})`;
const collated = ({ name, collation }: KeyColumn): string => `${name} COLLATE ${collation}`;

/** The `textOfCell` of the key's first column in the last row; empty without a key. */
export function endOf(database: DatabaseSync, table: string): string {
  const [first] = keyOf(database, table);
  if (first === undefined) return "";
  const order = `${collated(first)} ${first.isDescending ? "ASC" : "DESC"}`;
  const statement = database.prepare(
    `SELECT ${selectedInKey(first)} FROM ${quoted(table)} ORDER BY ${order} LIMIT 1`,
  );
  statement.setReadBigInts(true);
  return textOfCell(Object.values(statement.get() ?? {})[0] ?? null);
}

/**
 * `after` has a `textOfCell` for each column of the key, and `end` is an earlier `endOf`. With any
 * other length of `after`, all rows come. The first `skip` of them are left out.
 */
export function* rowsAfter(
  database: DatabaseSync,
  table: string,
  after: readonly string[],
  end?: string,
  skip = 0,
): Generator<Row> {
  const columns = database
    .prepare("SELECT name, hidden FROM temp.pragma_table_xinfo(?)")
    .all(table);
  const key = keyOf(database, table);
  // A generated column follows from the others, perhaps by a function of the program.
  const stored = columns.filter(({ hidden }) => hidden === 0).map(({ name }) => quoted(name));
  const fields = [...key.map(selectedInKey), ...stored.map(selected)];
  const order = key.map((it) => `${collated(it)} ${it.isDescending ? "DESC" : "ASC"}`);
  let offset = skip;
  for (const { where, values, equal } of seeks(key, after, end)) {
    // Without an index, rows come in the order of the rowid.
    const which =
      key.length === 0 ? "NOT INDEXED" : `WHERE ${where} ORDER BY ${order.slice(equal)}`;
    const from = `FROM ${quoted(table)} ${which}`;
    for (const row of select(database, fields, `${from} LIMIT -1 OFFSET ${offset}`, values)) {
      offset = 0;
      yield { key: row.slice(0, key.length), cells: row.slice(key.length) };
    }
    if (offset > 0) offset -= countOf(database, `(SELECT 1 ${from})`, values);
  }
}

export function countOf(
  database: DatabaseSync,
  rows: string,
  values: readonly SQLInputValue[] = [],
): number {
  return Number(database.prepare(`SELECT count(*) AS n FROM ${rows}`).get(...values)?.["n"]);
}

function* select(
  database: DatabaseSync,
  fields: readonly string[],
  from: string,
  values: readonly SQLInputValue[],
): Generator<Cell[]> {
  const statement = database.prepare(`SELECT ${fields.slice(0, FIELDS_A_QUERY)} ${from}`);
  statement.setReadBigInts(true);
  statement.setReturnArrays(true);
  const more = fields.slice(FIELDS_A_QUERY);
  using rest = more.length > 0 ? select(database, more, from, values) : null;
  for (const row of statement.iterate(...values) as Iterable<unknown> as Iterable<Cell[]>) {
    yield rest === null ? row : row.concat(rest.next().value);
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
  if (after.length !== key.length || key.length === 0)
    return [{ where: "1", values: [], equal: 0 }];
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
