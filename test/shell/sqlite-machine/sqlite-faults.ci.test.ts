/** Fails the first call into the database or the file system, then the second, and so on. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import sqlite, { DatabaseSync, StatementSync } from "node:sqlite";
import { Readable } from "node:stream";
import { afterAll, beforeAll, expect, it } from "vitest";
import { collected } from "../../../shell/base/snapshot-source.ts";
import { isLocal } from "../../../shell/machine/shared-failure.ts";
import { ignoring, opened, type Work } from "./opened.ts";

const NONE = { after: Number.POSITIVE_INFINITY, errcode: 0, lasts: false };
let fault = { ...NONE };
const undo: (() => void)[] = [];

function breakable(owner: object, names: string, isSqlite: boolean, isAsync: boolean): void {
  for (const name of names.split(" ")) {
    const original = Reflect.get(owner, name);
    undo.push(() => Reflect.set(owner, name, original));
    Reflect.set(owner, name, function (this: unknown, ...given: unknown[]) {
      const left = fault.after--;
      if (left > 0 || (left < 0 && !fault.lasts)) return Reflect.apply(original, this, given);
      const fields = isSqlite
        ? { code: "ERR_SQLITE_ERROR", errcode: fault.errcode }
        : { code: "EIO", syscall: name };
      const error = Object.assign(new Error(`a fault in ${name}`), fields);
      if (isAsync) return Promise.reject(error);
      throw error;
    });
  }
}

beforeAll(async () => {
  await using handle = await fs.promises.open(import.meta.filename);
  using db = new DatabaseSync(":memory:");
  breakable(Object.getPrototypeOf(db.prepare("SELECT 1").iterate()), "next", true, false);
  breakable(DatabaseSync.prototype, "exec prepare", true, false);
  breakable(StatementSync.prototype, "run get all iterate", true, false);
  breakable(sqlite, "backup", true, true);
  breakable(fs, "openSync fsyncSync renameSync rmSync statSync statfsSync", false, false);
  breakable(fs.promises, "open rm rename stat statfs", false, true);
  breakable(Object.getPrototypeOf(handle), "read write writeFile sync datasync", false, true);
  syncBuiltinESMExports();
});

afterAll(() => {
  for (const it of undo) it();
  syncBuiltinESMExports();
});

async function failing(given: typeof fault, work: () => unknown) {
  fault = given;
  let error: unknown = null;
  try {
    await work();
  } catch (thrown) {
    error = thrown;
  }
  fault = { ...NONE };
  return { error, isReached: given.after < 0 };
}

const ADD = "INSERT INTO t (x) VALUES (NULL) RETURNING n";

/** Adds four rows, and hides every error. */
const careless: Work = (db) => {
  ignoring(() => db.prepare(ADD).all());
  ignoring(() => [...db.prepare(ADD).iterate()]);
  db.function("more", () => {
    ignoring(() => db.prepare(ADD).get());
    return null;
  });
  try {
    db.exec(`SAVEPOINT a; SELECT more(); ${ADD}`);
  } catch {
    db.exec("ROLLBACK TO a");
    throw new Error("please try again");
  }
};

it.each([
  ["a full disk", 13, true],
  ["a disk that is full for a moment", 13, false],
  ["a failed write", 778, false],
  ["a read-only file", 8, false],
  ["an unknown result", 99, false],
])("%s in a command stops the server, or does no harm", async (_, errcode, lasts) => {
  const { apply, values, reopen } = await opened();
  for (let after = 0; ; after++) {
    const { error, isReached } = await failing({ after, errcode, lasts }, () => apply(careless));
    expect(error === null || isLocal(error), `call ${after}: ${error}`).toBe(true);
    await reopen();
    if (error !== null) apply(careless);
    expect(values(), `call ${after}`).toHaveLength(4 * (after + 1));
    if (!isReached) return expect(after).toBeGreaterThan(12);
  }
});

it.each(["sync", "capture", "install"] as const)("a fault in %s loses no row", async (name) => {
  const sender = await opened();
  sender.apply("INSERT INTO t (x) VALUES (1), (2)");
  const image = await collected(sender.machine.capture());
  const { machine, apply, values, reopen } = await opened();
  for (let after = 0; ; after++) {
    if (name === "sync") apply("INSERT INTO t (x) VALUES (zeroblob(600000))");
    apply("DELETE FROM t; INSERT INTO t (x) VALUES (1)");
    let captured: Uint8Array | undefined;
    const { error, isReached } = await failing({ after, errcode: 10, lasts: false }, async () => {
      if (name === "sync") await machine.sync?.();
      else if (name === "install") await machine.install(Readable.from([image]));
      else captured = await collected(machine.capture());
    });
    await reopen();
    const expected = name === "install" ? [1, 2] : [1];
    expect(error === null ? [expected] : [expected, [1]], `call ${after}`).toContainEqual(values());
    if (captured !== undefined) {
      await sender.machine.install(Readable.from([captured]));
      expect(sender.values()).toEqual([1]);
    }
    if (!isReached) return expect([error, after > 2]).toEqual([null, true]);
  }
});

it("a command may catch that a table is full", async () => {
  const { apply, values } = await opened();
  apply("INSERT INTO t VALUES (9223372036854775807, 1)");
  apply((db) => {
    ignoring(() => db.exec("INSERT INTO t (x) VALUES (2), (3)"));
    db.exec("UPDATE t SET x = x + 3");
  });
  expect(values()).toEqual([4]);
});
