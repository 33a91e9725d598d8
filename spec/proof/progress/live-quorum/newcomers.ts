/**
 * A *newcomer* first starts without voters, so it cannot campaign until its log has a change of
 * members. Until then, that log must not be better than those of all voters, or the newcomer could
 * block each election.
 *
 * It is not, because a leader sends entries only to members. No first configuration lists the
 * newcomer, so its leader has a change in its log, and by `changes.ts` no entry before that change
 * has a later term than the last committed entry.
 */
import {
  type Configuration,
  type Effect,
  type Event,
  type LogIndex,
  type Message,
  type ServerId,
  type State,
  step,
} from "../../../../kernel/index.ts";
import { peerInvariant } from "../../../contract/recipients.ts";
import { base, excludes, last, leads, sameMembers } from "../../../contract/terms.ts";
import { at, some } from "../../../statement/logic.ts";
import { lastTerm } from "../../cluster/link.ts";
import { growsAt, knowState, lastTermOf } from "../../cluster/monotonicity.ts";
import {
  after,
  DiskHolds,
  eventIsTrue,
  isCurrentState,
  isValid,
  MessageIsTrue,
  matchesModel,
  mayStep,
  messageAt,
  ServerInvariant,
  StateIsRecorded,
  sendsAt,
} from "../../cluster/predicates.ts";
import { isCommittedChange } from "../../cluster/snapshot-members.ts";
import { knowContract } from "../../cluster/steps.ts";
import {
  leadersLogsMatchHolds,
  logsBeginWithFoundingEntryHolds,
  logsMatchCommittedLogHolds,
  termsInLogNeverFallHolds,
} from "../../model/fact-lemmas.ts";
import { ALL, fold, lemma, type Model, predicate, unfold } from "../../tactics.ts";
import {
  committedTermGrows,
  grows,
  hasChangeAt,
  lastCommittedTerm,
  NoChangeIsAhead,
} from "./changes.ts";
import { byRecipients } from "./tactics.ts";

const baseMembers = (state: State): Configuration => at(state.configurations, 0).configuration;

/** A log begins with the server's `first` members, or with a snapshot that has voters. */
export const BeginsRight = predicate({
  takes: "Members State",
  body: (first, state) =>
    state.configurations.length > 0 &&
    (base(state) === 0
      ? sameMembers(baseMembers(state), first)
      : baseMembers(state).voters.length > 0),
});

export const hasVotersIfSnapshot = (message: Message): boolean =>
  message.kind !== "install-snapshot-request" || message.snapshot.configuration.voters.length > 0;

/** A snapshot at `index` lists the newcomer only if it replaces a committed change. */
const wasAdded = (model: Model, id: ServerId, index: LogIndex, members: Configuration): boolean =>
  excludes(members, id) ||
  (index <= model.lastCommitted && some(1, index + 1, (it) => isCommittedChange(model, it)));

/** The state, of any server, knows the newcomer `id` only from a change of members. */
export const KnowsOnlyByChange = predicate({
  takes: "Model Name State",
  body: (model, id, state) => ({
    wasAdded:
      state.configurations.length > 0 && wasAdded(model, id, base(state), baseMembers(state)),
    ...(state.configurations.length > 0 ? peerInvariant(state, id) : {}),
  }),
});

/** Entries for the newcomer `id` come from a log with a change, and a snapshot `wasAdded`. */
export const FollowsAChange = predicate({
  takes: "Model Name Message",
  body(model, id, message) {
    if (message.kind === "install-snapshot-request")
      return wasAdded(model, id, message.snapshot.lastIndex, message.snapshot.configuration);
    if (message.kind !== "append-entries-request" || message.to !== id) return true;
    const { term } = message;
    return term >= 0 && some(1, model.last(term) + 1, (it) => hasChangeAt(model, term, it));
  },
});

/** A log without a snapshot or a change ends in no later term than the committed log. */
export const IsNotAhead = predicate({
  takes: "Model State",
  body: (model, state) =>
    base(state) !== 0 ||
    state.configurations.length > 1 ||
    (last(state) >= 0 && lastTerm(state) <= lastCommittedTerm(model)),
});

export const holdsOfSend = (
  effects: readonly Effect[],
  position: number,
  holds: (message: Message) => boolean,
): boolean => !sendsAt(effects, position) || holds(messageAt(effects, position));

const holdsOfArrival = (event: Event, holds: (message: Message) => boolean): boolean =>
  event.kind !== "message" || holds(event.message);

