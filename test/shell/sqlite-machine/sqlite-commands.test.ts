/** What SQL in a command may do, and that no command stops a server or half happens. */

import { join } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import { expect, it } from "vitest";
import { sqliteMachine } from "../../../shell/index.ts";
import { isLocal } from "../../../shell/machine/shared-failure.ts";
import { newFolder } from "../../tools/folders.ts";
import { opened, type Work } from "./opened.ts";

const insert = (x: number) => `INSERT INTO t (x) VALUES (${x})`;
const fts = "CREATE VIRTUAL TABLE f USING fts5(x, content=t, content_rowid=n)";

it.each<Work>([
  "SAVEPOINT a; DELETE FROM t; ROLLBACK TO a; RELEASE a",
  "ALTER TABLE t RENAME TO u; ALTER TABLE u RENAME TO t; ALTER TABLE t ADD y CHECK (y > 0)",
  "PRAGMA user_version = 3; PRAGMA defer_foreign_keys = ON; PRAGMA table_info(t); ANALYZE",
  `${fts}; INSERT INTO f (f) VALUES ('rebuild'); SELECT * FROM f('1')`,
  "CREATE VIRTUAL TABLE r USING rtree(id, a, b); INSERT INTO r VALUES (1, 2, 3)",
  "SELECT date('2020-01-01', '+1 day'), unixepoch('2020-01-01') FROM pragma_table_info('t')",
  (db) => db.prepare("UPDATE t SET x = 1 RETURNING x").iterate().next(),
  (db) => db.prepare("SELECT x FROM t").iterate().next(),
])("%s is allowed, and leaves nothing open", async (work) => {
  const { apply, values } = await opened();
  for (const it of [insert(1), work, insert(2), "CREATE TABLE z (x); DROP TABLE z"]) apply(it);
  expect(values()).toEqual([1, 2]);
});

it("a rowid beyond 2^53 is stored, and `run` gives it as the program has asked", async () => {
  const { apply, values } = await opened();
  const [sql, id] = ["INSERT INTO t VALUES (?, ?)", 2n ** 60n];
  const switched = (db: DatabaseSync) => {
    const statement = db.prepare(sql);
    statement.setReadBigInts(true);
    return statement;
  };
  const ways = [
    (db: DatabaseSync) => db.prepare(sql),
    (db: DatabaseSync) => db.prepare(sql, { readBigInts: true }),
    switched,
  ];
  const rowids = ways.map((way, at) => apply((db) => way(db).run(id + BigInt(at), at)));
  expect(rowids).toEqual([
    { changes: 1, lastInsertRowid: 2 ** 60 },
    { changes: 1n, lastInsertRowid: id + 1n },
    { changes: 1n, lastInsertRowid: id + 2n },
  ]);
  expect(values()).toEqual([0, 1, 2]);
  const read = (db: DatabaseSync) => {
    const statement = db.prepare("SELECT 7 AS x");
    statement.run();
    return statement.get()!["x"];
  };
  expect(apply(read)).toBe(7);
});

const catching = (db: DatabaseSync) => {
  const statement = db.prepare("INSERT OR ROLLBACK INTO t (x) VALUES (?)");
  for (const x of [5, 1, 6]) {
    try {
      statement.run(x);
    } catch {}
  }
};

const wrapping = (db: DatabaseSync) => {
  try {
    db.exec(`INSERT INTO t VALUES (9223372036854775807, 4); ${insert(5)}`);
  } catch (cause) {
    throw new Error("the query failed", { cause });
  }
};

const redefining = (db: DatabaseSync) => {
  db.function("f", () => 1);
  for (const _ of db.prepare("SELECT x FROM t").iterate()) db.function("f", () => 1);
};

