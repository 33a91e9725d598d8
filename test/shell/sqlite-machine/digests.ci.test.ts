/** Equal databases have equal digests, and a pass over the ranges misses no value. */
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterAll, describe, expect, it } from "vitest";
import { digestRange } from "../../../shell/sqlite-machine/sqlite-digest.ts";
import { endOf, rowsAfter, textOfCell } from "../../../shell/sqlite-machine/sqlite-rows.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-digests-"));
afterAll(() => rmSync(folder, { recursive: true }));

function passOver(sql: string): readonly string[] {
  const path = join(folder, randomUUID());
  using database = new DatabaseSync(path, { defensive: false });
  database.function("own", { deterministic: true }, (it) => it);
  database.exec(`PRAGMA synchronous = OFF; ${sql}`);
  const ranges = [digestRange(path, "")];
  while (ranges.at(-1)!.next !== "") ranges.push(digestRange(path, ranges.at(-1)!.next));
  for (const { next } of ranges) expect(next.length).toBeLessThan(10_000);
  return ranges.map(({ digest, failure }) => failure ?? digest);
}

const TABLE = "CREATE TABLE t (a, b);";
const ROWS = `${TABLE} INSERT INTO t VALUES (1, 2), (3, 4);`;
const TEXTS =
  "CREATE VIRTUAL TABLE f USING fts5 (a); INSERT INTO f VALUES ('x'); INSERT INTO f VALUES ('y');";
const OWN =
  "CREATE TABLE t (a, b AS (own(a))); CREATE INDEX i ON t (own(a)); INSERT INTO t VALUES (1);";
const holding = (value: string) => `${TABLE} INSERT INTO t VALUES (0, ${value})`;
const counting = (count: number) =>
  `WITH n (i) AS (SELECT 1 UNION SELECT i + 1 FROM n WHERE i < ${count})`;

it.each([
  ["their pages", ROWS, `PRAGMA page_size = 512; PRAGMA auto_vacuum = 2; ${ROWS}`],
  ["a VACUUM", `${ROWS} DELETE FROM t WHERE a = 1`, `${ROWS} DELETE FROM t WHERE a = 1; VACUUM`],
  ["statistics", ROWS, `${ROWS} ANALYZE`],
  ["the layout of SQL", TABLE, "create table if not exists \"T\"(\n [a] , -- it's\n /* ' */ B\n)"],
  ["the order of their tables", `${TABLE} CREATE TABLE u (a)`, `CREATE TABLE u (a); ${TABLE}`],
  ["the segments of a text index", TEXTS, `${TEXTS} INSERT INTO f (f) VALUES ('optimize')`],
  ["their owner", TABLE, `${TABLE} CREATE TABLE quorate_machine AS SELECT 'n2'`],
  ["the last bit of a fraction", holding("0.1 + 0.2"), holding("0.3")],
  ["nothing, with functions of the program", OWN, OWN],
])("databases are equal that differ in %s", (_, one, other) => {
  expect(passOver(one)).toEqual(passOver(other));
});

it.each([
  ["a constraint", TABLE, "CREATE TABLE t (a UNIQUE, b)"],
  ["a default", "CREATE TABLE t (a DEFAULT 'a -- b')", "CREATE TABLE t (a DEFAULT 'a -- B')"],
  ["a trigger", TABLE, `${TABLE} CREATE TRIGGER r AFTER INSERT ON t BEGIN SELECT 1; END`],
  ["user_version", TABLE, `${TABLE} PRAGMA user_version = 1`],
  ["a repeated row", ROWS, `${ROWS} INSERT INTO t VALUES (3, 4)`],
  ["an indexed text", TEXTS, TEXTS.replace("'y'", "'z'")],
  ["the sixth digit of a fraction", holding("0.300001"), holding("0.3")],
  ["a large integer", holding("9007199254740993"), holding("9007199254740992")],
  ["the type of a number", holding("1"), holding("1.0")],
  ["the type of a text", holding("'a'"), holding("x'61'")],
  ["an empty value", holding("NULL"), holding("x''")],
  ["a text after a NUL", holding("char(0, 1)"), holding("char(0, 2)")],
  ["bytes that are no UTF-8", holding("CAST(x'fe' AS TEXT)"), holding("CAST(x'ff' AS TEXT)")],
])("databases differ by %s", (_, one, other) => {
  expect(passOver(one)).not.toEqual(passOver(other));
});

it("each row of a large database is in one range", () => {
  const withOdd = (row: number) =>
    passOver(`${TABLE} ${counting(7)} INSERT INTO t SELECT i = ${row}, zeroblob(800000) FROM n;
      CREATE TABLE u AS SELECT ${row} = 8 AS a`);
  const plain = withOdd(0);
  const differing = (row: number) => withOdd(row).flatMap((it, at) => (it === plain[at] ? [] : at));
  expect([1, 3, 4, 6, 7, 8].map(differing)).toEqual([[0], [0], [1], [1], [2], [2]]);
});

