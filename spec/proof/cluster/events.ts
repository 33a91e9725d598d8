/** The induction: the first cluster, each event, and the properties. */

import {
  type Event,
  type KernelConfig,
  recover,
  type ServerId,
  type State,
} from "../../../kernel/index.ts";
import { type Cluster, type Founding, proposes, writeOf } from "../../statement/cluster.ts";
import { isSame } from "../../statement/primitives.ts";
import { votersOf } from "../../statement/voters.ts";
import { firstModelHasInvariant } from "../model/action-lemmas.ts";
import { firstModel } from "../model/actions.ts";
import {
  atMostOneLeaderPerTermHolds,
  leadersLogsMatchHolds,
  memoryAgreesWithHistoryHolds,
} from "../model/fact-lemmas.ts";
import { hasNoEntries } from "../model/facts.ts";
import {
  DisksMatchHistory,
  HighestCommits,
  ModelInvariant,
  PromisesAreRecorded,
} from "../model/invariant.ts";
import { leaderHasCommittedEntries } from "../model/leader-completeness.ts";
import {
  any,
  appliedBefore,
  byInitialDurable,
  byRecover,
  entryOf,
  fold,
  have,
  lemma,
  unfold,
} from "../tactics.ts";
import { concludeCommands, startInventsNoCommand, stepInventsNoCommand } from "./commands.ts";
import { modelFollowsRestart, modelFollowsWrites, StartIsQuiet } from "./disks.ts";
import { concludeEntries, startKeepsEntries, stepKeepsEntries } from "./entries.ts";
import { type Choice, type Ghost, type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import { concludeInputs, startKeepsItsSnapshot, stepUsesOnlyWhatItGot } from "./inputs.ts";
import { carryInvariant, ofTurn, withNewTurn } from "./invariant.ts";
import {
  concludeLeaderNames,
  modelKeepsLeaders,
  stepNamesOnlyKnownLeaders,
} from "./leader-names.ts";
import { modelFollowsEveryStep } from "./leader-steps.ts";
import {
  leasesAfterStep,
  movePromises,
  sendKeepsLeases,
  startKeepsLeases,
  stepKeepsLeases,
  writeKeepsLeases,
} from "./lease-events.ts";
import {
  configurationsMatchModel,
  knowState,
  lastTermOf,
  stateInMemoryIsRecorded,
} from "./monotonicity.ts";
import {
  AppendOnly,
  after,
  ConfigurationsMatch,
  EventIsValid,
  isCurrentState,
  LatestConfigurationMatches,
  logsFollow,
  MessageIsTrue,
  ModelGrows,
  matchesModel,
  messageAt,
  NeedsNoWrite,
  NO_TERM,
  OtherLogsUnchanged,
  QueuesKept,
  SafetyBetween,
  SendsAreTrue,
  ServerInvariant,
  StateIsRecorded,
  VotersFollowEntries,
  WriteStores,
} from "./predicates.ts";
import { concludeReads, keepReads, readsAfter, startsWithoutReads } from "./reads.ts";
import {
  concludeRemovals,
  keepRemovals,
  startKeepsRemovals,
  stepKeepsRemovals,
} from "./removals.ts";
import { concludeRestarts, startKeepsWellFormed, stepKeepsWellFormed } from "./restarts.ts";
import {
  ChangesAreSerial,
  sameLogsKeepChangesSerial,
  stepKeepsChangesSerial,
} from "./serial-changes.ts";
import { keepSnapshots, startKeepsSnapshots, stepKeepsSnapshots } from "./snapshot-members.ts";
import {
  appliedAtStart,
  knowMachine,
  startAppliesInOrder,
  stepAppliesInOrder,
} from "./state-machines.ts";

/** The first cluster has the invariant, with the first model as its ghost. */
export function atFirst(founding: Founding, founded: (id: ServerId) => void): Choice {
  const rest = any("Model");
  const foundingEntry = entryOf(0, votersOf(founding.founders));
  const model = firstModel(rest, foundingEntry);
  firstModelHasInvariant(rest, foundingEntry);
  const check = ({ id, term }: Probe): void => {
    founded(id);
    byInitialDurable(founding.members(id));
    have(
      () => hasNoEntries(model, term) && model.entry(0, 0).config === votersOf(founding.founders),
    );
    fold(VotersFollowEntries, model);
    fold(ChangesAreSerial, model);
    fold(ModelGrows, model, model);
  };
  const grant = { state: any("State"), event: any("Event") };
  const ghost: Ghost = {
    model,
    position: () => 0,
    applied: () => 0,
    moment: () => model,
    early: () => () => false,
    answer: () => -1,
    grant: () => grant,
    invitation: () => ({ term: 0, by: "" }),
    hadJointFounders: false,
  };
  return { ghost, check };
}

function keepsTheGhost(_cluster: Cluster, ghost: Ghost, before: Hypothesis): Choice {
  return { ghost, check: before };
}

/** For each event of the statement, the proof that it keeps the invariant. */
export const KEEPS = {
  step: (
    cluster: Cluster,
    ghost: Ghost,
    before: Hypothesis,
    id: ServerId,
    event: Event,
    turnNumber: number,
  ): Choice => {
    const { model } = ghost;
    const now = cluster.lastTurn(id);
    const message = event.kind === "message" ? event.message : any("Message");
    const { config, state } = cluster.turn(id, now);
    ofTurn(cluster, before, id, now, now, 0, any("Message"));
    ofTurn(cluster, before, id, turnNumber, turnNumber, 0, message);
    const newModel = modelFollowsEveryStep(model, config, state, event);
    const next = after(config, state, event);
    stateInMemoryIsRecorded(newModel, config, next);
    unfold(StateIsRecorded, newModel, id, next);
    const withReads = readsAfter(
      cluster,
      leasesAfterStep(cluster, ghost, id, event),
      id,
      event,
      next,
    );
    const nextGhost = withNewTurn(withReads, newModel, id, now + 1, (effectIndex) =>
      appliedBefore(config, state, event, effectIndex),
    );
    have(
      () =>
        EventIsValid(model, config, state, event) &&
        ModelGrows(model, nextGhost.model) &&
        logsFollow(model, nextGhost.model, state, next),
    );
    const change = { cluster, before, ghost, next: nextGhost, id };
    const check = (probe: Probe): void => {
      carryInvariant(cluster, before, ghost, newModel, id, model.now(id), probe);
      const { part, effectIndex, text } = probe;
      unfold(SendsAreTrue, newModel, config, state, event, effectIndex);
      before({ ...probe, id, turnNumber: now, effectIndex: -1, message });
      stepAppliesInOrder(model, config, state, event, effectIndex);
      if (part === "commands" && !cluster.requests.wasProposed(text) && !proposes(event, text))
        stepInventsNoCommand(model, config, state, event, effectIndex, text);
      if (part === "inputs") stepUsesOnlyWhatItGot(model, config, state, event, effectIndex);
      if (part === "restarts") stepKeepsWellFormed(change, event, probe);
      if (part === "entries") stepKeepsEntries(change, event, probe);
      if (part === "changes") stepKeepsChangesSerial(model, newModel, config, state, event);
      if (part === "leaders") stepNamesOnlyKnownLeaders(model, config, state, event, effectIndex);
      if (part === "leaders") modelKeepsLeaders(change, probe);
      if (part === "removals") stepKeepsRemovals(change, event, probe);
      if (part === "snapshots") stepKeepsSnapshots(change, event, probe);
      if (part === "reads") keepReads(change, event, probe);
      if (part === "leases") stepKeepsLeases(change, event, probe);
    };
    return { ghost: nextGhost, check };
  },

  write: (cluster: Cluster, ghost: Ghost, before: Hypothesis, id: ServerId): Choice => {
    const [{ model, position }, turnNumber] = [ghost, cluster.lastDurable(id) + 1];
    const [state, { config, state: next }, write] = [
      cluster.turn(id, turnNumber - 1).state,
      cluster.turn(id, turnNumber),
      writeOf(cluster.turn(id, turnNumber)),
    ];
    ofTurn(cluster, before, id, turnNumber - 1, turnNumber, 0, any("Message"));
    ofTurn(cluster, before, id, turnNumber, cluster.lastTurn(id), 0, any("Message"));
    const newModel = modelFollowsWrites(model, id, position(id, turnNumber));
    if (turnNumber > 0 && write === null) unfold(NeedsNoWrite, state, next, cluster.disk(id));
    if (turnNumber > 0 && write !== null) unfold(WriteStores, state, next, write, cluster.disk(id));
    unfold(QueuesKept, model, newModel, id, model.now(id), id, position(id, turnNumber));
    unfold(ServerInvariant, model, config, next);
    unfold(ModelInvariant, newModel);
    unfold(DisksMatchHistory, newModel, id);
    const nextGhost = { ...ghost, model: newModel };
    have(
      () =>
        ModelGrows(model, nextGhost.model) && OtherLogsUnchanged(model, nextGhost.model, NO_TERM),
    );
    const change = { cluster, before, ghost, next: nextGhost, id };
    const check = (probe: Probe): void => {
      carryInvariant(cluster, before, ghost, newModel, id, model.now(id), probe);
      if (probe.part === "changes") sameLogsKeepChangesSerial(model, newModel);
      if (probe.part === "leaders") modelKeepsLeaders(change, probe);
      if (probe.part === "removals") keepRemovals(change, probe);
      if (probe.part === "snapshots") keepSnapshots(change, probe);
      if (probe.part === "leases") writeKeepsLeases(change, probe);
    };
    return { ghost: nextGhost, check };
  },

  send: (
    cluster: Cluster,
    ghost: Ghost,
    before: Hypothesis,
    id: ServerId,
    turnNumber: number,
    effectIndex: number,
  ): Choice => {
    const [{ model, position }, message] = [
      ghost,
      messageAt(cluster.turn(id, turnNumber).effects, effectIndex),
    ];
    ofTurn(cluster, before, id, turnNumber, cluster.lastDurable(id), effectIndex, message);
    unfold(ModelInvariant, model);
    unfold(PromisesAreRecorded, model, id, position(id, turnNumber));
    if (!MessageIsTrue(model, message)) fold(MessageIsTrue, model, message);
    const settled = message.kind === "heartbeat-response" ? turnNumber : -1;
    const nextGhost = movePromises(cluster, ghost, id, settled, cluster.lastDurable(id));
    have(() => isSame(model, nextGhost.model));
    const check = (probe: Probe): void => {
      before(probe);
      before({ ...probe, id, turnNumber, effectIndex });
      if (probe.part === "leases")
        sendKeepsLeases({ cluster, before, ghost, next: nextGhost, id }, probe);
    };
    return { ghost: nextGhost, check };
  },

  feed: (cluster: Cluster, ghost: Ghost, before: Hypothesis, id: ServerId): Choice => {
    knowMachine(cluster, ghost, before, id);
    return { ghost, check: before };
  },

  tick: keepsTheGhost,
  crash: keepsTheGhost,

  start: (
    cluster: Cluster,
    ghost: Ghost,
    before: Hypothesis,
    id: ServerId,
    config: KernelConfig,
  ): Choice => {
    const { model } = ghost;
    const done = cluster.lastDurable(id);
    const disk = cluster.disk(id);
    ofTurn(cluster, before, id, done, done, 0, any("Message"));
    const newModel = modelFollowsRestart(
      model,
      cluster.turn(id, done).config,
      cluster.turn(id, done).state,
      config,
      disk,
      done < 0,
    );
    const next = recover(config, disk).state;
    stateInMemoryIsRecorded(newModel, config, next);
    unfold(StateIsRecorded, newModel, id, next);
    startsWithoutReads(config, disk);
    const withoutLost = movePromises(cluster, ghost, id, cluster.lastTurn(id), -1);
    const isJoint = cluster.history.firstMembers(id).outgoingVoters.length > 0;
    const started = { ...withoutLost, hadJointFounders: ghost.hadJointFounders || isJoint };
    const nextGhost = withNewTurn(started, newModel, id, done + 1, (effectIndex) =>
      appliedAtStart(next, effectIndex),
    );
    have(
      () =>
        ModelGrows(model, nextGhost.model) && OtherLogsUnchanged(model, nextGhost.model, NO_TERM),
    );
    const change = { cluster, before, ghost, next: nextGhost, id };
    const check = (probe: Probe): void => {
      carryInvariant(cluster, before, ghost, newModel, id, model.done(id), probe);
      unfold(StartIsQuiet, config, disk, probe.effectIndex);
      unfold(StartIsQuiet, config, disk, 0);
      startAppliesInOrder(config, disk, probe.effectIndex);
      if (probe.part === "leases") startKeepsLeases(change, config, probe);
      if (probe.part === "inputs") startKeepsItsSnapshot(cluster, before, id, next);
      byRecover(newModel, config, disk);
      if (probe.part === "restarts") startKeepsWellFormed(cluster, before, id, next);
      if (probe.part === "entries") startKeepsEntries(change, next, probe);
      if (probe.part === "changes") sameLogsKeepChangesSerial(model, newModel);
      if (probe.part === "leaders") modelKeepsLeaders(change, probe);
      if (probe.part === "removals") startKeepsRemovals(change, next, probe);
      if (probe.part === "snapshots") startKeepsSnapshots(change, next, probe);
      if (cluster.requests.wasProposed(probe.text)) return;
      before({ ...probe, part: "commands", id, turnNumber: done });
      startInventsNoCommand(disk, cluster.turn(id, done).state, next, probe.text);
    };
    return { ghost: nextGhost, check };
  },
};

/**
 * Take any state that any server was in, and the current state of any server. If both match the
 * model and are recorded in it, then Election Safety, Log Matching, Leader Completeness and State
 * Machine Safety hold between them. Each follows from the same property of the model.
 */
export const anyTwoStatesAreSafe = lemma({
  takes: "Model Config State Config State",
  given: (model, otherConfig, other, config, state) =>
    matchesModel(model, otherConfig, other) &&
    StateIsRecorded(model, otherConfig.id, other) &&
    isCurrentState(model, config, state) &&
    StateIsRecorded(model, config.id, state),
  shows: (_model, otherConfig, other, config, state) =>
    SafetyBetween(otherConfig.id, other, config.id, state),
  proof: (model, otherConfig, other, config, state) => {
    knowState(model, otherConfig, other);
    knowState(model, config, state);
    unfold(StateIsRecorded, model, otherConfig.id, other);
    unfold(StateIsRecorded, model, config.id, state);
    atMostOneLeaderPerTermHolds(model, otherConfig.id, config.id, state.currentTerm);
    leadersLogsMatchHolds(model, lastTermOf(other), lastTermOf(state));
    memoryAgreesWithHistoryHolds(model, config.id, state.currentTerm);
    leaderHasCommittedEntries(model, state.currentTerm);
    unfold(ModelInvariant, model);
    unfold(HighestCommits, model, other.currentTerm, state.currentTerm, other.commitIndex);
    fold(SafetyBetween, otherConfig.id, other, config.id, state);
  },
});

/** The properties follow from the invariant. */
export function concludes(
  cluster: Cluster,
  ghost: Ghost,
  before: Hypothesis,
  id: ServerId,
  otherConfig: KernelConfig,
  other: State,
): void {
  concludeRestarts(cluster, ghost, before, id, otherConfig);
  if (!cluster.isUp(id) || !cluster.wasIn(otherConfig, other)) return;
  const [now, { config, state }] = [cluster.lastTurn(id), cluster.turn(id, cluster.lastTurn(id))];
  ofTurn(cluster, before, id, now, now, 0, any("Message"));
  before(probeOf({ config: otherConfig, state: other }));
  const { model } = ghost;
  configurationsMatchModel(model, config, state);
  have(() => ConfigurationsMatch(model, state) && LatestConfigurationMatches(model, state));
  anyTwoStatesAreSafe(model, otherConfig, other, config, state);
  unfold(SafetyBetween, otherConfig.id, other, id, state);
  const previous = cluster.turn(id, Math.max(0, now - 1));
  ofTurn(cluster, before, id, Math.max(0, now - 1), now, 0, any("Message"));
  if (now > 0) unfold(AppendOnly, previous.state, state);
  unfold(ServerInvariant, model, previous.config, previous.state);
  unfold(ServerInvariant, model, config, state);
  unfold(ServerInvariant, model, otherConfig, other);
  knowMachine(cluster, ghost, before, id);
  const { turn } = cluster.machine(id);
  ofTurn(cluster, before, id, turn, turn, 0, any("Message"));
  unfold(ServerInvariant, model, cluster.turn(id, turn).config, cluster.turn(id, turn).state);
  concludeCommands(cluster, before, id);
  concludeInputs(cluster, before, id);
  concludeEntries(cluster, before, id);
  concludeLeaderNames(cluster, before, id);
  concludeRemovals(cluster, ghost, before, id, otherConfig, other);
  concludeReads(cluster, before, id);
}
