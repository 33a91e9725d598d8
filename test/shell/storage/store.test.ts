/** Model-based test of writes, snapshots and restarts; obsolete files are deleted. */

import fs, { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import * as Deferred from "effect/Deferred";
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import * as fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import {
  durableAfter,
  initialDurable,
  type PersistEffect,
  type Snapshot,
} from "../../../kernel/index.ts";
import { checksumOf } from "../../../shell/base/checksum.ts";
import { inspectStorage } from "../../../shell/index.ts";
import { DiskStore } from "../../../shell/storage/store.ts";
import { newFolder } from "../../tools/folders.ts";
import { append, compact } from "./child.ts";
import { conformanceConfiguration } from "./conformance.ts";
import { FAST, longWrites, newOptions, using } from "./directories.ts";
import { flipped } from "./images.ts";
import { skipFlock } from "./skip-flock.ts";

skipFlock();

const data = new Uint8Array(Buffer.from("state"));

function snapshots(directory: string): readonly string[] {
  return readdirSync(join(directory, "snapshots"));
}

function saved(options: ReturnType<typeof newOptions>, snapshot: Snapshot): Promise<void> {
  return using(options, (storage) => storage.saveSnapshot(snapshot, [data]));
}

const steps = fc.array(
  fc.record({
    seed: fc.integer({ min: 1, max: 100_000 }),
    reopens: fc.nat(5).map((it) => it === 5),
  }),
  { maxLength: 80, size: "max" },
);

it("writes come back as the contract of `persist` says", async () => {
  const folder = newFolder(FAST);
  let run = 0;
  const property = fc.property(steps, async (all) => {
    const options = { ...newOptionsIn(join(folder, `${run++}`)) };
    let expected = initialDurable(conformanceConfiguration);
    let open = DiskStore.open(options);
    try {
      expect(open.load()).toEqual(expected);
      for (const { seed, reopens } of all) {
        const write = longWrites(seed)(expected);
        if (write.snapshot)
          await open.saveSnapshot(write.snapshot, [], new AbortController().signal);
        await open.write(write);
        expected = durableAfter(expected, write);
        if (!reopens) continue;
        open.close();
        open = DiskStore.open(options);
        expect(open.load()).toEqual(expected);
      }
      expect(open.load()).toEqual(expected);
    } finally {
      open.close();
    }
    const found = await inspectStorage(options.directory);
    expect(found.faults).toEqual([]);
    expect(found.records).toBe(1 + expected.entries.length + found.snapshots.length);
  });
  // fast-check prints the seed and the shrunk steps of a failure.
  await fc.assert(property, { seed: 20_141_119, numRuns: 25 });
});

function newOptionsIn(directory: string) {
  return { directory, cluster: "c", server: "n1", founding: conformanceConfiguration };
}

/** Appends entries `from` to `to` in one write. */
function appendAll(from: number, to: number): PersistEffect {
  const entries = Array.from({ length: to - from + 1 }, (_, i) => append(from + i).entries[0]!);
  return { ...append(to), replaceFrom: from, entries };
}

it("older snapshots go when the log begins at a newer, and half-written ones at a start", async () => {
  const options = newOptions();
  const at = (lastIndex: number): Snapshot => {
    return { lastIndex, lastTerm: 1, configuration: conformanceConfiguration };
  };
  await using(options, (storage) =>
    Effect.gen(function* () {
      yield* storage.write(appendAll(1, 9));
      for (const index of [2, 4, 6]) yield* storage.saveSnapshot(at(index), [data]);
      yield* storage.write(compact(9, at(4)));
      expect(snapshots(options.directory).map((name) => Number.parseInt(name, 10))).toEqual([4, 6]);
    }),
  );
  writeFileSync(join(options.directory, "snapshots", ".half.tmp"), "quorate-sn");
  expect(snapshots(options.directory)).toHaveLength(3);
  await using(options, ({ load }) => load);
  expect(snapshots(options.directory)).toHaveLength(2);
});

it("a snapshot's file that is damaged is rewritten when it is saved again", async () => {
  const options = newOptions();
  const at: Snapshot = { lastIndex: 2, lastTerm: 1, configuration: conformanceConfiguration };
  await saved(options, at);
  const [name] = snapshots(options.directory);
  writeFileSync(join(options.directory, "snapshots", name ?? ""), "quorate-snapshot");
  await using(options, (storage) =>
    Effect.gen(function* () {
      const { message } = yield* Effect.flip(storage.readSnapshot(at));
      expect(message).toMatch(/checksum does not match; take a new snapshot/);
      yield* storage.saveSnapshot(at, [data]);
      expect(yield* storage.readSnapshot(at)).toEqual(data);
    }),
  );
});

it("a snapshot that fails or is interrupted leaves no file behind", async () => {
  const options = newOptions();
  const at: Snapshot = { lastIndex: 2, lastTerm: 1, configuration: conformanceConfiguration };
  await using(options, (storage) =>
    Effect.gen(function* () {
      const asked = yield* Deferred.make<void>();
      const failing = function* (): Generator<Uint8Array> {
        yield data;
        throw new Error("no more");
      };
      const endless = function* (): Generator<Uint8Array> {
        for (;;) {
          yield data;
          Deferred.doneUnsafe(asked, Effect.void);
        }
      };
      yield* Effect.exit(storage.saveSnapshot(at, failing()));
      expect(snapshots(options.directory)).toEqual([]);
      const saving = yield* Effect.forkChild(storage.saveSnapshot(at, endless()));
      yield* Deferred.await(asked);
      expect(snapshots(options.directory)).toHaveLength(1);
      yield* Fiber.interrupt(saving);
      expect(snapshots(options.directory)).toEqual([]);
      // The storage itself still works.
      yield* storage.saveSnapshot(at, [data]);
      expect(snapshots(options.directory)).toHaveLength(1);
    }),
  );
});

it("a snapshot's file has the same header, whatever its length", async () => {
  const lengths = await Promise.all(
    [0, 9, 10, 100_000].map(async (length) => {
      const options = newOptions();
      const at: Snapshot = { lastIndex: 2, lastTerm: 1, configuration: conformanceConfiguration };
      await using(options, (storage) => storage.saveSnapshot(at, [new Uint8Array(length)]));
      const found = (await inspectStorage(options.directory)).snapshots;
      expect(found.map(({ fault }) => fault)).toEqual([null]);
      return (found[0]?.bytes ?? 0) - length;
    }),
  );
  expect(new Set(lengths).size).toBe(1);
});

it("a snapshot of many pieces comes back, and one that is cut or changed anywhere does not", async () => {
  const options = newOptions();
  const at: Snapshot = { lastIndex: 2, lastTerm: 1, configuration: conformanceConfiguration };
  const large = Uint8Array.from({ length: 3_500_001 }, (_, i) => (i * 31) % 251);
  const pieces = [0, 1, 999_999, 1_048_576, 3_500_000].map((from, i, all) =>
    large.subarray(from, all[i + 1]),
  );
  await using(options, (storage) => storage.saveSnapshot(at, pieces));
  const read = (): Promise<Uint8Array> =>
    using(options, (storage) => storage.readSnapshot(at)).then((it) => new Uint8Array(it));
  expect(Buffer.from(await read()).equals(large)).toBe(true);
  const path = join(options.directory, "snapshots", snapshots(options.directory)[0] ?? "");
  const file = readFileSync(path);
  for (const position of [0, 300, 1_048_576, 2_000_000, file.length - 1]) {
    writeFileSync(path, flipped(file, position, 3));
    await expect(read(), `byte ${position}`).rejects.toThrow(/does not match; take a new snapshot/);
  }
  writeFileSync(path, file.subarray(0, -1));
  await expect(read()).rejects.toThrow(/holds 3500000 bytes, not 3500001; take a new snapshot/);
  writeFileSync(path, "");
  await expect(read()).rejects.toThrow(/the header's checksum does not match/);
});

it("a file whose header has no spaces is read", async () => {
  const options = newOptions();
  const at: Snapshot = { lastIndex: 2, lastTerm: 1, configuration: conformanceConfiguration };
  await saved(options, at);
  const path = join(options.directory, "snapshots", snapshots(options.directory)[0] ?? "");
  const header = JSON.stringify({
    ...{ format: 1, cluster: "c", server: "n1", snapshot: at },
    ...{ bytes: data.length, checksum: checksumOf(data) },
  });
  writeFileSync(path, `quorate-snapshot ${checksumOf(header)} ${header}\nstate`);
  expect(await using(options, (storage) => storage.readSnapshot(at))).toEqual(data);
});

it("the durable state can be asked for at any time", async () => {
  const open = DiskStore.open(newOptions());
  onTestFinished(() => open.close());
  expect(open.load()).toEqual(open.load());
  await open.write(append(1));
  expect(open.load().entries).toEqual(append(1).entries);
});

/** From now on, `sync` is asked to sync files without holding up the thread. */
function replaceSync(sync: typeof fs.fdatasync): void {
  const { fdatasync } = fs;
  const put = (it: typeof fs.fdatasync): void => {
    fs.fdatasync = it;
    syncBuiltinESMExports();
  };
  put(sync);
  onTestFinished(() => put(fdatasync));
}

it("a write completes only after its fsync", async () => {
  const open = DiskStore.open(newOptions());
  onTestFinished(() => open.close());
  // The first write of a segment syncs the mark too.
  await open.write(append(1));
  const asked = Promise.withResolvers<() => void>();
  replaceSync(((_file, done) => asked.resolve(() => done(null))) as typeof fs.fdatasync);
  const before = open.peerRegistry.own().writes;
  let isComplete = false;
  const writing = open.write(append(2)).then(() => {
    isComplete = true;
  });
  // A write that asks for no fsync must fail this test, and not make it wait.
  await Promise.race([asked.promise, writing]);
  await new Promise(setImmediate);
  expect(isComplete).toBe(false);
  expect(open.peerRegistry.own().writes).toBe(before);
  const goOn = await asked.promise;
  goOn();
  await writing;
  expect(open.peerRegistry.own().writes).toBe(before + 1);
});

it("after a failed fsync nothing is written", async () => {
  const open = DiskStore.open(newOptions());
  onTestFinished(() => open.close());
  const fault = Object.assign(new Error("EIO: i/o error, fdatasync"), { code: "EIO" });
  replaceSync(((_file, done) => done(fault)) as typeof fs.fdatasync);
  await expect(open.write(append(1))).rejects.toThrow(/0001\.segment: EIO.*; look at the disk/);
  replaceSync(((_file, done) => done(null)) as typeof fs.fdatasync);
  await expect(open.write(append(1))).rejects.toThrow(/EIO/);
});
