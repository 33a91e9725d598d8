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
