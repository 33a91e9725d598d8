/**
 * A notice of removal is true. Its sender has a committed configuration that lacks the server. That
 * configuration is an entry of the committed log, or it is that of a snapshot. So the invariant
 * also says that no snapshot leaves out a member.
 */
import {
  type Effect,
  type Event,
  type KernelConfig,
  type Message,
  type ServerId,
  type State,
  step,
} from "../../../kernel/index.ts";
import { base, type Clauses, excludes } from "../../contract/terms.ts";
import type { Cluster } from "../../statement/cluster.ts";
import { all, at, first, some } from "../../statement/logic.ts";
import { isNoLongerListed, isRemovalCurrent, isRemovalTrue } from "../../statement/notices.ts";
import { isVoter } from "../../statement/quorum-words.ts";
import { hasVoter } from "../../statement/voters.ts";
import { logsBeginWithFoundingEntryHolds } from "../model/fact-lemmas.ts";
import { ModelInvariant } from "../model/invariant.ts";
import { byVoters, fold, lemma, type Model, predicate, unfold, value } from "../tactics.ts";
import { type Ghost, type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import type { Change } from "./lease-events.ts";
import { knowState, lastTermOf } from "./monotonicity.ts";
import {
  DiskHolds,
  ModelGrows,
  matchesModel,
  mayStep,
  messageAt,
  ServerInvariant,
  StateIsRecorded,
  sendsAt,
  within,
} from "./predicates.ts";
import { isCommittedChange } from "./snapshot-members.ts";
import { knowContract } from "./steps.ts";

/** Whether the committed entry at `index` lists `member`. That at 0 has the founding voters. */
function isListedAt(model: Model, member: ServerId, index: number): boolean {
  const { value: payload, config } = model.committed(index);
  if (index === 0) return hasVoter(config, member);
  return payload.kind === "configuration" && !excludes(payload.configuration, member);
}

/** `index` is committed, and by then a change has replaced each entry that lists `member`. */
export const IsNoMemberAt = predicate({
  takes: "Model Name Int",
  all: "Int",
  body: (model, member, index, listing) => ({
    isCommitted: index <= model.lastCommitted,
    isReplaced:
      listing < 0 ||
      listing > index ||
      !isListedAt(model, member, listing) ||
      some(listing + 1, index + 1, (it) => isCommittedChange(model, it)),
  }),
});

/** The index at which the snapshot of `state` lacks `member`, or 0 if it does not. */
function absenceInState(state: State, member: ServerId): number {
  const { configurations } = state;
  const lacks = configurations.length > 0 && excludes(at(configurations, 0).configuration, member);
  return lacks ? base(state) : 0;
}

/** The index of the snapshot or of the removal that a message has, or 0. */
function indexIn(message: Message): number {
  if (message.kind === "install-snapshot-request") return message.snapshot.lastIndex;
  const isVote = message.kind === "pre-vote-response" || message.kind === "request-vote-response";
  return isVote ? (message.removedAt ?? 0) : 0;
}

/** The index at which a message says that `member` is no member, or 0 if it does not. */
function absenceInMessage(message: Message, member: ServerId): number {
  const isAbsent =
    message.kind === "install-snapshot-request"
      ? excludes(message.snapshot.configuration, member)
      : message.to === member;
  return isAbsent ? indexIn(message) : 0;
}

/** The same for the effect at `position` of the server `id`. */
function absenceInEffect(
  id: ServerId,
  effects: readonly Effect[],
  position: number,
  member: ServerId,
): number {
  if (sendsAt(effects, position)) return absenceInMessage(messageAt(effects, position), member);
  if (!within(position, effects)) return 0;
  const effect = at(effects, position);
  return effect.kind === "removed" && id === member ? effect.index : 0;
}

const isTrueAbsence = (model: Model, member: ServerId, index: number): boolean =>
  index === 0 || IsNoMemberAt(model, member, index);

/** A message names no snapshot or removal beyond `committed`, and no removal at index 0. */
function namesCommitted(committed: number, message: Message): boolean {
  const isVote = message.kind === "pre-vote-response" || message.kind === "request-vote-response";
  return indexIn(message) <= committed && (!isVote || (message.removedAt ?? 1) > 0);
}

/** The same for the effect at `position` of a step from `state`. */
function effectNamesCommitted(
  committed: number,
  state: State,
  effects: readonly Effect[],
  position: number,
): boolean {
  if (sendsAt(effects, position)) return namesCommitted(committed, messageAt(effects, position));
  if (!within(position, effects) || state.configurations.length === 0) return true;
  return isRemovalCurrent(committed, state, at(effects, position));
}

/** The part of the invariant about the server `origin`: whatever calls it no member is right. */
export function ofRemovals(cluster: Cluster, { model }: Ghost, probe: Probe): Clauses {
  const { id, turnNumber, effectIndex, message, origin: member, index } = probe;
  const { committed } = cluster.requests;
  const isTurn = turnNumber >= 0 && turnNumber <= cluster.lastTurn(id);
  const { state, effects } = cluster.turn(id, turnNumber);
  const previous = cluster.turn(id, Math.max(0, turnNumber - 1)).state;
  const isTrue = (absence: number): boolean => isTrueAbsence(model, member, absence);
  const isChange = index >= 1 && index <= committed && isCommittedChange(model, index);
  return {
    changesAreNoted: committed >= 0 && (!isChange || cluster.history.isChangeCommitted(index)),
    turnsAreCommitted: !isTurn || (base(state) <= committed && state.commitIndex <= committed),
    effectsAreCommitted: !isTurn || effectNamesCommitted(committed, previous, effects, effectIndex),
    messagesAreCommitted: !cluster.wasSent(message) || namesCommitted(committed, message),
    snapshotsLackNoMember: !isTurn || isTrue(absenceInState(state, member)),
    effectsDenyNoMember: !isTurn || isTrue(absenceInEffect(id, effects, effectIndex, member)),
    messagesDenyNoMember: !cluster.wasSent(message) || isTrue(absenceInMessage(message, member)),
  };
}

/** Who is no member at a committed index never becomes one there: committed entries stay. */
export const absenceStaysTrue = lemma({
  takes: "Model Model Name Int",
  given: (model, newModel) => ModelGrows(model, newModel),
  shows: (model, newModel, member, index) =>
    !IsNoMemberAt(model, member, index) || IsNoMemberAt(newModel, member, index),
  proof: (model, newModel, member, index) => {
    if (!IsNoMemberAt(model, member, index)) return;
    unfold(ModelGrows, model, newModel, "", "", 0, 0, 0);
    fold(IsNoMemberAt, newModel, member, index, (listing) =>
      unfold(IsNoMemberAt, model, member, index, listing),
    );
  },
});

/**
 * A log that begins at index 0 with voters begins with exactly the founding voters. It is a piece
 * of a leader's log, and each of those begins with the founding entry.
 */
export const firstVotersAreTheFounders = lemma({
  takes: "Model Config State Name",
  given: (model, config, state) => ModelInvariant(model) && matchesModel(model, config, state),
  shows: (model, _config, state, member) => {
    if (state.configurations.length === 0) return false;
    const members = at(state.configurations, 0).configuration;
    const isFounding = base(state) === 0 && members.voters.length > 0;
    return !isFounding || isVoter(members, member) === isListedAt(model, member, 0);
  },
  proof: (model, config, state, member) => {
    knowState(model, config, state);
    logsBeginWithFoundingEntryHolds(model, lastTermOf(state));
    byVoters(at(state.configurations, 0).configuration, member);
  },
});

/** Whether the configuration that `state` has in force at `index` lacks `member`. */
function lacksAt({ configurations }: State, member: ServerId, index: number): boolean {
  return some(0, configurations.length, (position) => {
    const listed = at(configurations, position);
    return (
      listed.index <= index &&
      all(position + 1, configurations.length, (it) => at(configurations, it).index > index) &&
      (listed.index > 0 || listed.configuration.voters.length > 0) &&
      excludes(listed.configuration, member)
    );
  });
}

/**
 * If the configuration that a server has in force at a committed index lacks a member, that is no
 * member there. The configuration is the last change in the committed log up to that index. Or it
 * is the founding one, or that of the snapshot, which is right by a premise.
 */
export const committedConfigurationLacksNoMember = lemma({
  takes: "Model Config State Name Int",
  given: (model, config, state, member) =>
    ModelInvariant(model) &&
    matchesModel(model, config, state) &&
    StateIsRecorded(model, config.id, state) &&
    isTrueAbsence(model, member, absenceInState(state, member)),
  shows: (model, _config, state, member, index) =>
    index > state.commitIndex ||
    !lacksAt(state, member, index) ||
    IsNoMemberAt(model, member, index),
  proof: (model, config, state, member, index) => {
    if (index > state.commitIndex || !value(() => lacksAt(state, member, index))) return;
    knowState(model, config, state);
    unfold(StateIsRecorded, model, config.id, state);
    logsBeginWithFoundingEntryHolds(model, 0);
    firstVotersAreTheFounders(model, config, state, member);
    fold(IsNoMemberAt, model, member, index, (listing) => {
      if (absenceInState(state, member) !== 0)
        unfold(IsNoMemberAt, model, member, base(state), listing);
    });
  },
});

/**
 * A step calls a server no member only if that is true, and only at an index that was committed
 * before. It passes on what its message says, or it reads a committed configuration of its own: to
 * answer a candidate, or to compact its log.
 */
export const stepDeniesNoMember = lemma({
  takes: "Model Config State Event Int Name Int",
  given: (model, config, state, event, _position, member, committed) =>
    mayStep(model, config, state, event) &&
    ModelInvariant(model) &&
    matchesModel(model, config, state) &&
    StateIsRecorded(model, config.id, state) &&
    state.commitIndex <= committed &&
    isTrueAbsence(model, member, absenceInState(state, member)) &&
    (event.kind !== "message" ||
      (namesCommitted(committed, event.message) &&
        isTrueAbsence(model, member, absenceInMessage(event.message, member)))),
  shows: (model, config, state, event, position, member, committed) => {
    const { state: next, effects } = step(config, state, event);
    return {
      base: base(next) <= committed,
      index: effectNamesCommitted(committed, state, effects, position),
      snapshot: isTrueAbsence(model, member, absenceInState(next, member)),
      effect: isTrueAbsence(model, member, absenceInEffect(config.id, effects, position, member)),
    };
  },
  proof: (model, config, state, event, position, member) => {
    const { state: next, effects } = step(config, state, event);
    const rules = "invariant rules requestRules effectRules noticeRules";
    knowContract(model, config, state, event, position, rules);
    const denied = absenceInEffect(config.id, effects, position, member);
    committedConfigurationLacksNoMember(model, config, state, member, base(next));
    committedConfigurationLacksNoMember(model, config, state, member, denied);
  },
});

/** What was true before an event stays so for the probe. */
export function keepRemovals({ cluster, ghost, next }: Change, probe: Probe): void {
  const { id, turnNumber, effectIndex, message, origin: member } = probe;
  const { state, effects } = cluster.turn(id, turnNumber);
  const keep = (index: number): unknown => absenceStaysTrue(ghost.model, next.model, member, index);
  keep(absenceInState(state, member));
  keep(absenceInEffect(id, effects, effectIndex, member));
  keep(absenceInMessage(message, member));
  unfold(ModelGrows, ghost.model, next.model, "", "", 0, 0, 0);
}

export function stepKeepsRemovals(change: Change, event: Event, probe: Probe): void {
  const [{ cluster, ghost, next, id }, { effectIndex, origin: member }] = [change, probe];
  const [{ model }, { committed }] = [ghost, cluster.requests];
  const { config, state } = cluster.turn(id, cluster.lastTurn(id));
  const turn = step(config, state, event);
  keepRemovals(change, probe);
  unfold(ServerInvariant, next.model, config, turn.state);
  stepDeniesNoMember(model, config, state, event, effectIndex, member, committed);
  const denied = absenceInEffect(id, turn.effects, effectIndex, member);
  absenceStaysTrue(model, next.model, member, absenceInState(turn.state, member));
  absenceStaysTrue(model, next.model, member, denied);
}

/** The state after a start has the snapshot of the last durable turn, or none. */
export function startKeepsRemovals(change: Change, started: State, probe: Probe): void {
  const [{ cluster, before, ghost, next, id }, member] = [change, probe.origin];
  const [turnNumber, disk] = [cluster.lastDurable(id), cluster.disk(id)];
  keepRemovals(change, probe);
  before({ ...probe, id, turnNumber });
  unfold(DiskHolds, disk, started);
  if (turnNumber < 0) return;
  const { config, state: stored } = cluster.turn(id, turnNumber);
  unfold(ServerInvariant, ghost.model, config, stored);
  unfold(DiskHolds, disk, stored);
  absenceStaysTrue(ghost.model, next.model, member, absenceInState(started, member));
}

/**
 * Takes the first false notice of the last turn of `id`, and each configuration of `other`. If that
 * lists `id`, the model has a later change, and the history has noted it.
 */
export function concludeRemovals(
  cluster: Cluster,
  { model }: Ghost,
  before: Hypothesis,
  id: ServerId,
  otherConfig: KernelConfig,
  other: State,
): void {
  const [turnNumber, { committed }] = [cluster.lastTurn(id), cluster.requests];
  const { effects } = cluster.turn(id, turnNumber);
  const previous = cluster.turn(id, Math.max(0, turnNumber - 1)).state;
  const { isChangeCommitted } = cluster.history;
  const isWrong = (it: number): boolean =>
    !isRemovalCurrent(committed, previous, at(effects, it)) ||
    !isRemovalTrue(isChangeCommitted, id, other, at(effects, it));
  const effectIndex = value(() => first(0, effects.length, isWrong));
  if (effectIndex === effects.length) return;
  const effect = at(effects, effectIndex);
  if (effect.kind !== "removed") return;
  before(probeOf({ part: "removals", id, turnNumber, effectIndex, origin: id }));
  const index = findReplacement(model, isChangeCommitted, id, otherConfig, other, effect.index);
  before(probeOf({ part: "removals", index }));
}

/**
 * Takes the first configuration of `other` that still lists `id` at its `removal`, if the changes
 * are those of `isChange`. Learns that the model has a later change, and returns its index.
 */
export function findReplacement(
  model: Model,
  isChange: (index: number) => boolean,
  id: ServerId,
  otherConfig: KernelConfig,
  other: State,
  removal: number,
): number {
  const { configurations } = other;
  const isUnreplaced = (it: number): boolean =>
    !isNoLongerListed(isChange, id, other, at(configurations, it), removal);
  const position = value(() => first(0, configurations.length, isUnreplaced));
  if (position === configurations.length) return 0;
  const listing = at(configurations, position).index;
  unfold(StateIsRecorded, model, otherConfig.id, other);
  firstVotersAreTheFounders(model, otherConfig, other, id);
  unfold(IsNoMemberAt, model, id, removal, listing);
  return value(() => first(listing + 1, removal + 1, (it) => isCommittedChange(model, it)));
}
