/** The files of a SQLite machine: their place, their modes and their size. */
import {
  chmodSync,
  lstatSync,
  readdirSync,
  realpathSync,
  renameSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, it } from "vitest";
import { newFolder } from "../../tools/folders.ts";
import { opened } from "./opened.ts";

it("a link stays, and all files are where it points", async () => {
  const target = join(realpathSync(newFolder()), "db");
  const link = join(newFolder(), "link");
  symlinkSync(target, link);
  const { machine, apply, values } = await opened(undefined, link);
  apply("INSERT INTO t (x) VALUES (1)");
  await machine.sync?.();
  await machine.install(machine.capture());
  expect([lstatSync(link).isSymbolicLink(), readdirSync(dirname(link))]).toEqual([true, ["link"]]);
  expect([values(), values("PRAGMA temp_store_directory")]).toEqual([[1], [dirname(target)]]);
  await expect(opened(undefined, target)).rejects.toThrow("locked");
});

it("only the owner can read new files and old ones", async () => {
  const { file, reopen } = await opened();
  const modes = () => ["", "-wal", "-shm"].map((end) => statSync(file + end).mode & 0o777);
  expect(modes()).toEqual([0o600, 0o600, 0o600]);
  chmodSync(file, 0o644);
  await reopen();
  expect(modes()).toEqual([0o600, 0o600, 0o600]);
});

it.each(["new", "converted"])("a %s file shrinks, and keeps its rowids", async (kind) => {
  const file = join(newFolder(), "db");
  const run = (sql: string) => {
    using db = new DatabaseSync(file);
    db.exec(sql);
  };
  if (kind === "converted") run("PRAGMA journal_mode = WAL");
  const { machine, apply, values } = await opened("CREATE TABLE t (x)", file);
  apply("INSERT INTO t VALUES (1), (zeroblob(3000000)), (3); DELETE FROM t WHERE rowid = 1");
  if (kind === "converted") {
    await machine.close?.();
    run(`PRAGMA auto_vacuum = INCREMENTAL; VACUUM INTO '${file}.new'`);
    renameSync(`${file}.new`, file);
    await machine.open("n1");
  }
  apply("DELETE FROM t WHERE rowid = 2");
  expect(statSync(file).size).toBeGreaterThan(3e6);
  await machine.sync?.();
  await expect.poll(() => statSync(file).size, { timeout: 300_000 }).toBeLessThan(1e5);
  expect(values("SELECT rowid, x FROM t")).toEqual([3, 3]);
});
