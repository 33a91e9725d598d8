/** Timers honour a follower's lease promise, and a lease ends by either clock. */
import { expect, it } from "vitest";
import {
  type Clock,
  hostSettings,
  nextTick,
  startHost,
  stepHost,
  defaultTiming as timing,
} from "../../host/index.ts";
import { earliestDeadline, isDue, noTimers, resetTimer, stopTimer } from "../../host/timers.ts";
import { initialDurable, kernelConfig } from "../../kernel/index.ts";

const at = (now: number, wall = 0): Clock => ({ now, wall: 1e12 + wall, jitterMs: 200 });

it("a timer does not run out before a promise ends, however often it is started again", () => {
  const both = ["minimum-election", "election"] as const;
  let timers = noTimers;
  for (const timer of both) timers = resetTimer(timing, timers, timer, at(0), 5000);
  for (const timer of both) timers = resetTimer(timing, timers, timer, at(100));
  const due = (now: number) => both.filter((timer) => isDue(timing, timers, timer, at(now)));
  // The clock showed 0 for a whole millisecond, so the promise gets one more.
  expect([5000, 5001, 5200, 5201].map(due)).toEqual([[], [both[0]], [both[0]], both]);
  expect([0, 4990].map((now) => earliestDeadline(timing, timers, now))).toEqual([80, 5001]);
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

const config = kernelConfig("n1", { leaseReads: true });
const blank = initialDurable({ voters: ["n1", "n2"], outgoingVoters: [], learners: [] });

it("a timing with fractions gets no longer lease and no shorter promise", () => {
  const given = { electionTimeout: 150.5, heartbeatInterval: 0.5, leaseDuration: 112.5 };
  expect(hostSettings(config, "run", given)).toMatchObject({
    config: { minimumElectionTimeout: 151 },
    timing: { electionTimeout: 151, heartbeatInterval: 1, leaseDuration: 112 },
  });
});

it("a clock may have fractions and getters, and a promise lasts its whole time by it", () => {
  let now = 0.9;
  const clock = {
    get now() {
      return now;
    },
    wall: 0.5,
    jitterMs: 0.5,
  };
  const settings = hostSettings(config, "run");
  const host = startHost(settings, { ...blank, leasePromise: 400 }, clock);
  const eventsAt = (time: number) => {
    now = time;
    return stepHost(settings, host, { kind: "tick" }, clock).steps.map(({ event }) => event.kind);
  };
  expect(eventsAt(400.8)).toEqual([]);
  expect(nextTick(settings, host, 400.8)).toBe(401);
  expect(eventsAt(401)).toEqual(["minimum-election-timeout", "election-timeout"]);
});

it("the caller's election timeout is dropped until a promise ends, also after TimeoutNow", () => {
  const settings = hostSettings(config, "run");
  const started = startHost(settings, { ...blank, leasePromise: 400 }, at(0));
  const host = { ...started, kernel: { ...started.kernel, leaderContact: false } };
  const input = { kind: "event", event: { kind: "election-timeout" } } as const;
  const stepsAt = (now: number) => stepHost(settings, host, input, at(now)).steps.length;
  expect([400, 401].map(stepsAt)).toEqual([0, 1]);
});
