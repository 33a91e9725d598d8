/** A slow write is put down to its true cause. */
import { expect, it } from "vitest";
import { defaultTiming } from "../../../shell/base/timers.ts";
import { AwakeClock } from "../../../shell/driver/awake-clock.ts";
import { causeOfSlowWrite, whyHanging } from "../../../shell/driver/disk-watch.ts";

const ticks = (count: number, ms = 80): number[] => Array.from({ length: count }, () => ms);

it.each([
  ["a slow disk", ticks(6), "disk", false],
  ["a disk that hangs", ticks(30), "disk", true],
  ["a slow disk, and a short block", [...ticks(20), 300], "disk", false],
  ["one block", [1_200], "event-loop", false],
  ["a block as long as a disk that hangs", [10_000, 1], "event-loop", false],
  ["several blocks", ticks(5, 1_000), "event-loop", false],
])("tells the cause of %s", (_, gaps, cause, hangs) => {
  const { electionTimeout } = defaultTiming;
  const clock = new AwakeClock(defaultTiming, 0);
  let now = 0;
  const began = { now, awake: clock.now };
  for (const gap of gaps) {
    now += gap;
    clock.advance(now);
  }
  const slow = causeOfSlowWrite(began, { now, awake: clock.now }, electionTimeout);
  expect(whyHanging(began, clock.now, electionTimeout) !== null).toBe(hangs);
  expect(slow.cause).toBe(cause);
});
