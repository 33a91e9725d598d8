/**
 * The life of a directory, with each of its system calls failing in turn, and a power cut after
 * each: writes, new segments, compactions, restarts, a rollback and an upgrade. A start must find
 * every acknowledged write, and may find the one that was under way.
 */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { expect, it } from "vitest";
import { type Durable, durableAfter, initialDurable } from "../../../kernel/index.ts";
import { randomIntegers } from "../../../lib/tables/random-numbers.ts";
import { StorageError } from "../../../shell/base/errors.ts";
import { snapshotPath } from "../../../shell/storage/snapshot-file.ts";
import { DiskStore } from "../../../shell/storage/store.ts";
import { newFolder } from "../../tools/folders.ts";
import { FAST, inMemory, longWrites, newOptions } from "./directories.ts";
import { FaultyDisk } from "./faulty-disk.ts";
import { startOn } from "./images.ts";
import { giveFormat } from "./old-formats.ts";
import { skipFlock } from "./skip-flock.ts";

skipFlock();

type Step = "write" | "restart" | 1 | 2;
const writes = (count: number): Step[] => Array(count).fill("write");
const LIFE: readonly Step[] = [...writes(18), "restart", ...writes(8), 1, ...writes(9), 2, "write"];

class Life {
  readonly options = { ...newOptions(), directory: newFolder(FAST) };
  readonly #elsewhere = inMemory();
  readonly disk = new FaultyDisk(this.options.directory);
  /** What a start may find. */
  allowed: Durable[] = [initialDurable(this.options.founding)];
  readonly errors: Error[] = [];
  readonly #draw;
  readonly #below;
  #store: DiskStore | null = null;

  constructor(seed: number) {
    this.#draw = longWrites(seed);
    this.#below = randomIntegers(seed);
  }

  /** Cuts the power of a copy, which keeps so many of ten sectors that were not synced. */
  cutPower(tenths: number): void {
    const image = this.disk.afterPowerCut(() => this.#below(10) < tenths);
    const found = this.disk.aside(() => startOn(image, this.#elsewhere));
    const when = `a power cut after call ${this.disk.calls.length}, ${this.disk.calls.at(-1)}`;
    expect(this.allowed, `${when}: ${typeof found === "string" && found}`).toContainEqual(found);
  }

  #stop(): void {
    this.#store?.close();
    this.#store = null;
  }

  #started(): DiskStore {
    if (this.#store !== null) return this.#store;
    this.#store = DiskStore.open(this.options);
    const found = this.#store.load();
    // From now on the server may vouch for what it has found.
    expect(this.allowed).toContainEqual(found);
    this.allowed = [found];
    return this.#store;
  }

  async #take(step: Step): Promise<void> {
    const store = this.#started();
    if (step !== "write") {
      this.#stop();
      if (step !== "restart") giveFormat(this.options.directory, step);
      return;
    }
    const before = this.allowed[0] as Durable;
    const write = this.#draw(before);
    const path = write.snapshot && snapshotPath(this.options.directory, write.snapshot);
    this.disk.aside(() => {
      if (path !== null) mkdirSync(dirname(path), { recursive: true });
      if (path !== null) writeFileSync(path, "");
    });
    this.allowed.push(durableAfter(before, write));
    await store.write(write);
    this.allowed.shift();
  }

  /** After a failure the server stops, and starts again with what is in the page cache. */
  async live(isEnough = (): boolean => false): Promise<void> {
    for (const step of LIFE) {
      await this.#take(step).catch((error) => {
        if (!(error instanceof StorageError)) throw error;
        this.errors.push(error);
        this.#stop();
      });
      if (isEnough()) break;
    }
    this.#started();
    this.#stop();
    // What was under way in the background ends.
    for (let turn = 0; turn < 3; turn++) await new Promise(setImmediate);
  }
}

it("a power cut after any call loses nothing", async () => {
  const life = new Life(2);
  using disk = life.disk;
  const failures: unknown[] = [];
  disk.afterCall = () => {
    try {
      for (const tenths of [0, 5, 9]) life.cutPower(tenths);
    } catch (error) {
      failures.push(error);
    }
  };
  await life.live();
  if (failures.length > 0) throw failures[0];
  expect(life.errors).toEqual([]);
  const count = (call: RegExp) => disk.calls.filter((it) => call.test(it)).length;
  expect(count(/^open segments\/0+4/)).toBeGreaterThan(0);
  expect(count(/^unlink segments/)).toBeGreaterThan(4);
  expect(count(/^sql DROP TABLE/)).toBe(2);
});

it("the failure of any call loses nothing, also if a power cut follows the next start", async () => {
  let [reported, isOver] = [0, false];
  for (let failing = 1; !isOver; failing++) {
    const life = new Life(1);
    using disk = life.disk;
    disk.fault = (_, count) => (count !== failing ? null : failing % 2 ? "EIO" : "ENOSPC");
    // The step that fails, the start after it, and one more.
    let cuts = 0;
    await life.live(() => {
      if (disk.calls.length < failing) return false;
      life.cutPower(0);
      return ++cuts === 3;
    });
    const what = `call ${failing}, ${disk.calls[failing - 1]}`;
    expect(disk.openFiles, what).toEqual([]);
    expect(life.errors.length, `${what}: ${life.errors}`).toBeLessThan(2);
    for (const { message } of life.errors) {
      expect(message, what).toMatch(/(?:EIO|ENOSPC): .*; (?:look at the disk|free some space)/);
    }
    reported += life.errors.length;
    isOver = disk.calls.length < failing;
  }
  expect(reported).toBeGreaterThan(200);
});

it("a power cut does not hide the loss of the last segment", async () => {
  const [elsewhere, life] = [inMemory(), new Life(2)];
  using disk = life.disk;
  const lost = new Set<string>();
  await life.live(() => {
    const image = disk.afterPowerCut(() => false);
    const names = Object.keys(image).filter(
      (it) => /^segments/.test(it) && image[it]!.some(Boolean),
    );
    const last = names.sort().at(-1)!;
    const { [last]: _, ...rest } = image;
    expect(
      disk.aside(() => startOn(rest, elsewhere)),
      last,
    ).toContain("do not start this server");
    return lost.add(last).size === 3;
  });
  expect(lost.size).toBe(3);
});

it("a conversion that finds the disk full leaves the directory as it was", async () => {
  const life = new Life(3);
  using disk = life.disk;
  await life.live();
  const { directory } = life.options;
  giveFormat(directory, 2);
  disk.fault = (call) => (call.startsWith("write segments") ? "ENOSPC" : null);
  expect(() => DiskStore.open(life.options)).toThrow(/segments: ENOSPC.*free some space/);
  expect(Object.keys(disk.afterPowerCut(() => true)).join()).not.toContain("segments/");
  life.cutPower(10);
});

it.each([
  ["open", LIFE.length],
  // A start makes a segment without zeros, whose first write is a record.
  ["write", LIFE.indexOf("restart")],
])("a log goes on if each %s of the next segment fails", async (kind, steps) => {
  const life = new Life(1);
  using disk = life.disk;
  const fails = (call: string) => call.startsWith(`${kind} segments/000000000002`);
  disk.fault = (call) => (fails(call) ? "ENOSPC" : null);
  let taken = 0;
  await life.live(() => ++taken === steps);
  expect(disk.calls.filter(fails).length).toBeGreaterThan(2);
  expect(life.errors).toEqual([]);
});
