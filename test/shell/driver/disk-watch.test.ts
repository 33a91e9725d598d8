/** A slow write is put down to its true cause. */
import { expect, it } from "vitest";
import { AwakeClock } from "../../../shell/driver/awake-clock.ts";
import { DiskWatch } from "../../../shell/driver/disk-watch.ts";
import { defaultTiming } from "../../../shell/interfaces/timers.ts";

const ticks = (count: number, ms = 80): number[] => Array.from({ length: count }, () => ms);

it.each([
  ["a fast write", ticks(2), undefined, false],
  ["a slow disk", ticks(6), "disk", false],
  ["a disk that hangs", ticks(30), "disk", true],
  ["a slow disk, and a short block", [...ticks(20), 300], "disk", false],
  ["one block", [1_200], "event-loop", false],
  ["a block as long as a disk that hangs", [10_000, 1], "event-loop", false],
  ["several blocks", ticks(5, 1_000), "event-loop", false],
])("tells the cause of %s", (_, gaps, cause, hangs) => {
  const watch = new DiskWatch(defaultTiming.electionTimeout);
  const clock = new AwakeClock(defaultTiming, 0);
  let now = 0;
  watch.writeBegins(now, clock.now);
  for (const gap of gaps) {
    now += gap;
    clock.advance(now);
  }
  expect(watch.hanging(clock.now) !== null).toBe(hangs);
  expect(watch.writeEnds(now, clock.now)?.cause).toBe(cause);
});

it("a read hangs as a write does, but a large one gets the time that a slow disk needs", () => {
  const watch = new DiskWatch(400);
  const [small, large] = [{ lastIndex: 1 }, { lastIndex: 2 }] as never[];
  watch.readBegins(small!, 100, 0);
  expect(watch.hanging(1900)).toBeNull();
  expect(watch.hanging(2100)).toContain("has not finished a read for 2100 ms");
  watch.readBegins(large!, 100e6, 3000);
  watch.readEnds(small!);
  expect(watch.hanging(24_000)).toBeNull();
  expect(watch.hanging(26_000)).not.toBeNull();
  watch.readEnds(large!);
  expect(watch.hanging(26_000)).toBeNull();
});