/** What is true of a state and a message stays true, because logs and commits only grow. */
export const newcomerFactsStayTrue = lemma({
  takes: "Model Model Name State Message",
  given: (model, newModel) => grows(model, newModel),
  shows: (model, newModel, id, state, message) => ({
    knows: !KnowsOnlyByChange(model, id, state) || KnowsOnlyByChange(newModel, id, state),
    isNotAhead: !IsNotAhead(model, state) || IsNotAhead(newModel, state),
    follows: !FollowsAChange(model, id, message) || FollowsAChange(newModel, id, message),
  }),
  proof(model, newModel, id, state, message) {
    growsAt(model, newModel, message.term);
    committedTermGrows(model, newModel);
    if (KnowsOnlyByChange(model, id, state)) {
      unfold(KnowsOnlyByChange, model, id, state);
      fold(KnowsOnlyByChange, newModel, id, state);
    }
    if (IsNotAhead(model, state)) {
      unfold(IsNotAhead, model, state);
      fold(IsNotAhead, newModel, state);
    }
    if (FollowsAChange(model, id, message)) {
      unfold(FollowsAChange, model, id, message);
      fold(FollowsAChange, newModel, id, message);
    }
  },
});

/** A step keeps the base of its log, or takes or makes a snapshot that has voters. */
export const stepBeginsRight = lemma({
  takes: "Model Members Config State Event Int",
  given: (model, first, config, state, event) =>
    mayStep(model, config, state, event) &&
    BeginsRight(first, state) &&
    holdsOfArrival(event, hasVotersIfSnapshot),
  shows: (_model, first, config, state, event, position) => ({
    state: BeginsRight(first, after(config, state, event)),
    effect: holdsOfSend(step(config, state, event).effects, position, hasVotersIfSnapshot),
  }),
  proof(model, first, config, state, event, position) {
    knowContract(model, config, state, event, position, "invariant rules requestRules effectRules");
    unfold(BeginsRight, first, state);
    fold(BeginsRight, first, after(config, state, event));
  },
});

/** After a step, a server still knows the newcomer `id` only from a change. */
export const stepKnowsOnlyByChange = lemma({
  takes: "Model Name Config State Event",
  given: (model, id, config, state, event) =>
    mayStep(model, config, state, event) &&
    StateIsRecorded(model, config.id, state) &&
    KnowsOnlyByChange(model, id, state) &&
    holdsOfArrival(event, (it) => FollowsAChange(model, id, it)),
  shows: (model, id, config, state, event) =>
    KnowsOnlyByChange(model, id, after(config, state, event)),
  proof(model, id, config, state, event) {
    knowContract(model, config, state, event, 0, "invariant rules");
    unfold(StateIsRecorded, model, config.id, state);
    unfold(KnowsOnlyByChange, model, id, state);
    if (event.kind === "message") unfold(FollowsAChange, model, id, event.message);
    byRecipients(model, config, state, event, 0, id);
    fold(KnowsOnlyByChange, model, id, after(config, state, event));
  },
});

/** A leader sends entries only to members. So if the newcomer gets any, a change has added it. */
export const stepSendsAfterAChange = lemma({
  takes: "Model Model Name Config State Event Int",
  given: (model, newModel, id, config, state, event) =>
    mayStep(model, config, state, event) &&
    KnowsOnlyByChange(model, id, state) &&
    isValid(newModel) &&
    matchesModel(newModel, config, after(config, state, event)) &&
    StateIsRecorded(newModel, config.id, after(config, state, event)) &&
    KnowsOnlyByChange(newModel, id, after(config, state, event)),
  shows: (_model, newModel, id, config, state, event, position) =>
    holdsOfSend(step(config, state, event).effects, position, (it) =>
      FollowsAChange(newModel, id, it),
    ),
  proof(model, newModel, id, config, state, event, position) {
    const { state: next, effects } = step(config, state, event);
    if (!sendsAt(effects, position)) return;
    knowContract(model, config, state, event, position, "effectRules");
    unfold(KnowsOnlyByChange, model, id, state);
    byRecipients(model, config, state, event, position, id);
    knowState(newModel, config, next);
    unfold(StateIsRecorded, newModel, config.id, next);
    unfold(KnowsOnlyByChange, newModel, id, next);
    logsMatchCommittedLogHolds(newModel, lastTermOf(next));
    fold(FollowsAChange, newModel, id, messageAt(effects, position));
  },
});

