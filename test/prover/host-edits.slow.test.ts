/** A core that breaks a lease or stalls gets no proof. The nightly tier has costlier ones. */
import { afterAll, it } from "vitest";
import { close } from "./chain.ts";
import { type Edit, expectNoProof } from "./host-edits.ts";

afterAll(close);

it.each<Edit>([
  [
    "a hint brings the election timer forward",
    "takes hint",
    "electionTimerRuns",
    "kernel-steps",
    "  const turns = turnsAfterHint(",
    `if (!hint.isUp && settings.config.leaseReads) {
      const election = { ...host.timers.election, deadline: clock.now };
      return resultOf({ ...host, timers: { ...host.timers, election } });
    }
    const turns = turnsAfterHint(`,
  ],
  [
    "a promise has no allowance for rounding",
    "starts",
    "minimumTimerRuns",
    "timers",
    "atLeast + 1",
    "atLeast",
  ],
  [
    "the clock is rounded up",
    "starts",
    "leaseTimerRuns",
    "timers",
    "Math.floor(now)",
    "Math.ceil(now)",
  ],
  [
    "the clock is not rounded",
    "takes read",
    "outside the subset",
    "step",
    "wholeClock(clock)",
    "clock",
  ],
  [
    "a later reset shortens a promise",
    "takes read",
    "minimumTimerRuns",
    "timers",
    "countdownOf(timers, timer).promised ?? now, ",
    "now, ",
  ],
  [
    "a lease ignores the wall clock",
    "takes read",
    "leaseEndsFirst",
    "timers",
    " || passed >= timing.leaseDuration",
    "",
  ],
  [
    "a lease ends only at a tick",
    "takes read",
    "leaseEndsFirst",
    "step",
    "= isDue(",
    '= input.kind === "tick" && isDue(',
  ],
  [
    "a lease is as long as the election timeout",
    "starts",
    "leaseTimerRuns",
    "timers",
    "return timing.leaseDuration",
    "return timing.electionTimeout",
  ],
  [
    "a leader asks for a shorter promise",
    "makes its settings",
    "asksForItsTimeout",
    "settings",
    "Math.ceil(electionTimeout) }",
    "electionTimeout - 1 }",
  ],
  [
    "the caller's timeout ends a promise",
    "takes event",
    "timersKeepPromises",
    "step",
    "isHeldBack(host.timers, input.event, clock.now)",
    "false",
  ],
  ["elections have no jitter", "starts", "electionTimerRuns", "timers", "? clock.jitterMs", "? 0"],
  [
    "a promise holds elections back ten times as long",
    "starts",
    "minimumTimerRuns",
    "timers",
    "atLeast + 1",
    "atLeast * 10",
  ],
  [
    "a timer that runs is not started again",
    "takes read",
    "heartbeatTimerRuns",
    "timers",
    'effect.kind !== "reset-timer"',
    'effect.kind !== "reset-timer" || isDue(timing, next, effect.timer, clock)',
  ],
  [
    "nextTick forgets the election timer",
    "is asked what is due",
    "asksForEachTick",
    "timers",
    "timers.election.deadline ?? latest,",
    "",
  ],
  [
    "the election timer fires at each tick",
    "takes tick",
    "timeoutsAreDue",
    "timers",
    'timer !== "lease") return false',
    'timer !== "lease") return timer === "election"',
  ],
])("no proof if %s", (...edit) => expectNoProof(edit));
