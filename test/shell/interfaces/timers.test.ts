/**
 * Timers honour a follower's lease promise, and a lease ends by the monotonic or the wall clock.
 */
import { expect, it } from "vitest";
import { defaultTiming, Timers, timingOf } from "../../../shell/interfaces/timers.ts";

it("a timer does not run out before a promise ends, however often it is started again", () => {
  const timers = new Timers(defaultTiming, () => 0.5);
  timers.reset("minimum-election", 0, 5000);
  timers.reset("election", 0, 5000);
  for (const timer of ["minimum-election", "election"] as const) timers.reset(timer, 100);
  expect([4999, 5000, 5199, 5200].map((now) => timers.takeDue(now)?.kind)).toEqual([
    undefined,
    "minimum-election-timeout",
    undefined,
    "election-timeout",
  ]);
  timers.reset("minimum-election", 6000);
  expect(timers.takeDue(6400)?.kind).toBe("minimum-election-timeout");
});

it.each([
  ["neither clock has passed it", 299, 299, false],
  ["the monotonic clock has passed it", 300, 0, true],
  ["only the wall clock went on, in a suspend", 10, 4000, true],
  ["the wall clock was set back", 10, -1, true],
])("the end of a lease, if %s", (_, monotonic, passed, isOver) => {
  let wall = 1e12;
  const timers = new Timers(defaultTiming, Math.random, () => wall);
  timers.reset("lease", 0);
  wall += passed;
  expect([timers.takeLease(monotonic), timers.takeLease(monotonic)]).toEqual([isOver, false]);
});

it("a time that is undefined gets its default", () => {
  const given: object = { electionTimeout: undefined, leaseDuration: undefined };
  expect(timingOf(given)).toEqual(defaultTiming);
});
