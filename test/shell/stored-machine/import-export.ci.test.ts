/** A plain SQLite file founds a cluster, and comes out of it again. */
import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, it } from "vitest";
import {
  exportSqlite,
  importSqlite,
  restoreDirectory,
  sqliteMachine,
} from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { hosts } from "./hosts.ts";

const machineOf = (file: string) => sqliteMachine({ file, apply: (db, sql) => db.exec(sql) });
const values = (db: DatabaseSync, sql: string) => db.prepare(sql).all().flatMap(Object.values);

function plain(path: string, pragma = ""): DatabaseSync {
  const db = new DatabaseSync(path);
  for (const name of ["own", "valid"]) db.function(name, { deterministic: true }, (it) => `${it}!`);
  db.exec(`${pragma}; PRAGMA synchronous = OFF; PRAGMA user_version = 7;
    CREATE TABLE t (x); INSERT INTO t (rowid, x) VALUES (5, 'a'), (9, 'b');
    CREATE TABLE f (a CHECK (valid(a) <> ''), b AS (own(a)) STORED, c AS (own(a)));
    CREATE INDEX f1 ON f (own(a)); INSERT INTO f VALUES ('c')`);
  return db;
}

async function founded(from: string) {
  const shop = await hosts(machineOf);
  const backup = join(shop.folder, "backup");
  await importSqlite(backup, { from });
  await restoreDirectory(backup, {
    ...shop.optionsOf("n1"),
    machine: machineOf(shop.fileOf("n1")),
  });
  await shop.found();
  return shop;
}

it.each([
  { pragma: "PRAGMA page_size = 1024; PRAGMA auto_vacuum = FULL", staysOpen: false },
  { pragma: "PRAGMA encoding = 'UTF-16'; PRAGMA journal_mode = WAL", staysOpen: false },
  { pragma: "PRAGMA journal_mode = WAL", staysOpen: true },
])("in, out and in again, with $pragma", async ({ pragma, staysOpen }) => {
  const folder = newFolder();
  const from = join(folder, "it's 100% #1?");
  using source = plain(from, pragma);
  if (!staysOpen) source.close();
  const look = () => [readdirSync(folder), readFileSync(from, "hex")];
  const before = look();
  const { all, start, add } = await founded(from);
  expect(look()).toEqual(before);
  await start("n2");
  await add("n2");
  await all.n2.ready();
  await all.n1.propose("INSERT INTO t VALUES ('c')");
  const out = join(folder, "out");
  await exportSqlite(out, all.n2);
  await expect(exportSqlite(from, all.n2)).rejects.toThrow("the file exists");
  expect(statSync(out).mode & 0o077).toBe(0);
  using exported = new DatabaseSync(out, { readOnly: true });
  expect(values(exported, "SELECT name FROM sqlite_schema")).toEqual(["t", "f", "f1"]);
  expect(values(exported, "PRAGMA journal_mode")).toEqual(["delete"]);
  for (const db of [exported, (await founded(out)).all.n1.stale()]) {
    expect(values(db, "SELECT rowid, x FROM t")).toEqual([5, "a", 9, "b", 10, "c"]);
    expect(values(db, "SELECT b FROM f")).toEqual(["c!"]);
    expect(values(db, "SELECT * FROM pragma_auto_vacuum, pragma_user_version")).toEqual([2, 7]);
  }
});

it("UTF-16 hides no clock, large pages keep the log short, and no export cascades", async () => {
  const from = join(newFolder(), "from");
  const setUp = `PRAGMA encoding = 'UTF-16'; PRAGMA page_size = 65536; PRAGMA foreign_keys = OFF;
    CREATE TABLE c (x REFERENCES quorate_sessions ON DELETE CASCADE); INSERT INTO c VALUES (1)`;
  plain(from, setUp).close();
  const { all, fileOf } = await founded(from);
  await expect(all.n1.propose("SELECT date(CAST('now' AS BLOB))")).rejects.toThrow("UTF-16");
  for (let n = 0; n < 30; n++) await all.n1.propose("INSERT INTO t VALUES (date('2020-01-01'))");
  expect(statSync(`${fileOf("n1")}-wal`).size).toBeLessThan(2e6);
  using live = new DatabaseSync(fileOf("n1"));
  live.exec("INSERT INTO quorate_sessions (key) VALUES (1)");
  await exportSqlite(`${from}.out`, all.n1);
  using exported = new DatabaseSync(`${from}.out`);
  expect(values(exported, "SELECT x FROM c")).toEqual([1]);
});

