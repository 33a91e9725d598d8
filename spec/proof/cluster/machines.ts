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

/** The effect is right for a state machine that is at `applied`, and takes it to `next`. */
export const Applies = predicate({
  takes: "State Int Effect Int",
  body: (n, applied, it, next) => ({
    ...application(n, applied, it),
    next: next === appliedAfter(applied, it),
  }),
});

/** The same for the effect `j` of a turn. `applied` is the machine's index before each effect. */
function feeds(
  { state, effects }: Omit<Turn, "config">,
  applied: (j: number) => number,
  j: number,
): boolean {
  return (
    applied(effects.length) === state.commitIndex &&
    (!within(j, effects) || Applies(state, applied(j), at(effects, j), applied(j + 1)))
  );
}

export function ofMachines(cluster: Cluster, { applied }: Ghost, { id, k, j }: Probe): Clauses {
  if (!cluster.isUp(id)) return {};
  const machine = cluster.machine(id);
  const isAhead = machine.turn <= k && k <= cluster.lastTurn(id);
  return {
    machine:
      0 <= machine.turn &&
      machine.turn <= cluster.lastTurn(id) &&
      0 <= machine.position &&
      machine.position <= cluster.turn(id, machine.turn).effects.length &&
      machine.applied === applied(id, machine.turn, machine.position),
    turnFeeds: !isAhead || feeds(cluster.turn(id, k), (it) => applied(id, k, it), j),
    turnsJoin:
      !isAhead ||
      k === machine.turn ||
      applied(id, k, 0) === cluster.turn(id, k - 1).state.commitIndex,
  };
}

export const stepFeeds = lemma({
  takes: "Model Config State Event Int",
  given: (g, c, s, e) => mayStep(g, c, s, e),
  shows: (_g, c, s, e, j) =>
    appliedBefore(c, s, e, 0) === s.commitIndex &&
    feeds(step(c, s, e), (it) => appliedBefore(c, s, e, it), j),
  proof: (g, c, s, e, j) => {
    const { state: n, effects } = step(c, s, e);
    knowContract(g, c, s, e, j, "invariant effectRules orderRules finalRules");
    if (within(j, effects))
      fold(Applies, n, appliedBefore(c, s, e, j), at(effects, j), appliedBefore(c, s, e, j + 1));
  },
});

/** The first effect of a start loads the snapshot, if there is one. */
export const appliedAtStart = (n: State, j: number): number => (j === 0 ? 0 : n.commitIndex);

export const startFeeds = lemma({
  takes: "Config Disk Int",
  given: (c, disk) => canRecover(c, disk),
  shows: (c, disk, j) =>
    feeds(recover(c, disk), (it) => appliedAtStart(recover(c, disk).state, it), j),
  proof: (c, disk, j) => {
    const { state: n, effects } = recover(c, disk);
    byRecover(any("Model"), c, disk);
    if (within(j, effects)) fold(Applies, n, appliedAtStart(n, j), at(effects, j), n.commitIndex);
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
  before(probeOf({ part: "machines", id, k: turn, j: position }));
  before(probeOf({ part: "machines", id, k: turn + 1 }));
  const { state, effects } = cluster.turn(id, turn);
  if (within(position, effects))
    unfold(Applies, state, applied, at(effects, position), ghost.applied(id, turn, position + 1));
}
