/** The spill store of `quorate check --spill`. */
import { readdirSync } from "node:fs";
import { dirname } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import {
  type Block,
  type SpilledBlock,
  SpillStore,
} from "../../../model-checker/search/spill-store.ts";
import { Trail } from "../../../model-checker/search/trail.ts";
import { file, quorate } from "../../cli/run.ts";

const folder = (): string => dirname(file("any"));

function storeOnDisk(): SpillStore {
  const store = new SpillStore(folder());
  onTestFinished(() => store.close());
  return store;
}

test("a spill store gives every block back from the disk, in any order", async () => {
  const store = storeOnDisk();
  await fc.assert(
    fc.property(fc.array(fc.oneof(fc.int32Array(), fc.nat()), { size: "medium" }), (acts) => {
      const kept: (readonly [SpilledBlock, Block])[] = [];
      for (const act of acts) {
        if (typeof act !== "number") kept.push([store.put(act.slice()), act]);
        const taken = typeof act === "number" ? kept.splice(act % kept.length, 1) : [];
        for (const [spilled, block] of taken) {
          expect(spilled).not.toBeInstanceOf(Int32Array);
          expect(store.take(spilled)).toEqual(block);
        }
      }
    }),
  );
});

test("a spill store reuses freed space, and leaves no file in its folder", () => {
  const before = readdirSync(folder());
  const store = storeOnDisk();
  store.take(store.put(new Int32Array(100)));
  expect(store.put(new Int32Array(128))).toEqual({ start: 0, length: 128 });
  expect(readdirSync(folder())).toEqual(before);
});

test("a full disk loses no block", () => {
  const store = storeOnDisk();
  const write = vi.spyOn(process.getBuiltinModule("node:fs"), "writeSync");
  write.mockReturnValueOnce(4).mockImplementationOnce(() => {
    throw new Error("ENOSPC");
  });
  const blocks = [Int32Array.of(1, 2), Int32Array.of(3, 4), Int32Array.of(5, 6)];
  const kept = blocks.map((block) => store.put(block));
  write.mockRestore();
  expect([...store.readAll(kept)]).toEqual(blocks);
});

test("a long trail comes back from the disk, with numbers that do not fit a byte", () => {
  const trail = new Trail(storeOnDisk());
  const path = Array.from({ length: 70_000 }, (_, i) => (i % 40_000 === 9 ? 2 * i + 238 : i % 256));
  for (const [parent, ordinal] of path.entries()) trail.add(parent, ordinal);
  expect(trail.pathTo(path.length).join()).toBe(path.join());
});

test("a folder that does not exist is refused before the search begins", async () => {
  const { code, stderr } = await quorate(["check", "--spill", file("missing")]);
  expect(stderr).toContain(`cannot spill to the folder ${file("missing")}: ENOENT`);
  expect(code).toBe(2);
});