const NO_ROWID = "(a, b, rowid AS (0), _rowid_ AS (0), oid AS (0))";
const LONG_KEYS = "(a, b, PRIMARY KEY (b, a)) WITHOUT ROWID";

it.each([NO_ROWID, LONG_KEYS])("so it is in a table %s", (definition) => {
  const withOdd = (row: number) =>
    passOver(`CREATE TABLE t ${definition};
      ${counting(7)} INSERT INTO t SELECT 2 * i + (i = ${row}), zeroblob(800000) FROM n`);
  const plain = withOdd(0);
  const differing = (row: number) => withOdd(row).flatMap((it, at) => (it === plain[at] ? [] : at));
  expect([3, 4, 7].map(differing)).toEqual([[0], [1], [2]]);
});

it("the last of 2,000 columns is compared", () => {
  const table = `CREATE TABLE t (${Array.from({ length: 2000 }, (_, at) => `c${at}`)})`;
  const ending = (value: number) =>
    passOver(`${table}; INSERT INTO t (c1999) VALUES (0), (${value})`);
  expect(ending(1)).not.toEqual(ending(2));
});

it("a table that cannot be read is named, and those around it are compared", () => {
  const around = (value: number) =>
    passOver(`CREATE TABLE a AS SELECT ${value} AS x; CREATE TABLE z AS SELECT * FROM a;
      CREATE TABLE m (x COLLATE NOCASE PRIMARY KEY) WITHOUT ROWID; PRAGMA writable_schema = ON;
      UPDATE sqlite_schema SET sql = replace(sql, 'NOCASE', 'unknown')`);
  const other = around(2);
  const found = around(1).map((it, at) => (it === other[at] ? it.split(":")[0] : "differs"));
  expect(found).toEqual(["table m", "differs", "table m", "differs"]);
});

it.each(["(a, b)", "(a TEXT PRIMARY KEY, b) WITHOUT ROWID", NO_ROWID, LONG_KEYS])(
  "a pass ends although a table %s outgrows it",
  (definition) => {
    const path = join(folder, randomUUID());
    using database = new DatabaseSync(path);
    database.exec(`PRAGMA synchronous = OFF; CREATE TABLE t ${definition}`);
    const growAndHash = (round: number, from: string) => {
      database.exec(`${counting(4)} INSERT INTO t SELECT ${round} || i, zeroblob(800000) FROM n`);
      return digestRange(path, from).next;
    };
    const second = growAndHash(1, "");
    expect(second).not.toBe("");
    expect(growAndHash(2, second)).toBe("");
  },
);

it("a row beyond the end of the leader's table shows", () => {
  const firstRange = (rows: number) =>
    passOver(`${TABLE} ${counting(rows)} INSERT INTO t SELECT i, zeroblob(800000) FROM n`)[0];
  expect(firstRange(5)).not.toBe(firstRange(4));
});

describe.each(["UTF-8", "UTF-16le"])("in %s", (encoding) => {
  it.each([
    "(a, b)",
    "(rowid, _ROWID_)",
    "(a, b, PRIMARY KEY (a, b)) WITHOUT ROWID",
    '("a ""b", b, PRIMARY KEY (b DESC, "a ""b" COLLATE NOCASE)) WITHOUT ROWID',
    "(a TEXT COLLATE RTRIM, b REAL, PRIMARY KEY (a, b DESC)) WITHOUT ROWID",
  ])("the rows after each key of a table %s are the rest", (definition) => {
    using database = new DatabaseSync(":memory:");
    database.exec(`PRAGMA encoding = '${encoding}'; CREATE TABLE t ${definition};
      WITH v (x) AS (VALUES (-9007199254740993), (1.5), (1e999), (''), ('1'), ('a'), ('B'), (x''), (x'ff'))
      INSERT OR IGNORE INTO t SELECT * FROM v, v AS w`);
    const keysAfter = (key: readonly string[], skip = 0) =>
      [...rowsAfter(database, "t", key, endOf(database, "t"), skip)].map((it) =>
        it.key.map(textOfCell),
      );
    const all = keysAfter([]);
    expect(all).toHaveLength(81);
    for (const skip of [1, 7, 8, 30, 90])
      expect(keysAfter(all[1]!, skip)).toEqual(all.slice(2 + skip));
    for (const [at, key] of all.entries())
      expect(keysAfter(key).join(" ")).toBe(all.slice(at + 1).join(" "));
  });
});
