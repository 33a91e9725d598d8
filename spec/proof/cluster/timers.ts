/** The contract sums up the timers that a step starts. The statement looks at each effect. */
import {
  type Effect,
  type Event,
  type KernelConfig,
  recover,
  type State,
  step,
  type Timer,
} from "../../../kernel/index.ts";
import { isBound } from "../../contract/leases.ts";
import type { Started } from "../../contract/terms.ts";
import { holdsBack, startsLease } from "../../statement/clocks.ts";
import { at, some } from "../../statement/logic.ts";
import { canRecover } from "../../statement/primitives.ts";
import { any, byRecover, type Lemma, lemma, startedBefore } from "../tactics.ts";
import { mayStep } from "./predicates.ts";
import { knowContract } from "./steps.ts";

export const startedBy = (c: KernelConfig, s: State, e: Event): Started =>
  startedBefore(c, s, e, step(c, s, e).effects.length);

const isHeld = (effects: readonly Effect[], end: number, timer: Timer, ms: number): boolean =>
  some(0, end, (j) => holdsBack(at(effects, j), timer, ms));

/** An inner induction over the effects before `end`. */
export const stepStartsTimers: Lemma<"Model Config State Event Int Int", ""> = lemma({
  takes: "Model Config State Event Int Int",
  rank: (_g, _c, _s, _e, end) => end,
  given: (g, c, s, e, end) =>
    mayStep(g, c, s, e) && 0 <= end && end <= step(c, s, e).effects.length,
  shows: (_g, c, s, e, end, ms) => {
    const { effects } = step(c, s, e);
    const { lease, election, minimum } = startedBefore(c, s, e, end);
    return {
      lease: lease === some(0, end, (j) => startsLease(at(effects, j))),
      election: ms < 0 || election <= ms || isHeld(effects, end, "election", ms),
      minimum: ms < 0 || minimum <= ms || isHeld(effects, end, "minimum-election", ms),
    };
  },
  proof: (g, c, s, e, end, ms) => {
    knowContract(g, c, s, e, end - 1, "");
    if (end > 0) stepStartsTimers(g, c, s, e, end - 1, ms);
  },
});

export const startRenewsPromise = lemma({
  takes: "Config Disk Int",
  given: (c, disk) => canRecover(c, disk),
  shows: (c, disk, ms) => {
    const { state: n, effects } = recover(c, disk);
    const isOver = ms < 0 || (n.leasePromise ?? 0) <= ms;
    return {
      bound: n.leasePromise === undefined || isBound(n),
      election: isOver || isHeld(effects, effects.length, "election", ms),
      minimum: isOver || isHeld(effects, effects.length, "minimum-election", ms),
    };
  },
  proof: (c, disk) => byRecover(any("Model"), c, disk),
});