it("bad input is named, and leaves no file", async () => {
  const folder = newFolder();
  const at = (name: string) => join(folder, name);
  plain(at("good")).close();
  plain(at("ours"), "CREATE TABLE quorate_machine (x)").close();
  writeFileSync(at("text"), "no database ".repeat(100));
  writeFileSync(at("empty"), "");
  writeFileSync(at("short"), readFileSync(at("good")).subarray(0, -1));
  plain(at("linked"), "CREATE TABLE c (x REFERENCES quorate_machine)").close();
  using writer = plain(at("written"), "PRAGMA cache_size = 1");
  writer.exec("BEGIN; UPDATE t SET x = zeroblob(100000)");
  for (const end of ["", "-journal"]) copyFileSync(at(`written${end}`), at(`hot${end}`));
  const before = readdirSync(folder);
  for (const [file, from, why] of [
    ["new", "none", "no such file"],
    ["new", ".", "no such file"],
    ["new", "text", "no SQLite database"],
    ["new", "empty", "it is empty"],
    ["new", "short", "damaged"],
    ["new", "ours", "use `exportSqlite`"],
    ["new", "linked", "FOREIGN KEY"],
    ["new", "hot", "keep its journal"],
    ["good-journal", "good", "a part of"],
    ["text", "good", "the file exists"],
    ["none/new", "good", "folder does not exist"],
  ] as const) {
    await expect(importSqlite(at(file), { from: at(from) })).rejects.toThrow(why);
  }
  await expect(importSqlite(at("new"), at("good") as never)).rejects.toThrow("from: expected");
  await expect(exportSqlite(at("new"), { read: async () => 1 as never })).rejects.toThrow(
    "server:",
  );
  expect(readdirSync(folder)).toEqual(before);
});

/** A source whose `round` takes 2.675 up, as SQLite 3.40 does. Node's takes it down. */
function older(sql: string): string {
  const from = join(newFolder(), "older");
  using db = new DatabaseSync(from, { enableDoubleQuotedStringLiterals: true });
  db.function("round", { deterministic: true }, (it, _) => Math.round(Number(it) * 100) / 100);
  db.function("own", { deterministic: true }, (it) => `${it}!`);
  db.exec(`CREATE TABLE items (price REAL, cents AS (round(price, 2)));
    INSERT INTO items VALUES (2.675), (2.67), (4.5); ${sql}`);
  return from;
}

it.each([
  ["small", ""],
  ["large", "CREATE TABLE filler AS SELECT zeroblob(1000000) AS x"],
])("indexes that another SQLite has computed are rebuilt, in a %s file", async (_, filler) => {
  const from = older(`CREATE INDEX of_program ON items (own(price));
    CREATE INDEX nocase ON items (round(price, 2)); CREATE INDEX "by ""cents""" ON items (cents);
    CREATE INDEX partial ON items (price) WHERE round(price, 2) = 2.67; ${filler}`);
  const { all } = await founded(from);
  for (const [index, key] of [
    ["nocase", "round(price, 2)"],
    [`'by "cents"'`, "cents"],
    ["partial", "round(price, 2)"],
  ]) {
    const count = `SELECT count(*) FROM items INDEXED BY ${index} WHERE ${key} = 2.67`;
    expect(values(await all.n1.read(), count), index).toEqual([2]);
  }
  await all.n1.propose("DROP INDEX of_program; DELETE FROM items WHERE price < 3");
  expect(values(await all.n1.read(), "PRAGMA integrity_check")).toEqual(["ok"]);
});

it("a unique index whose keys collide in this SQLite is named", async () => {
  const from = older("CREATE UNIQUE INDEX by_cents ON items (round(price, 2))");
  await expect(importSqlite(`${from}.backup`, { from })).rejects.toThrow('unique "by_cents"');
});

it.each([
  ["sound", ""],
  ["broken", "CREATE VIEW broken AS SELECT * FROM gone"],
])("strings in double quotes keep their meaning, in a %s schema", async (_, broken) => {
  const from = older(`CREATE TABLE tasks (state TEXT CHECK ("state" <> "bad"));
    CREATE TABLE history (what); INSERT INTO tasks VALUES ('new');
    CREATE VIEW owned AS SELECT own("it") FROM tasks; ${broken};
    CREATE VIEW open_tasks AS SELECT "state" FROM tasks WHERE state = "new";
    CREATE TRIGGER note AFTER UPDATE ON tasks BEGIN INSERT INTO history VALUES ("it's"); END`);
  const { all } = await founded(from);
  expect(values(await all.n1.read(), "SELECT * FROM open_tasks")).toEqual(["new"]);
  await all.n1.propose("UPDATE tasks SET state = 'done'");
  await expect(all.n1.propose("UPDATE tasks SET state = 'bad'")).rejects.toThrow("CHECK");
  const db = await all.n1.read();
  expect(values(db, "SELECT * FROM history")).toEqual(["it's"]);
  db.function("own", (it) => `${it}!`);
  expect(values(db, "SELECT * FROM owned")).toEqual(["it!"]);
  await all.n1.propose(
    "DROP VIEW IF EXISTS broken; DROP VIEW owned; ALTER TABLE history RENAME TO h",
  );
});

it("a source that cannot be opened is named", async () => {
  const from = older("PRAGMA journal_mode = WAL");
  // Unlike a mode of 0, this also stops root.
  mkdirSync(`${from}-wal`);
  await expect(importSqlite(join(newFolder(), "new"), { from })).rejects.toThrow(from);
});
