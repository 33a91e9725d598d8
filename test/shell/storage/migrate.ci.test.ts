/** All formats hold the same log, and a migration keeps it whole whenever it ends. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { expect, it, onTestFinished, vi } from "vitest";
import { durableAfter, type Entry, initialDurable, type Payload } from "../../../kernel/index.ts";
import { inspectStorage, readStored, type StorageOptions } from "../../../shell/index.ts";
import { DiskStore } from "../../../shell/storage/store.ts";
import { newFolder } from "../../tools/folders.ts";
import { append } from "./child.ts";
import { inMemory, newOptions } from "./directories.ts";
import { type Image, imageOf, putImage, startOn, zeroed } from "./images.ts";
import { giveFormat } from "./old-formats.ts";
import { randomWrites } from "./random-writes.ts";

const [DB, WAL] = ["log.sqlite", "log.sqlite-wal"];
const [PAGE, FRAME] = [4096, 24 + 4096];

async function written(options: StorageOptions, entries: readonly Entry[]) {
  const store = DiskStore.open(options);
  await store.write({ ...append(entries.length), replaceFrom: 1, entries });
  const durable = store.load();
  store.close();
  return durable;
}

it.each([1, 2, 3])("random writes between migrations lose nothing: seed %i", async (seed) => {
  const [options, draw] = [inMemory(), randomWrites(seed)];
  let durable = initialDurable(options.founding);
  for (let round = 0; round < 12; round++) {
    const store = DiskStore.open(options);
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
    giveFormat(options.directory, ([1, 2, 3] as const)[round % 3]);
    if (round % 4 === 0) giveFormat(options.directory, 2);
  }
});

it("a long log is split; any text comes back as it was", async () => {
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
  for (const format of [1, 3, 2] as const) {
    giveFormat(options.directory, format);
    expect((await readStored(options.directory)).durable.entries).toEqual(entries);
  }
  using database = new DatabaseSync(join(options.directory, DB));
  const rows = database.prepare("SELECT last FROM blocks").all();
  expect(rows.map((it) => it["last"])).toEqual([1024, 1031, 1032, 1033]);
});

it("a start converts an earlier format, with or without the flag of identity records", async () => {
  const options = inMemory();
  const version = (set = ""): unknown => {
    using database = new DatabaseSync(join(options.directory, DB));
    return database.prepare(`PRAGMA user_version ${set}`).get()?.["user_version"];
  };
  await written(options, append(1).entries);
  giveFormat(options.directory, 1);
  version("= 257");
  expect(() => DiskStore.open({ ...options, server: "n2" })).toThrow("it belongs to");
  expect(version()).toBe(257);
  DiskStore.open(options).close();
  expect(version()).toBe(3);
  expect((await inspectStorage(options.directory)).writes).toBe(2);
});

it("a long log is converted to several segments, none of which may be lost", async () => {
  const options = inMemory();
  const entries = Array.from({ length: 17_000 }, (_, at): Entry => {
    return { index: at + 1, term: 1, payload: { kind: "command", command: `${at}`.padEnd(50) } };
  });
  await written(options, entries);
  giveFormat(options.directory, 2);
  const { mark } = imageOf(options.directory);
  giveFormat(options.directory, 3);
  const image = imageOf(options.directory);
  expect(image[DB]?.length).toBeLessThan(5 * PAGE);
  expect(startOn(image, options)).toMatchObject({ entries: { length: entries.length } });
  const segments = Object.keys(image).filter((it) => it.startsWith("segments"));
  expect(segments).toHaveLength(3);
  // Not even if a power cut has taken the mark back.
  const early = inMemory();
  DiskStore.open(early).close();
  for (const name of segments) {
    const { [name]: _, ...rest } = image;
    for (const it of [mark, imageOf(early.directory)["mark"]]) {
      expect(startOn({ ...rest, mark: it as Buffer }, options)).toMatch(/damaged or missing/);
    }
  }
});

it("an old database beside later segments is refused, and they are kept", async () => {
  const options = inMemory();
  await written(options, append(1).entries);
  giveFormat(options.directory, 2);
  const old = imageOf(options.directory)[DB] as Buffer;
  await written(options, append(1).entries);
  const mixed = { ...imageOf(options.directory), [DB]: old };
  expect(startOn(mixed, options)).toMatch(/log\.sqlite: it holds 2 writes, but 3 were made/);
  expect(imageOf(options.directory)).toEqual(mixed);
});

it("a migration refuses a running server and a directory without a log", () => {
  const [options, empty] = [newOptions(), newFolder()];
  const store = DiskStore.open(options);
  onTestFinished(() => store.close());
  expect(() => giveFormat(options.directory)).toThrow(/in use|locked/);
  expect(() => giveFormat(empty)).toThrow(/there is no such file/);
  expect(existsSync(join(empty, DB))).toBe(false);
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

it.each([
  [1, 3],
  [2, 3],
] as const)("a crash in the commit from format %i to %i leaves the whole log", async (from, to) => {
  const options = inMemory();
  const entries = [1, 2, 3].flatMap((it) => append(it).entries);
  const durable = await written(options, entries);
  giveFormat(options.directory, from);
  let [committed, checkpointed]: [Image, Image] = [{}, {}];
  const { exec } = DatabaseSync.prototype;
  const spy = vi.spyOn(DatabaseSync.prototype, "exec");
  spy.mockImplementation(function (this: DatabaseSync, sql) {
    exec.call(this, sql);
    if (sql !== "COMMIT") return;
    committed = imageOf(options.directory);
    exec.call(this, "PRAGMA wal_checkpoint(TRUNCATE)");
    checkpointed = imageOf(options.directory);
  });
  giveFormat(options.directory, to);
  spy.mockRestore();
  const [crashed, found] = [inMemory(), new Set<unknown>()];
  for (const image of crashes(committed, checkpointed)) {
    putImage(image, crashed.directory);
    found.add((await inspectStorage(crashed.directory)).format);
    expect(startOn(image, crashed)).toEqual(durable);
  }
  expect(found).toEqual(new Set([from, to]));
});
