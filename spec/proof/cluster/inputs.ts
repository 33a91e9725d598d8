/** A kernel neither repeats a command that its host has brought, nor invents a snapshot. */
import { type ServerId, type State, step } from "../../../kernel/index.ts";
import { base, type Clauses } from "../../contract/terms.ts";
import type { Cluster, Turn } from "../../statement/cluster.ts";
import { appendsProposedChanges, appendsProposedCommands } from "../../statement/entries.ts";
import { at, first } from "../../statement/logic.ts";
import { bringsSnapshot, sendsItsSnapshot } from "../../statement/snapshots.ts";
import { lemma, unfold, value } from "../tactics.ts";
import { type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import { after, DiskHolds, mayStep, within } from "./predicates.ts";
import { knowContract } from "./steps.ts";

const sendsItsSnapshotAt = ({ state, effects }: Omit<Turn, "config">, position: number): boolean =>
  !within(position, effects) ||
  state.configurations.length === 0 ||
  sendsItsSnapshot(state, at(effects, position));

/** The properties of snapshots hold of every turn, since a restart returns to an earlier one. */
export function ofInputs(
  cluster: Cluster,
  { id, turnNumber: number, effectIndex: position }: Probe,
): Clauses {
  const isTurn = number >= 0 && number <= cluster.lastTurn(id);
  const turn = cluster.turn(id, number);
  const { areCommandsAppendedOnce, areChangesProposed, hasSnapshot } = cluster.history;
  return {
    areCommandsAppendedOnce,
    areChangesProposed,
    hasItsSnapshot: !isTurn || base(turn.state) === 0 || hasSnapshot(id, base(turn.state)),
    sendsItsSnapshot: !isTurn || sendsItsSnapshotAt(turn, position),
  };
}

/**
 * A step moves the beginning of its log only to the snapshot of its event, sends only the snapshot
 * of its log, and appends only the commands or the change that its event proposes, or the end of
 * joint consensus. The contract has a rule for each.
 */
export const stepUsesOnlyWhatItGot = lemma({
  takes: "Model Config State Event Int",
  given: (model, config, state, event) => mayStep(model, config, state, event),
  shows: (_model, config, state, event, position) => {
    const next = after(config, state, event);
    return {
      base: base(next) === base(state) || bringsSnapshot(event, base(next)),
      sends: sendsItsSnapshotAt(step(config, state, event), position),
      commands: appendsProposedCommands(state, event, next),
      changes: appendsProposedChanges(state, event, next),
    };
  },
  proof: (model, config, state, event, position) => {
    const rules = "invariant rules requestRules effectRules noticeRules";
    knowContract(model, config, state, event, position, rules);
  },
});

/** The state after a start has the snapshot of the last durable turn, or none. */
export function startKeepsItsSnapshot(
  cluster: Cluster,
  before: Hypothesis,
  id: ServerId,
  started: State,
): void {
  const [durable, disk] = [cluster.lastDurable(id), cluster.disk(id)];
  before(probeOf({ part: "inputs", id, turnNumber: durable }));
  unfold(DiskHolds, disk, started);
  if (durable >= 0) unfold(DiskHolds, disk, cluster.turn(id, durable).state);
}

/** Takes the first effect of the last turn of `id` that sends a wrong snapshot, and refutes it. */
export function concludeInputs(cluster: Cluster, before: Hypothesis, id: ServerId): void {
  const number = cluster.lastTurn(id);
  const { state, effects } = cluster.turn(id, number);
  const isWrong = (it: number): boolean => !sendsItsSnapshot(state, at(effects, it));
  const position = value(() => first(0, effects.length, isWrong));
  before(probeOf({ part: "inputs", id, turnNumber: number, effectIndex: position }));
}
