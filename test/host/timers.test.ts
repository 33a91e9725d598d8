/** Timers honour a follower's lease promise, and a lease ends by either clock. */
import { expect, it } from "vitest";
import { type Clock, defaultTiming as timing } from "../../host/index.ts";
import { earliestDeadline, isDue, noTimers, resetTimer, stopTimer } from "../../host/timers.ts";

const at = (now: number, wall = 0): Clock => ({ now, wall: 1e12 + wall, jitterMs: 200 });

it("a timer does not run out before a promise ends, however often it is started again", () => {
  const both = ["minimum-election", "election"] as const;
  let timers = noTimers;
  for (const timer of both) timers = resetTimer(timing, timers, timer, at(0), 5000);
  for (const timer of both) timers = resetTimer(timing, timers, timer, at(100));
  const due = (now: number) => both.filter((timer) => isDue(timing, timers, timer, at(now)));
  expect([4999, 5000, 5199, 5200].map(due)).toEqual([[], [both[0]], [both[0]], both]);
  expect([0, 4990].map((now) => earliestDeadline(timing, timers, now))).toEqual([80, 5000]);
  timers = resetTimer(timing, timers, "minimum-election", at(6000));
  expect([6399, 6400].map(due)).toEqual([["election"], both]);
});

it.each([
  ["neither clock has passed it", 299, 299, false],
  ["the monotonic clock has passed it", 300, 0, true],
  ["only the wall clock went on, in a suspend", 10, 4000, true],
  ["the wall clock was set back", 10, -1, true],
])("the end of a lease, if %s", (_, now, wall, isOver) => {
  const timers = resetTimer(timing, noTimers, "lease", at(0));
  expect(isDue(timing, timers, "lease", at(now, wall))).toBe(isOver);
  expect(isDue(timing, stopTimer(timers, "lease"), "lease", at(now, wall))).toBe(false);
});
