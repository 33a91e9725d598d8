/** Both formats hold the same log, and a migration keeps it whole whenever it ends. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, it, onTestFinished, vi } from "vitest";
import { durableAfter, type Entry, initialDurable, type Payload } from "../../../kernel/index.ts";
import {
  inspectStorage,
  migrateStorage,
  readStored,
  type StorageOptions,
} from "../../../shell/storage/index.ts";
import { randomWrites } from "../../../shell/storage/random-writes.ts";
import { Store } from "../../../shell/storage/store.ts";
import { newFolder } from "../../tools/folders.ts";
import { append } from "./child.ts";
import { FAST, FORMATS, newOptions, newOptionsOf } from "./directories.ts";
import { type Image, imageOf, startOn, zeroed } from "./images.ts";

const [DB, WAL] = ["log.sqlite", "log.sqlite-wal"];
const [PAGE, FRAME] = [4096, 24 + 4096];

const inMemory = (): StorageOptions => ({
  ...newOptions(),
  directory: join(newFolder(FAST), "n1"),
});

async function written(options: StorageOptions, entries: readonly Entry[]) {
  const store = Store.open(options);
  await store.write({ ...append(entries.length), replaceFrom: 1, entries });
  const durable = store.load();
  store.close();
  return durable;
}

it.each([1, 2, 3])("random writes between migrations lose nothing: seed %i", async (seed) => {
  const [options, draw] = [inMemory(), randomWrites(seed)];
  let durable = initialDurable(options.founding);
  for (let round = 0; round < 12; round++) {
    const store = Store.open(options);
    expect(store.load()).toEqual(durable);
    for (let count = 0; count < 15; count++) {
      const write = draw(durable);
      if (write.snapshot)
        await store.saveSnapshot(write.snapshot, [], new AbortController().signal);
      await store.write(write);
      durable = durableAfter(durable, write);
      expect(store.load()).toEqual(durable);
    }
    store.close();
    migrateStorage(options.directory, round % 3 === 0 ? 1 : 2);
  }
});

it("a write is one row, and a large one is split; any text comes back as it was", async () => {
  const options = inMemory();
  const texts = ["", "\n", "\0", "\uFEFFé", "😀]\n[", '"\\'];
  const payloads: Payload[] = [
    ...texts.map((command) => ({ kind: "command", command }) as const),
    { kind: "configuration", configuration: { ...options.founding, learners: ["é😀"] } },
    ...Array.from({ length: 1024 }, () => ({ kind: "no-op" }) as const),
    { kind: "command", command: "x".repeat(1 << 21) },
    { kind: "command", command: "y" },
  ];
  const entries = payloads.map((payload, at) => ({ index: at + 1, term: 1, payload }));
  expect((await written(options, entries)).entries).toEqual(entries);
  for (const format of FORMATS) {
    migrateStorage(options.directory, format);
    expect((await readStored(options.directory)).durable.entries).toEqual(entries);
  }
  using database = new DatabaseSync(join(options.directory, DB));
  const rows = database.prepare("SELECT last FROM blocks").all();
  expect(rows.map((it) => it["last"])).toEqual([1024, 1031, 1032, 1033]);
});

it("a server keeps format 1, and a migration keeps the flag of identity records", async () => {
  const options = newOptionsOf(1);
  const version = (): unknown => {
    using database = new DatabaseSync(join(options.directory, DB));
    return database.prepare("PRAGMA user_version").get()?.["user_version"];
  };
  const store = Store.open(options);
  await store.write(append(1));
  store.peerRegistry.identity.lockOutEarlierReleases?.();
  store.close();
  expect(version()).toBe(257);
  expect([migrateStorage(options.directory), version()]).toEqual([1, 258]);
  expect([migrateStorage(options.directory), version()]).toEqual([2, 258]);
  expect([migrateStorage(options.directory, 1), version()]).toEqual([2, 257]);
});

it("a migration refuses a running server, a directory without a log, and an unknown format", () => {
  const [options, empty] = [newOptions(), newFolder()];
  const store = Store.open(options);
  onTestFinished(() => store.close());
  expect(() => migrateStorage(options.directory, 1)).toThrow(/in use|locked/);
  expect(() => migrateStorage(empty)).toThrow(/there is no such file/);
  expect(existsSync(join(empty, DB))).toBe(false);
  expect(() => migrateStorage(empty, 3 as never)).toThrow(RangeError);
});

/** What a crash may leave: a part of SQLite's WAL, or all of it and a part of its checkpoint. */
function* crashes(committed: Image, closed: Image): Generator<Image> {
  const [wal, old, fresh] = [committed[WAL], committed[DB], closed[DB]] as [Buffer, Buffer, Buffer];
  for (let frame = 32; frame < wal.length; frame += FRAME) {
    for (const cut of [frame, frame + 600]) yield { ...committed, [WAL]: wal.subarray(0, cut) };
    yield { ...committed, [WAL]: zeroed(wal, frame, 512) };
  }
  for (let end = 0; end <= fresh.length; end += PAGE) {
    yield { ...committed, [DB]: Buffer.concat([fresh.subarray(0, end), old.subarray(end)]) };
  }
}

it.each(FORMATS)("a crash in a migration from format %i leaves the whole log", async (from) => {
  const options = newOptionsOf(from);
  const durable = await written(
    options,
    [1, 2, 3, 4, 5].flatMap((it) => append(it).entries),
  );
  let committed: Image = {};
  const { close } = DatabaseSync.prototype;
  const spy = vi.spyOn(DatabaseSync.prototype, "close");
  spy.mockImplementationOnce(function (this: DatabaseSync) {
    committed = imageOf(options.directory);
    close.call(this);
  });
  migrateStorage(options.directory, from === 1 ? 2 : 1);
  spy.mockRestore();
  const [crashed, found] = [inMemory(), new Set<unknown>()];
  for (const image of crashes(committed, imageOf(options.directory))) {
    expect(startOn(image, crashed)).toEqual(durable);
    found.add((await inspectStorage(crashed.directory)).format);
  }
  expect(found).toEqual(new Set(FORMATS));
});
