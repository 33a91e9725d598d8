/** A database whose checkpoint may have failed is not written again, but copied. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { DatabaseSync, StatementSync } from "node:sqlite";
import { afterEach, expect, it, vi } from "vitest";
import { sqliteMachine } from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { FAST } from "../storage/directories.ts";

function mend(): void {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
}
afterEach(mend);

const newFile = () => join(newFolder(FAST), "state");
const machineAt = (file: string) =>
  sqliteMachine({
    file,
    schema: "CREATE TABLE t (c)",
    apply: (db) => db.exec("INSERT INTO t VALUES (zeroblob(600000))"),
  });
const failWith = (errcode: number) => () => {
  throw Object.assign(new Error("disk"), { errcode });
};

/** A machine whose third command makes a checkpoint, at which `act` runs once. */
async function nearlyDue(file: string, act: () => void) {
  const machine = machineAt(file);
  await machine.open("n1");
  for (const index of [1, 2]) machine.apply("", index, 0);
  const { get } = StatementSync.prototype;
  vi.spyOn(StatementSync.prototype, "get").mockImplementation(function (this: StatementSync) {
    if (this.sourceSQL.includes("wal_checkpoint")) {
      mend();
      act();
    }
    return Reflect.apply(get, this, []);
  });
  return machine;
}

async function restart(file: string, hasRoom = true) {
  if (!hasRoom)
    vi.spyOn(fs, "statfsSync").mockReturnValue({ blocks: 9, bavail: 0, bsize: 1 } as never);
  syncBuiltinESMExports();
  const [machine, { ino }] = [machineAt(file), fs.statSync(file)];
  await machine.open("n1").finally(mend);
  const rows = machine.view?.().prepare("SELECT 1 FROM t").all().length;
  await machine.close?.();
  return { rows, isCopy: fs.statSync(file).ino !== ino };
}

it("a failed checkpoint is never repeated, not even by close, until the files are copied", async () => {
  const file = newFile();
  const machine = await nearlyDue(file, failWith(1034));
  const { size } = fs.statSync(file);
  for (const _ of [1, 2]) expect(() => machine.apply("", 3, 0)).toThrow("disk");
  await expect(machine.sync?.()).rejects.toThrow("disk");
  await machine.close?.();
  await expect(restart(file, false)).rejects.toThrow("MB are missing");
  expect(fs.statSync(file).size).toBe(size);
  expect(await restart(file)).toEqual({ rows: 2, isCopy: true });
  expect(await restart(file)).toEqual({ rows: 2, isCopy: false });
});

it.each([true, false])(
  "a kill during a checkpoint leads to a copy if there is room: %s",
  async (hasRoom) => {
    const [file, killed] = [newFile(), newFile()];
    const machine = await nearlyDue(file, () =>
      fs.cpSync(dirname(file), dirname(killed), { recursive: true }),
    );
    machine.apply("", 3, 0);
    await machine.close?.();
    expect(await restart(killed, hasRoom)).toEqual({ rows: 2, isCopy: hasRoom });
  },
);

it("a checkpoint that finds the disk full stops nothing, and later ones keep the log short", async () => {
  const file = newFile();
  const machine = await nearlyDue(file, failWith(13));
  for (let index = 3; index <= 12; index++) machine.apply("", index, 0);
  expect(fs.statSync(`${file}-wal`).size).toBeLessThan(2e6);
  await machine.close?.();
  expect(await restart(file)).toEqual({ rows: 12, isCopy: false });
});

it("checkpoints go on after a reader has held them up", async () => {
  const file = newFile();
  const machine = await nearlyDue(file, () => {});
  const reader = new DatabaseSync(file, { readOnly: true });
  reader.exec("BEGIN; SELECT count(*) FROM t");
  for (let index = 3; index <= 20; index++) {
    machine.apply("", index, 0);
    if (index === 8) reader.close();
  }
  expect(fs.statSync(file).size).toBeGreaterThan(17 * 600_000);
  await machine.close?.();
});
