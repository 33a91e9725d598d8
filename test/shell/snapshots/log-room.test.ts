/** A log is shortened when the heap has no room for it, and only then. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { ENTRY_BYTES, heapBytesOf } from "../../../shell/snapshots/log-sums.ts";
import { nextSnapshotAction } from "../../../shell/snapshots/snapshot-policy.ts";
import { SEED } from "../../tools/seed.ts";
import { type Setting, World } from "./snapshot-world.ts";

const settings = fc.record({
  policy: fc.constant({ every: 50_000, trailing: 5_000, expansion: 4, maxLogChars: 1_000 }),
  room: fc.constant(Infinity),
  commandChars: fc.constantFrom(20, 200, 5_000),
  imageEntries: fc.integer({ min: 30, max: 60 }),
  canSkipImage: fc.constant(false),
  saveTicks: fc.integer({ min: 1, max: 4 }),
  link: fc.constantFrom(0, 0.1, 0.9, 1, 1.25, 2, 100),
  returnsAt: fc.nat(300),
});

function withRoomFor(entries: number, setting: Setting): Setting {
  return { ...setting, room: entries * (setting.commandChars + ENTRY_BYTES) };
}

/** The length of the log after each tick, and the follower's lag at the end. */
function history(setting: Setting) {
  const world = new World(setting, nextSnapshotAction);
  const lengths = Array.from({ length: 900 }, () => {
    world.tick();
    return world.logEntries;
  });
  return { lengths, lag: world.lag };
}

it("a log stays within its room, and a follower at twice the speed still catches up", async () => {
  let shortened = 0;
  const property = fc.property(settings, (setting) => {
    const entries = 2 * setting.imageEntries;
    const { lengths, lag } = history(withRoomFor(entries, setting));
    const longest = Math.max(...lengths);
    expect(longest).toBeLessThanOrEqual(entries + setting.saveTicks + 1);
    if (setting.link >= 2) expect(lag).toBe(0);
    if (longest >= entries) shortened++;
  });
  await fc.assert(property, { seed: SEED, numRuns: 60 });
  expect(shortened).toBeGreaterThan(5);
});

it("a log that has room is kept as in a heap without a limit", async () => {
  const property = fc.property(settings, (setting) => {
    const unlimited = history(setting);
    const imageChars = setting.imageEntries * (setting.commandChars + 32);
    const usual = Math.max(imageChars, setting.policy.maxLogChars) / setting.commandChars;
    const entries = Math.max(...unlimited.lengths, 2 * Math.ceil(usual)) + 1;
    expect(history(withRoomFor(entries, setting))).toEqual(unlimited);
  });
  await fc.assert(property, { seed: SEED, numRuns: 30 });
});

it("one character beyond Latin-1 doubles the heap of a command", () => {
  const bytesOf = (command: string) =>
    heapBytesOf({ index: 1, term: 1, payload: { kind: "command", command } }) - ENTRY_BYTES;
  expect(["abcé", "abc€"].map(bytesOf)).toEqual([4, 8]);
});
