/** A plain SQLite file founds a cluster, and comes out of it again. */
import { copyFileSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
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
])(
  "in, out and in again, with $pragma",
  async ({ pragma, staysOpen }) => {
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
  },
  60_000,
);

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
