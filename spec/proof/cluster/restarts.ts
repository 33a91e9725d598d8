/**
 * A server can always start again. If the first members have sound names, so has each configuration
 * in a state or a message. A disk stores an earlier state, so `recover` has no reason to refuse it.
 */

import {
  type Event,
  type KernelConfig,
  type ServerId,
  type State,
  step,
} from "../../../kernel/index.ts";
import { type Clauses, each, sameMembers } from "../../contract/terms.ts";
import {
  hasSoundChanges,
  isSoundBase,
  isSoundDisk,
  isSoundEntry,
} from "../../contract/well-formed.ts";
import type { Cluster, Turn } from "../../statement/cluster.ts";
import { canRecover } from "../../statement/primitives.ts";
import { areInRange, hasSoundNames } from "../../statement/valid-starts.ts";
import { byRefusal, fold, have, lemma, predicate, unfold } from "../tactics.ts";
import { type Ghost, type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import type { Change } from "./lease-events.ts";
import { after, DiskHolds, mayStep, messageAt, ServerInvariant, sendsAt } from "./predicates.ts";
import { knowContract } from "./steps.ts";
import { isWellFormed } from "./well-formed.ts";

/**
 * Each configuration in the state has voters and sound names, except that a log may begin without
 * voters at index 0. Its promise for a lease is not negative.
 */
export const WellFormed = predicate({
  takes: "State",
  body: (state) => isWellFormed(state),
});

/** Each configuration in the message has voters and sound names. */
export const WellFormedMessage = predicate({
  takes: "Message",
  body: (message) => hasSoundChanges(message),
});

/** `recover` refuses a vote for the empty name. Only a server of that name could cast one. */
const hasNamedVote = (id: ServerId, state: State): boolean => id === "" || state.votedFor !== "";

const isWellFormedTurn = (
  id: ServerId,
  { state, effects }: Omit<Turn, "config">,
  position: number,
): boolean =>
  WellFormed(state) &&
  hasNamedVote(id, state) &&
  (!sendsAt(effects, position) || WellFormedMessage(messageAt(effects, position)));

export function ofRestarts(cluster: Cluster, probe: Probe): Clauses {
  const { id, turnNumber: number, effectIndex: position, message } = probe;
  const { areFirstMembersSound, firstMembers } = cluster.history;
  const { snapshot, leasePromise } = cluster.disk(id);
  const isTurn = number >= 0 && number <= cluster.lastTurn(id);
  const isFirstDisk =
    leasePromise === undefined && sameMembers(snapshot.configuration, firstMembers(id));
  return {
    firstDisk: cluster.lastDurable(id) >= 0 || isFirstDisk,
    turnsAreWellFormed:
      !areFirstMembersSound || !isTurn || isWellFormedTurn(id, cluster.turn(id, number), position),
    messagesAreWellFormed:
      !areFirstMembersSound || !cluster.wasSent(message) || WellFormedMessage(message),
  };
}

/**
 * A step stores and sends only sound configurations, if its state and its message have no others.
 * A follower copies them from its leader, and a leader checks a change before it appends it.
 */
export const stepKeepsConfigurationsSound = lemma({
  takes: "Model Config State Event Int",
  given: (model, config, state, event) =>
    mayStep(model, config, state, event) &&
    WellFormed(state) &&
    hasNamedVote(config.id, state) &&
    (event.kind !== "message" || WellFormedMessage(event.message)),
  shows: (_model, config, state, event, position) =>
    isWellFormedTurn(config.id, step(config, state, event), position),
  proof: (model, config, state, event, position) => {
    const [next, { effects }] = [after(config, state, event), step(config, state, event)];
    const rules = "invariant rules requestRules valueRules effectRules";
    knowContract(model, config, state, event, position, rules);
    unfold(WellFormed, state);
    if (event.kind === "message") unfold(WellFormedMessage, event.message);
    have(() => each(state.configurations, (it) => hasSoundNames(it.configuration)));
    fold(WellFormed, next);
    unfold(WellFormed, next);
    if (sendsAt(effects, position)) fold(WellFormedMessage, messageAt(effects, position));
  },
});

/**
 * With valid settings, `recover` accepts a disk that stores a well-formed state. Its other checks,
 * such as that terms never fall along the log, follow from the invariant of one server.
 */
export const diskOfWellFormedStateIsAccepted = lemma({
  takes: "Model Config State Config Disk",
  given: (model, oldConfig, state, config, disk) =>
    ServerInvariant(model, oldConfig, state) &&
    DiskHolds(disk, state) &&
    WellFormed(state) &&
    state.votedFor !== "" &&
    areInRange(config.id, config),
  shows: (_model, _oldConfig, _state, config, disk) => canRecover(config, disk),
  proof: (model, oldConfig, state, config, disk) => {
    unfold(ServerInvariant, model, oldConfig, state);
    unfold(DiskHolds, disk, state);
    unfold(WellFormed, state);
    have(() => isSoundDisk(disk));
    byRefusal(config, disk);
  },
});

/**
 * Suppose that a disk holds the state `started`. That state is well-formed in two cases. With
 * `isFirst`, the disk has only sound configurations and no lease promise, and then the state has
 * the disk's vote. Otherwise the disk also holds the well-formed earlier state `stored`, and then
 * the two states have the same vote.
 */
export const soundDiskGivesWellFormedState = lemma({
  takes: "Disk State State Bool",
  given: (disk, stored, started, isFirst) =>
    DiskHolds(disk, started) &&
    started.configurations.length > 0 &&
    (isFirst
      ? disk.leasePromise === undefined &&
        isSoundBase(disk.snapshot.lastIndex, disk.snapshot.configuration) &&
        each(disk.entries, isSoundEntry)
      : DiskHolds(disk, stored) && WellFormed(stored)),
  shows: (disk, stored, started, isFirst) =>
    WellFormed(started) && started.votedFor === (isFirst ? disk.votedFor : stored.votedFor),
  proof: (disk, stored, started, isFirst) => {
    unfold(DiskHolds, disk, started);
    if (!isFirst) {
      unfold(DiskHolds, disk, stored);
      unfold(WellFormed, stored);
    }
    fold(WellFormed, started);
  },
});

export function stepKeepsWellFormed(change: Change, event: Event, probe: Probe): void {
  const { cluster, ghost, id } = change;
  const { config, state } = cluster.turn(id, cluster.lastTurn(id));
  if (cluster.history.areFirstMembersSound)
    stepKeepsConfigurationsSound(ghost.model, config, state, event, probe.effectIndex);
}

export function startKeepsWellFormed(
  cluster: Cluster,
  before: Hypothesis,
  id: ServerId,
  started: State,
): void {
  const { areFirstMembersSound, firstMembers } = cluster.history;
  const durable = cluster.lastDurable(id);
  before(probeOf({ part: "restarts", id, turnNumber: durable }));
  if (!areFirstMembersSound || !hasSoundNames(firstMembers(id))) return;
  const stored = cluster.turn(id, durable).state;
  soundDiskGivesWellFormedState(cluster.disk(id), stored, started, durable < 0);
}

/** A disk is the first one, which has no entries, or stores the state of the last durable turn. */
export function concludeRestarts(
  cluster: Cluster,
  ghost: Ghost,
  before: Hypothesis,
  id: ServerId,
  config: KernelConfig,
): void {
  const [durable, disk] = [cluster.lastDurable(id), cluster.disk(id)];
  const { config: oldConfig, state } = cluster.turn(id, durable);
  before(probeOf({ part: "restarts", id, turnNumber: durable, config: oldConfig, state }));
  if (!cluster.history.areFirstMembersSound || config.id !== id || !areInRange(id, config)) return;
  if (durable < 0) byRefusal(config, disk);
  else diskOfWellFormedStateIsAccepted(ghost.model, oldConfig, state, config, disk);
}
