/** A file whose write has failed may lose later writes too, so a start gives it up. */
import { statSync } from "node:fs";
import { expect, it } from "vitest";
import { unlessThrows } from "../../../shell/base/error-message.ts";
import { databasePath } from "../../../shell/storage/database.ts";
import { markPath } from "../../../shell/storage/mark.ts";
import { segmentPath } from "../../../shell/storage/segment-format.ts";
import { DiskStore, type StorageOptions } from "../../../shell/storage/store.ts";
import { append } from "./child.ts";
import { inMemory } from "./directories.ts";
import { FaultyDisk } from "./faulty-disk.ts";
import { imageOf, startOn } from "./images.ts";
import { giveFormat } from "./old-formats.ts";
import { skipFlock } from "./skip-flock.ts";

skipFlock();

/** One run of a server, which writes the entry `index`. */
async function run(options: StorageOptions, index: number, started = (): void => {}) {
  const store = DiskStore.open(options);
  try {
    started();
    await store.write(append(index));
    return store.load();
  } finally {
    store.close();
  }
}

const failing =
  (start: string, code = "EIO") =>
  (call: string) =>
    call.startsWith(start) ? code : null;

it.each(["sync", "write"])(
  "a write after a failed %s survives a reboot, whichever call of the repair fails",
  async (kind) => {
    for (let [left, hasFailed] = [0, true]; hasFailed; left++) {
      const [options, elsewhere] = [inMemory(), inMemory()];
      await run(options, 1);
      using disk = new FaultyDisk(options.directory);
      const breakDisk = (): void => {
        disk.fault = failing(`${kind} segments/`);
      };
      await expect(run(options, 2, breakDisk)).rejects.toThrow("EIO");
      let calls = 0;
      disk.fault = (call) => (/segments|mark/.test(call) && calls++ === left ? "EIO" : null);
      unlessThrows(() => DiskStore.open(options).close());
      hasFailed = calls > left;
      disk.fault = () => null;
      const durable = await run(options, 2);
      const rebooted = disk.afterPowerCut(() => false);
      expect(disk.aside(() => startOn(rebooted, elsewhere))).toEqual(durable);
      expect(disk.calls).toContain("rename segments/000000000001.segment");
    }
  },
);

it("a start after a clean stop replaces the mark, keeps the segment, and needs no room", async () => {
  const options = inMemory();
  const durable = await run(options, 1);
  const inodes = () =>
    [segmentPath(options.directory, 1), markPath(options.directory)].map((it) => statSync(it).ino);
  const before = inodes();
  DiskStore.open(options).close();
  expect(inodes().map((it, at) => it === before[at])).toEqual([true, false]);
  using disk = new FaultyDisk(options.directory);
  disk.fault = (call) => (call.startsWith("write") && call !== "write mark" ? "ENOSPC" : null);
  const store = DiskStore.open(options);
  expect(store.load()).toEqual(durable);
  store.close();
});

it("the database gives back new blocks whose fsync has failed, and commits nothing", async () => {
  const options = inMemory();
  await run(options, 1);
  const before = imageOf(options.directory);
  const hasGrown = () =>
    statSync(databasePath(options.directory)).size > before["log.sqlite"]!.length;
  using disk = new FaultyDisk(options.directory);
  disk.fault = (call) => (call === "sync log.sqlite" && hasGrown() ? "EIO" : null);
  expect(() => giveFormat(options.directory, 1)).toThrow("EIO");
  expect(imageOf(options.directory)).toEqual(before);
});
