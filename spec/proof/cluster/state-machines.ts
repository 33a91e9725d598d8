/** Once and in order: the effects of each turn take the state machine to its commit index. */
import { recover, type ServerId, type State, step } from "../../../kernel/index.ts";
import { appliedAfter, type Clauses } from "../../contract/terms.ts";
import type { Cluster, Turn } from "../../statement/cluster.ts";
import { at } from "../../statement/logic.ts";
import { canRecover } from "../../statement/primitives.ts";
import { application } from "../../statement/safety.ts";
import { any, appliedBefore, byRecover, fold, lemma, predicate, unfold } from "../tactics.ts";
import { type Ghost, type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import { mayStep, within } from "./predicates.ts";
import { knowContract } from "./steps.ts";

/**
 * For a state machine that has the entries up to `applied`, the effect applies only the next
 * committed entries or a later committed snapshot. It takes the machine to `appliedNext`.
 */
export const AppliesInOrder = predicate({
  takes: "State Int Effect Int",
  body: (state, applied, it, appliedNext) => ({
    ...application(state, applied, it),
    next: appliedNext === appliedAfter(applied, it),
  }),
});

/**
 * This effect of a turn has `AppliesInOrder`, and all effects together take the machine to the
 * commit index. `applied` is the machine's index before each effect.
 */
function feeds(
  { state, effects }: Omit<Turn, "config">,
  applied: (effectIndex: number) => number,
  effectIndex: number,
): boolean {
  return (
    applied(effects.length) === state.commitIndex &&
    (!within(effectIndex, effects) ||
      AppliesInOrder(
        state,
        applied(effectIndex),
        at(effects, effectIndex),
        applied(effectIndex + 1),
      ))
  );
}

/** The part of the invariant about state machines: each turn goes on where the last one ended. */
export function ofMachines(
  cluster: Cluster,
  { applied }: Ghost,
  { id, turnNumber, effectIndex }: Probe,
): Clauses {
  if (!cluster.isUp(id)) return {};
  const machine = cluster.machine(id);
  const isAhead = machine.turn <= turnNumber && turnNumber <= cluster.lastTurn(id);
  return {
    machine:
      0 <= machine.turn &&
      machine.turn <= cluster.lastTurn(id) &&
      0 <= machine.position &&
      machine.position <= cluster.turn(id, machine.turn).effects.length &&
      machine.applied === applied(id, machine.turn, machine.position),
    turnFeeds:
      !isAhead ||
      feeds(cluster.turn(id, turnNumber), (it) => applied(id, turnNumber, it), effectIndex),
    turnsJoin:
      !isAhead ||
      turnNumber === machine.turn ||
      applied(id, turnNumber, 0) === cluster.turn(id, turnNumber - 1).state.commitIndex,
  };
}

/**
 * The effects of a step take a state machine from the old commit index to the new one. Each gives
 * it only the next committed entries or a later committed snapshot, so no entry is skipped or
 * repeated.
 */
export const stepAppliesInOrder = lemma({
  takes: "Model Config State Event Int",
  given: (model, config, state, event) => mayStep(model, config, state, event),
  shows: (_model, config, state, event, effectIndex) =>
    appliedBefore(config, state, event, 0) === state.commitIndex &&
    feeds(step(config, state, event), (it) => appliedBefore(config, state, event, it), effectIndex),
  proof: (model, config, state, event, effectIndex) => {
    const { state: next, effects } = step(config, state, event);
    knowContract(
      model,
      config,
      state,
      event,
      effectIndex,
      "invariant effectRules orderRules finalRules",
    );
    if (within(effectIndex, effects))
      fold(
        AppliesInOrder,
        next,
        appliedBefore(config, state, event, effectIndex),
        at(effects, effectIndex),
        appliedBefore(config, state, event, effectIndex + 1),
      );
  },
});

/** The first effect of a start loads the snapshot, if there is one. */
export const appliedAtStart = (next: State, effectIndex: number): number =>
  effectIndex === 0 ? 0 : next.commitIndex;

/**
 * The effects of `recover` take an empty state machine to the recovered commit index, by loading
 * the disk's snapshot if there is one. They give it nothing that is uncommitted or out of order.
 */
export const startAppliesInOrder = lemma({
  takes: "Config Disk Int",
  given: (config, disk) => canRecover(config, disk),
  shows: (config, disk, effectIndex) =>
    feeds(
      recover(config, disk),
      (it) => appliedAtStart(recover(config, disk).state, it),
      effectIndex,
    ),
  proof: (config, disk, effectIndex) => {
    const { state: next, effects } = recover(config, disk);
    byRecover(any("Model"), config, disk);
    if (within(effectIndex, effects))
      fold(
        AppliesInOrder,
        next,
        appliedAtStart(next, effectIndex),
        at(effects, effectIndex),
        next.commitIndex,
      );
  },
});

/** Learns the hypothesis for the effect that the machine of `id` gets next. */
export function knowMachine(
  cluster: Cluster,
  ghost: Ghost,
  before: Hypothesis,
  id: ServerId,
): void {
  const { turn, position, applied } = cluster.machine(id);
  before(probeOf({ part: "machines", id, turnNumber: turn, effectIndex: position }));
  before(probeOf({ part: "machines", id, turnNumber: turn + 1 }));
  const { state, effects } = cluster.turn(id, turn);
  if (within(position, effects))
    unfold(
      AppliesInOrder,
      state,
      applied,
      at(effects, position),
      ghost.applied(id, turn, position + 1),
    );
}