it.each<[Work, string]>([
  [wrapping, "AUTOINCREMENT"],
  [redefining, "active statements"],
  [(db) => db.applyChangeset(Uint8Array.of(1, 2, 3)), "changeset is malformed"],
  [(db) => Object(db.prepare("SELECT 1")).stat("run"), "must not call stat"],
  ["PRAGMA schema_version", "must not use PRAGMA schema_version"],
  ["SELECT file FROM pragma_database_list", "must not use PRAGMA database_list"],
  [`${insert(5)}; COMMIT; BEGIN`, "must not begin or end a transaction"],
  [catching, "ended its transaction"],
  [`${insert(5)}; ATTACH '/no/such' AS o`, "must not attach"],
  ["CREATE TEMP TABLE t (x)", "temporary"],
  ["CREATE TABLE temp.t (x)", "temporary"],
  ["PRAGMA query_only = 1", "must not use PRAGMA query_only"],
  ["PRAGMA max_page_count = 1", "must not use PRAGMA max_page_count"],
  ["INSERT INTO t (x) VALUES (unixepoch())", "differs between servers"],
  [`INSERT INTO t VALUES (9223372036854775807, 4); ${insert(5)}`, "AUTOINCREMENT"],
  [`${fts}; DELETE FROM f WHERE rowid = 1`, "malformed"],
])("%#: fails on every server, and changes nothing", async (work, why) => {
  const { apply, values, failureOf } = await opened();
  apply(insert(1));
  const error = failureOf(work);
  expect([error.message, isLocal(error)]).toEqual([expect.stringContaining(why), false]);
  apply(insert(2));
  expect(values()).toEqual([1, 2]);
});

it.each<(db: DatabaseSync) => unknown>([
  (db) => db.prepare("SELECT x FROM t").iterate().next(),
  (db) => db.exec("BEGIN; SELECT x FROM t"),
  (db) => db.close(),
])("a reader that is left as in %s makes no later read stale", async (misuse) => {
  const { apply, values, view } = await opened();
  apply(`${insert(1)}; ${insert(2)}`);
  misuse(view());
  apply(insert(3));
  expect(values()).toEqual([1, 2, 3]);
});

it("the last rowid of an upsert is the same with and without a restart", async () => {
  const { machine, apply } = await opened();
  const upsert = (db: DatabaseSync) =>
    db.prepare(`${insert(1)} ON CONFLICT DO UPDATE SET x = 1`).run().lastInsertRowid;
  expect([apply(upsert), apply(upsert)]).toEqual([1, 0]);
  await machine.close?.();
  await machine.open("n1");
  expect(apply(upsert)).toBe(0);
});

it("a changeset is applied, and one that is cut off anywhere stops no server", async () => {
  const { apply, values, failureOf } = await opened();
  const changeset = apply((db) => {
    using session = db.createSession({ table: "t" });
    db.exec("INSERT INTO t (x) VALUES ('tea')");
    return session.changeset();
  }) as Uint8Array;
  apply("DELETE FROM t");
  for (let length = 1; length < changeset.length; length++) {
    const error = failureOf((db) => {
      db.applyChangeset(changeset.subarray(0, length));
      throw new Error("it is rolled back");
    });
    expect(isLocal(error), `${length} bytes`).toBe(false);
  }
  apply((db) => db.applyChangeset(changeset));
  expect(values()).toEqual(["tea"]);
});

it("a statement that is kept across an install is a fault of this server alone", async () => {
  const { machine, apply, failureOf } = await opened();
  const kept = apply((db) => db.prepare(insert(1))) as { run: () => unknown };
  await machine.install(machine.capture());
  expect(isLocal(failureOf(() => kept.run()))).toBe(true);
});

it("an async `apply` writes nothing after it has failed", async () => {
  const { values, failureOf } = await opened();
  let late: Promise<unknown> | undefined;
  const error = failureOf((db) => {
    late = Promise.resolve().then(() => db.exec(insert(1)));
    return late;
  });
  await expect(late).rejects.toThrow("only during the call");
  expect([error.message, values()]).toEqual([expect.stringContaining("async"), []]);
});

it("a session answers with rows, also the second time", async () => {
  const machine = sqliteMachine({
    ...{ file: join(newFolder(), "db"), sessions: { maxSessions: 1 } },
    apply: (db, sql) => db.prepare(sql).all() as { x: number }[],
  });
  await machine.open("n1");
  machine.apply("open-session", 1, 0);
  for (const index of [2, 3]) {
    const answer = machine.apply("session 1 1 SELECT 7 AS x", index, 0);
    expect(answer).toStrictEqual({ kind: "answered", response: [{ x: 7 }] });
  }
  await machine.close?.();
});

it("a schema that fails is named, and leaves the file free", async () => {
  const withSchema = (schema: string) => sqliteMachine({ file, schema, apply: () => null });
  const file = join(newFolder(), "db");
  await expect(withSchema("BEGIN").open("n1")).rejects.toThrow("fix the option `schema`");
  const machine = withSchema("CREATE TABLE t (x)");
  expect(await machine.open("n1")).toMatchObject({ index: 0 });
  await machine.close?.();
});