/**
 * A step does not put a newcomer ahead. It cannot lead without voters, and the entries that it
 * takes come before a change in its leader's log.
 */
export const stepPutsNoNewcomerAhead = lemma({
  takes: "Model Members Config State Event",
  given: (model, first, config, state, event) =>
    mayStep(model, config, state, event) &&
    isCurrentState(model, config, state) &&
    eventIsTrue(model, config.id, event) &&
    NoChangeIsAhead(model) &&
    first.voters.length === 0 &&
    BeginsRight(first, after(config, state, event)) &&
    KnowsOnlyByChange(model, config.id, state) &&
    IsNotAhead(model, state) &&
    holdsOfArrival(event, (it) => FollowsAChange(model, config.id, it)),
  shows: (model, _first, config, state, event) => IsNotAhead(model, after(config, state, event)),
  proof(model, first, config, state, event) {
    const next = after(config, state, event);
    knowContract(model, config, state, event, 0, "invariant rules");
    knowState(model, config, state);
    unfold(BeginsRight, first, next);
    unfold(IsNotAhead, model, state);
    unfold(KnowsOnlyByChange, model, config.id, state);
    byRecipients(model, config, state, event, 0, config.id);
    if (event.kind === "message") {
      const { message } = event;
      unfold(MessageIsTrue, model, message);
      unfold(FollowsAChange, model, config.id, message);
      unfold(NoChangeIsAhead, model, message.term, ALL);
      leadersLogsMatchHolds(model, lastTermOf(state), message.term);
      termsInLogNeverFallHolds(model, message.term);
    }
    fold(IsNotAhead, model, next);
  },
});

/** A server that restarts has the log of the `stored` state, and so all that was true of that. */
export const restartKeepsNewcomerFacts = lemma({
  takes: "Model Members Name Disk Config State Config State",
  given: (model, _first, _id, disk, oldConfig, stored, config, started) =>
    DiskHolds(disk, stored) &&
    DiskHolds(disk, started) &&
    ServerInvariant(model, oldConfig, stored) &&
    ServerInvariant(model, config, started) &&
    !leads(started),
  shows: (model, first, id, _disk, _oldConfig, stored, _config, started) => ({
    begins: !BeginsRight(first, stored) || BeginsRight(first, started),
    knows: !KnowsOnlyByChange(model, id, stored) || KnowsOnlyByChange(model, id, started),
    isNotAhead: !IsNotAhead(model, stored) || IsNotAhead(model, started),
  }),
  proof(model, first, id, disk, oldConfig, stored, config, started) {
    unfold(DiskHolds, disk, stored);
    unfold(DiskHolds, disk, started);
    unfold(ServerInvariant, model, oldConfig, stored);
    unfold(ServerInvariant, model, config, started);
    if (BeginsRight(first, stored)) {
      unfold(BeginsRight, first, stored);
      fold(BeginsRight, first, started);
    }
    if (KnowsOnlyByChange(model, id, stored)) {
      unfold(KnowsOnlyByChange, model, id, stored);
      fold(KnowsOnlyByChange, model, id, started);
    }
    if (IsNotAhead(model, stored)) {
      unfold(IsNotAhead, model, stored);
      fold(IsNotAhead, model, started);
    }
  },
});

/** A server that starts for the first time has an empty log, and its `first` members. */
export const firstStartHasNewcomerFacts = lemma({
  takes: "Model Members Name Disk Config State",
  given: (model, first, _id, disk, config, started) =>
    isValid(model) &&
    DiskHolds(disk, started) &&
    ServerInvariant(model, config, started) &&
    !leads(started) &&
    disk.entries.length === 0 &&
    disk.snapshot.lastIndex === 0 &&
    sameMembers(disk.snapshot.configuration, first),
  shows: (model, first, id, _disk, _config, started) => ({
    begins: BeginsRight(first, started),
    knows: !excludes(first, id) || KnowsOnlyByChange(model, id, started),
    isNotAhead: IsNotAhead(model, started),
  }),
  proof(model, first, id, disk, config, started) {
    unfold(DiskHolds, disk, started);
    unfold(ServerInvariant, model, config, started);
    logsBeginWithFoundingEntryHolds(model, 0);
    fold(BeginsRight, first, started);
    if (excludes(first, id)) fold(KnowsOnlyByChange, model, id, started);
    fold(IsNotAhead, model, started);
  },
});
