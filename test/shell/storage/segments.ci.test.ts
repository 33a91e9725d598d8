/** A start drops a torn last write, and refuses damage to anything that was acknowledged. */
import fs, { writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import type { Durable, PersistEffect } from "../../../kernel/index.ts";
import { diskUsage, inspectStorage, readStored } from "../../../shell/index.ts";
import { openToRead } from "../../../shell/storage/database.ts";
import { checkMark, loadLog } from "../../../shell/storage/load.ts";
import { listSegments } from "../../../shell/storage/segment-format.ts";
import { DiskStore, type StorageOptions } from "../../../shell/storage/store.ts";
import { suiteFolder } from "../../tools/folders.ts";
import { append, compact } from "./child.ts";
import { inMemory } from "./directories.ts";
import { flipped, type Image, imageOf, putImage, startOn, zeroed } from "./images.ts";
import { skipFlock } from "./skip-flock.ts";

skipFlock();

const nameOf = (number: number) => `segments/${`${number}`.padStart(12, "0")}.segment`;
const FIRST = nameOf(1);
const WAY_OUT = "; do not start this server from it";

function short(index: number, command = `set ${index}`): PersistEffect {
  const entries = [{ index, term: 1, payload: { kind: "command", command } } as const];
  return { ...append(index), entries };
}

/** Makes `writes`, and returns the files after that. */
async function imageAfter(options: StorageOptions, writes: readonly PersistEffect[]) {
  const store = DiskStore.open(options);
  for (const write of writes) {
    if (write.snapshot) await store.saveSnapshot(write.snapshot, [], new AbortController().signal);
    await store.write(write);
  }
  const durable = store.load();
  store.close();
  return { image: imageOf(options.directory), durable };
}

/** Appends entries after `index` until there are records in `segments` segments. */
async function grown(options: StorageOptions, index: number, segments: number) {
  const store = DiskStore.open(options);
  const hasRecord = () => imageOf(options.directory)[nameOf(segments)]?.some(Boolean);
  for (let at = index + 1; !hasRecord(); at++) await store.write(append(at));
  const durable = store.load();
  store.close();
  return { image: imageOf(options.directory), durable };
}

describe("the last write", () => {
  async function lastWrite() {
    const options = inMemory();
    const before = await imageAfter(options, [short(1), short(2)]);
    const after = await imageAfter(options, [short(3)]);
    const [from, bytes] = [before.image[FIRST]!.length, after.image[FIRST]!];
    const tears = function* (): Generator<Buffer> {
      for (let cut = from; cut < bytes.length; cut++) {
        yield bytes.subarray(0, cut);
        yield Buffer.concat([bytes.subarray(0, cut)], 4096);
        yield zeroed(bytes, from, cut + 1 - from);
      }
    };
    // A byte of the record may be zero by itself.
    const torn = [...tears()].filter((it) => !it.subarray(0, bytes.length).equals(bytes));
    return { options, before, after, from, torn };
  }

  /** Reads the log with each of `files` as its first segment, without the cost of a start. */
  function* readWith({ directory }: StorageOptions, image: Image, files: Iterable<Buffer>) {
    putImage(image, directory);
    using database = openToRead(directory);
    for (const file of files) {
      writeFileSync(join(directory, FIRST), file);
      const log = loadLog(database, directory);
      yield () => [log.entries(), checkMark(log, directory)][0];
    }
  }

  it("is dropped if it is torn at any byte, and the log goes on", async () => {
    const { options, before, torn } = await lastWrite();
    for (const read of readWith(options, before.image, torn)) {
      expect(read()).toEqual(before.durable.entries);
    }
    putImage({ ...before.image, [FIRST]: torn.at(-2)! }, options.directory);
    const { durable } = await imageAfter(options, [short(3, "x")]);
    expect(durable.entries).toEqual([...before.durable.entries, ...short(3, "x").entries]);
  });

  it("is refused with the same bytes once it was acknowledged", async () => {
    const { options, after, from, torn } = await lastWrite();
    const message = /it holds 3 writes, but 4 were made durable; do not start/;
    for (const read of readWith(options, after.image, torn)) expect(read).toThrow(message);
    expect(startOn({ ...after.image, [FIRST]: torn[0]! }, options)).toContain(
      `${FIRST}, byte ${from}: it holds 3 writes`,
    );
  });

  it("counts as acknowledged once a start has found it", async () => {
    const { options, before, after, torn } = await lastWrite();
    expect(startOn({ ...after.image, mark: before.image["mark"]! }, options)).toEqual(
      after.durable,
    );
    const started = imageOf(options.directory);
    expect(startOn({ ...started, [FIRST]: torn[0]! }, options)).toContain(WAY_OUT);
  });

  it("and every earlier one is refused if any bit flips", async () => {
    const { options, after, from } = await lastWrite();
    const bytes = after.image[FIRST]!;
    const flips = (to: number) => Array.from({ length: to }, (_, i) => flipped(bytes, i, i % 8));
    for (const read of readWith(options, after.image, flips(bytes.length))) {
      expect(read).toThrow(new RegExp(`${FIRST}, byte \\d+: .*${WAY_OUT}`));
    }
    // A later record shows it even if a power cut has taken the mark back.
    const { image } = await imageAfter(inMemory(), []);
    for (const read of readWith(options, { ...after.image, mark: image["mark"]! }, flips(from))) {
      expect(read).toThrow(/byte \d+: the record is damaged/);
    }
  });
});

describe("a log of four segments", () => {
  const folder = suiteFolder();
  const at = (name: string) => ({ ...inMemory(), directory: join(folder, name) });
  let whole: { image: Image; durable: Durable };
  let early: Image;
  let diverged: Image;
  beforeAll(async () => {
    const founding = { voters: ["n1"], outgoingVoters: [], learners: [] };
    const options = { directory: join(folder, "n1"), cluster: "c", server: "n1", founding };
    early = (await imageAfter(options, [short(1)])).image;
    await imageAfter(options, [short(2, "a")]);
    whole = await grown(options, 2, 4);
    putImage(early, options.directory);
    await imageAfter(options, [short(2, "b")]);
    diverged = (await grown(options, 2, 4)).image;
  });
  const without = (image: Image, ...numbers: number[]) =>
    Object.fromEntries(Object.entries(image).filter(([it]) => !numbers.map(nameOf).includes(it)));

  it.each([[1], [2], [3], [4], [1, 2], [3, 4], [1, 2, 3, 4]])(
    "is refused without %s",
    (...lost) => {
      const options = at("lost");
      const image = without(whole.image, ...lost);
      expect(startOn(image, options)).toMatch(new RegExp(`segments.*${WAY_OUT}`));
      expect(without(imageOf(options.directory))).toEqual(image);
      const wiped = Object.fromEntries(lost.map((it) => [nameOf(it), Buffer.alloc(4096)]));
      expect(startOn({ ...image, ...wiped }, options)).toContain(WAY_OUT);
    },
  );

  it.each([1, 2, 3])("is refused if segment %i lacks its end, whatever the mark says", (number) => {
    const bytes = whole.image[nameOf(number)]!;
    const cut = { [nameOf(number)]: bytes.subarray(0, bytes.findLastIndex(Boolean)) };
    const found = startOn({ ...whole.image, ...cut, mark: early["mark"]! }, at("cut"));
    expect(found).toMatch(new RegExp(`${nameOf(number)}, byte \\d+: write \\d+ is damaged`));
  });

  it.each([1, 2, 3, 4])("is refused with segment %i of a diverged copy", (number) => {
    const mixed = { ...whole.image, [nameOf(number)]: diverged[nameOf(number)]! };
    expect(startOn(mixed, at("mixed"))).toContain(WAY_OUT);
  });

  it("is refused with a segment of the same server in another directory", async () => {
    const other = await grown(inMemory(), 0, 4);
    const mixed = { ...whole.image, [nameOf(4)]: other.image[nameOf(4)]! };
    expect(startOn(mixed, at("foreign"))).toContain(WAY_OUT);
  });

  it("is inspected past its damage, and gives no backup if that is in its first entry", async () => {
    const { directory } = at("inspected");
    putImage({ ...whole.image, [FIRST]: flipped(whole.image[FIRST]!, 40, 1) }, directory);
    expect(await inspectStorage(directory)).toMatchObject({
      format: 3,
      lastIndex: whole.durable.entries.length,
      faults: [expect.stringContaining(`${FIRST}, byte 0: the record is damaged`)],
    });
    await expect(readStored(directory)).rejects.toThrow("the record is damaged");
  });

  it("gives a backup no entry after a lost record, and none that a later one has replaced", async () => {
    const options = at("salvaged");
    const writes = [short(1), short(2), short(3), short(3, "lost"), short(4)];
    const commandsAfter = async (more: readonly PersistEffect[]) => {
      const { image } = await imageAfter(inMemory(), [...writes, ...more]);
      const bytes = image[FIRST]!;
      putImage({ ...image, [FIRST]: flipped(bytes, bytes.indexOf("lost"), 0) }, options.directory);
      return (await readStored(options.directory)).durable.entries.map((it) => it.index);
    };
    expect(await commandsAfter([])).toEqual([1, 2, 3]);
    expect(await commandsAfter([short(2, "other")])).toEqual([1]);
  });

  it("is found before a gap that only unused segments follow", () => {
    const unused = { [nameOf(6)]: Buffer.alloc(4096), [nameOf(8)]: Buffer.from("torn") };
    expect(startOn({ ...whole.image, ...unused }, at("gap"))).toEqual(whole.durable);
  });

  it("leaves other files in its folder alone", () => {
    const options = at("strays");
    const strays = { "segments/notes": Buffer.from("a"), [`${nameOf(9)}.bak`]: Buffer.from("b") };
    expect(startOn({ ...whole.image, ...strays }, options)).toEqual(whole.durable);
    expect(imageOf(options.directory)).toMatchObject(strays);
  });

  it("keeps a segment until the snapshot covers its last entry", async () => {
    const options = at("kept");
    const inFirst = whole.image[FIRST]!.toString()
      .match(/"lastIndex":\d+/g)!
      .at(-1)!;
    const last = Number(inFirst.split(":")[1]);
    putImage(whole.image, options.directory);
    for (const lastIndex of [last - 1, last]) {
      const snapshot = { lastIndex, lastTerm: 1, configuration: options.founding };
      await imageAfter(options, [compact(whole.durable.entries.length, snapshot)]);
      expect(listSegments(options.directory)[0]).toBe(lastIndex < last ? 1 : 2);
    }
  });

  it("replays a write that replaced entries of segments that are deleted since", async () => {
    const options = at("replaced");
    putImage(whole.image, options.directory);
    const last = whole.durable.entries.length;
    const entries = Array.from({ length: last - 1 }, (_, i) => short(i + 2).entries[0]!);
    const snapshot = { lastIndex: last - 1, lastTerm: 1, configuration: options.founding };
    const writes = [{ ...append(last), replaceFrom: 2, entries }, compact(last, snapshot)];
    const { durable } = await imageAfter(options, writes);
    expect(listSegments(options.directory)).toEqual([4]);
    expect(durable.entries).toEqual(short(last).entries);
  });

  it("is compacted by whole segments, any of which a power cut may bring back", async () => {
    const options = at("compacted");
    putImage(whole.image, options.directory);
    const last = whole.durable.entries.length;
    const snapshot = { lastIndex: last - 1, lastTerm: 1, configuration: options.founding };
    const { image, durable } = await imageAfter(options, [compact(last, snapshot)]);
    expect(listSegments(options.directory)).toEqual([4]);
    for (const back of [[1], [2], [3], [1, 2], [1, 3], [2, 3], [1, 2, 3]]) {
      const undone = Object.fromEntries(back.map((it) => [nameOf(it), whole.image[nameOf(it)]!]));
      expect(startOn({ ...image, ...undone }, options), `${back}`).toEqual(durable);
      expect(listSegments(options.directory)).toEqual([4]);
    }
  });
});

it("the files stay proportional to the log since the snapshot", async () => {
  const options = inMemory();
  const store = DiskStore.open(options);
  const [kept, bytes] = [100, 2200];
  let most = 0;
  for (let index = 1; index <= 20 * kept; index++) {
    await store.write(append(index));
    most = Math.max(most, diskUsage(options.directory)?.log ?? 0);
    if (index % (kept / 2) !== 0 || index < kept) continue;
    const snapshot = { lastIndex: index - kept / 2, lastTerm: 1, configuration: options.founding };
    await store.saveSnapshot(snapshot, [], new AbortController().signal);
    await store.write(compact(index, snapshot));
  }
  store.close();
  expect(most).toBeGreaterThan(kept * bytes);
  expect(most).toBeLessThan(5 * kept * bytes);
});

it("and so they do if the server starts again after each entry", async () => {
  const options = inMemory();
  for (let index = 1; index <= 40; index++) {
    const snapshot = { lastIndex: index, lastTerm: 1, configuration: options.founding };
    await imageAfter(options, [append(index), compact(index, snapshot)]);
  }
  expect(diskUsage(options.directory)?.log).toBeLessThan(40_000);
});

/** Replaces a function of `node:fs` for the rest of the test. */
function replace(
  name: "openSync" | "readdirSync" | "statfsSync",
  by: (...given: Parameters<typeof fs.openSync>) => unknown,
): void {
  const spy = vi.spyOn(fs, name).mockImplementation(by as never);
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}

it("a write that begins a segment does not fail at listing a directory", async () => {
  const options = inMemory();
  const store = DiskStore.open(options);
  onTestFinished(() => store.close());
  replace("readdirSync", () => expect.unreachable("EMFILE"));
  const second = join(options.directory, nameOf(2));
  const hasRecord = () => fs.existsSync(second) && fs.readFileSync(second).some(Boolean);
  for (let at = 1; !hasRecord(); at++) await expect(store.write(append(at))).resolves.toBeFalsy();
});

it.each(["was deleted", "finds no free descriptor"])(
  "no write fails or is lost if a next segment that was ready %s",
  async (fault) => {
    const options = inMemory();
    const second = join(options.directory, nameOf(2));
    const { openSync } = fs;
    let faults = 0;
    replace("openSync", (path, flags, mode) => {
      if (path === second && flags === "r+" && faults < 2) {
        faults++;
        if (fault === "was deleted") fs.rmSync(second);
        else throw new Error("EMFILE");
      }
      return openSync(path, flags, mode);
    });
    const { image, durable } = await grown(options, 0, 2);
    expect(faults).toBe(2);
    expect(startOn(image, options)).toEqual(durable);
  },
);

it("no zeros take the last room of a disk", async () => {
  const options = inMemory();
  replace("statfsSync", () => ({ blocks: 1000, bavail: 100, bsize: 4096 }));
  const { image } = await grown(options, 0, 2);
  expect(image[nameOf(2)]?.length).toBeLessThan(4096);
});

it("a store that was closed while it made a segment does not harm the next one", async () => {
  const options = inMemory();
  for (let index = 1; index <= 60; index += 6) {
    const store = DiskStore.open(options);
    expect(store.load().entries).toHaveLength(index - 1);
    for (let at = index; at < index + 5; at++) await store.write(append(at));
    const last = store.write(append(index + 5));
    store.close();
    await expect(last).rejects.toThrow(/closed|EBADF/);
  }
});
