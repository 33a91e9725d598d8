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

export const startedBy = (config: KernelConfig, state: State, event: Event): Started =>
  startedBefore(config, state, event, step(config, state, event).effects.length);

const isHeld = (effects: readonly Effect[], end: number, timer: Timer, ms: number): boolean =>
  some(0, end, (effectIndex) => holdsBack(at(effects, effectIndex), timer, ms));

/**
 * The contract's summary of the timers that a step has started agrees with the step's effects
 * before `end`. It reports a lease timer exactly if an effect starts one. If it reports an election
 * timer or a minimum election timer of more than `ms`, an effect holds that timer back for `ms`.
 * The proof is an induction over the effects.
 */
export const timerSummaryMatchesEffects: Lemma<"Model Config State Event Int Int", ""> = lemma({
  takes: "Model Config State Event Int Int",
  rank: (_model, _config, _state, _event, end) => end,
  given: (model, config, state, event, end) =>
    mayStep(model, config, state, event) &&
    0 <= end &&
    end <= step(config, state, event).effects.length,
  shows: (_model, config, state, event, end, ms) => {
    const { effects } = step(config, state, event);
    const { lease, election, minimum } = startedBefore(config, state, event, end);
    return {
      lease: lease === some(0, end, (effectIndex) => startsLease(at(effects, effectIndex))),
      election: ms < 0 || election <= ms || isHeld(effects, end, "election", ms),
      minimum: ms < 0 || minimum <= ms || isHeld(effects, end, "minimum-election", ms),
    };
  },
  proof: (model, config, state, event, end, ms) => {
    knowContract(model, config, state, event, end - 1, "");
    if (end > 0) timerSummaryMatchesEffects(model, config, state, event, end - 1, ms);
  },
});

/**
 * A server that starts with a lease promise on its disk is bound by it again: it refuses votes, and
 * holds both election timers back for the whole promised time.
 */
export const startRenewsPromise = lemma({
  takes: "Config Disk Int",
  given: (config, disk) => canRecover(config, disk),
  shows: (config, disk, ms) => {
    const { state: next, effects } = recover(config, disk);
    const isOver = ms < 0 || (next.leasePromise ?? 0) <= ms;
    return {
      bound: next.leasePromise === undefined || isBound(next),
      election: isOver || isHeld(effects, effects.length, "election", ms),
      minimum: isOver || isHeld(effects, effects.length, "minimum-election", ms),
    };
  },
  proof: (config, disk) => byRecover(any("Model"), config, disk),
});
