/**
 * The predicates that relate the kernel's states, messages and disks to the model.
 *
 * In this folder, `model` and `newModel` are an earlier and a later state of the model. A server
 * with the settings `config` takes `event`, and goes from `state` to `next`.
 */

import {
  durableAfter,
  type Effect,
  type Event,
  type KernelConfig,
  type Message,
  type PersistEffect,
  type ServerId,
  type State,
  step,
} from "../../../kernel/index.ts";
import { effectRules } from "../../contract/effects.ts";
import { given, invariant as ofServer, settings } from "../../contract/invariant.ts";
import { rules, type Step } from "../../contract/rules.ts";
import { holds } from "../../contract/storage.ts";
import { base, last, leads } from "../../contract/terms.ts";
import { all, at } from "../../statement/logic.ts";
import { isSame } from "../../statement/primitives.ts";
import { safety, stepSafety } from "../../statement/safety.ts";
import type { CoreEntry, View } from "../model/core.ts";
import { ModelInvariant } from "../model/invariant.ts";
import { isDutiful, type Model, predicate, returns } from "../tactics.ts";
import {
  isEntry,
  isLinked,
  lastTerm,
  pastOf,
  roleOf,
  sameView,
  viewOf,
  wasReached,
} from "./link.ts";
import { changesNameTheirVoters, isInForce, latestIsInForce, staysOrChanges } from "./members.ts";
import { hasEnded, isPromised, isTrue } from "./messages.ts";
import { coreAt } from "./moves.ts";

/** The state that `step` returns. */
export const after = (config: KernelConfig, state: State, event: Event): State =>
  step(config, state, event).state;

const stepOf = (model: Model, config: KernelConfig, state: State, event: Event): Step => ({
  config: config,
  s: state,
  event: event,
  n: after(config, state, event),
  past: pastOf(model, config.id),
});

export const isSend = (it: Effect): boolean => it.kind === "send" || it.kind === "send-snapshot";

export const within = (effectIndex: number, effects: readonly Effect[]): boolean =>
  effectIndex >= 0 && effectIndex < effects.length;

export const sendsAt = (effects: readonly Effect[], effectIndex: number): boolean =>
  within(effectIndex, effects) && isSend(at(effects, effectIndex));

export const messageAt = (effects: readonly Effect[], effectIndex: number): Message =>
  (at(effects, effectIndex) as Effect & { message: Message }).message;

/** The settings are as the contract assumes. */
export const ValidSettings = predicate({
  takes: "Config",
  body: (config) => settings(config),
});

/** The state has the invariant of one server, from `spec/contract/invariant.ts`. */
export const ServerInvariant = predicate({
  takes: "Model Config State",
  body: (model, config, state) => ({
    ...ofServer(config, state, pastOf(model, config.id)),
    isDutiful: isDutiful(config, state),
  }),
});

/** The state's log is a piece of the log of the leader who created its last entry. */
export const LogIsInModel = predicate({
  takes: "Model State",
  body: (model, state) => isLinked(model, state),
});

/**
 * The model has recorded what the state claims. If the state leads, `id` has led its term. Up to
 * its commit index, its log is the committed log.
 */
export const StateIsRecorded = predicate({
  takes: "Model Name State",
  body: (model, id, state) => wasReached(model, id, state),
});

/** What the message asserts, such as a vote or a leader's entries, is recorded in the model. */
export const MessageIsTrue = predicate({
  takes: "Model Message",
  body: (model, message) =>
    isTrue(model, message) && (message.kind !== "append-entries-rejected" || message.term >= 0),
});

/** The disk stores this state: its term, its vote, its snapshot and its log. */
export const DiskHolds = predicate({
  takes: "Disk State",
  body: (disk, state) => holds(disk, state),
});

/** Leader Append-Only holds from `state` to `next`. */
export const AppendOnly = predicate({
  takes: "State State",
  body: (state, next) => stepSafety(state, next),
});

/**
 * Election Safety, Log Matching, Leader Completeness and State Machine Safety hold between the
 * state `other` of one server and the present `state` of a server.
 */
export const SafetyBetween = predicate({
  takes: "Name State Name State",
  body: (otherId, other, id, state) => safety({ id: otherId, state: other }, { id, state: state }),
});

/** The event is as the contract assumes: for example, a vote that arrives was really given. */
export const EventIsValid = predicate({
  takes: "Model Config State Event",
  body: (model, config, state, event) => given(config, state, event, pastOf(model, config.id)),
});

/** All premises of the contract of `step`. */
export const mayStep = (model: Model, config: KernelConfig, state: State, event: Event): boolean =>
  ValidSettings(config) &&
  ServerInvariant(model, config, state) &&
  EventIsValid(model, config, state, event);

/** The step keeps the contract's rules for the next state. */
export const StepKeepsRules = predicate({
  takes: "Model Config State Event",
  body: (model, config, state, event) => rules(stepOf(model, config, state, event)),
});

/** Each message of the step keeps the contract's rules for effects. */
export const SendsKeepRules = predicate({
  takes: "Model Config State Event",
  all: "Int",
  body: (model, config, state, event, effectIndex) => {
    const { effects } = step(config, state, event);
    return sendsAt(effects, effectIndex)
      ? effectRules(stepOf(model, config, state, event), at(effects, effectIndex))
      : {};
  },
});

/** Any disk that stores `state` also stores `next`. */
export const NeedsNoWrite = predicate({
  takes: "State State",
  all: "Disk",
  body: (state, next, disk) => !DiskHolds(disk, state) || DiskHolds(disk, next),
});

/** The write turns any disk that stores `state` into one that stores `next`. */
export const WriteStores = predicate({
  takes: "State State Effect",
  all: "Disk",
  body: (state, next, write, disk) =>
    !DiskHolds(disk, state) ||
    (write.kind === "persist" &&
      returns(durableAfter, disk, write) &&
      DiskHolds(durableAfter(disk, write), next)),
});

/** In each leader's log, the voters change only at configuration entries, and as those say. */
export const VotersFollowEntries = predicate({
  takes: "Model",
  all: "Int Int Int",
  body: (model, term, index, laterIndex) => ({
    changes: term < 0 || changesNameTheirVoters(model, term),
    others: term < 0 || staysOrChanges(model, term, index, laterIndex),
  }),
});

/**
 * Each configuration that the state lists has the model's voters, at each index where it is in
 * force. A server that joins may list one without voters.
 */
export const ConfigurationsMatch = predicate({
  takes: "Model State",
  all: "Int Int",
  body: (model, state, position, index) => isInForce(model, state, position, index),
});

/**
 * The state's latest configuration has the model's voters, from its index to the end of the log.
 */
export const LatestConfigurationMatches = predicate({
  takes: "Model State",
  body: (model, state) => latestIsInForce(model, state),
});

/** A view of `server` with the term `term` may have ended between `model` and `newModel`. */
const mayHaveWritten = (model: Model, newModel: Model, server: ServerId, term: number): boolean =>
  newModel.done(server) === model.done(server) + 1
    ? term === newModel.termOnDisk(server)
    : model.done(server) < newModel.done(server) && model.termOnDisk(server) <= term;

/**
 * `newModel` has forgotten nothing that `model` records: leaders, their entries, requests, votes,
 * acknowledgements and commits. Only writes have added votes.
 */
export const ModelGrows = predicate({
  takes: "Model Model",
  all: "Name Name Int Int Int",
  body: (model, newModel, server, candidate, term, lastTerm, index) => ({
    highestCommit: model.highestCommit(term) <= newModel.highestCommit(term),
    election:
      term < 0 ||
      !model.hasLeader(term) ||
      model.election(term).index === newModel.election(term).index,
    last: term < 0 || model.last(term) <= newModel.last(term),
    log:
      term < 0 ||
      all(0, model.last(term) + 1, (at) => isSame(model.entry(term, at), newModel.entry(term, at))),
    hasLeader: term < 0 || !model.hasLeader(term) || newModel.hasLeader(term),
    isCommitted:
      term < 0 || index < 0 || !model.isCommitted(term, index) || newModel.isCommitted(term, index),
    requested:
      term < 0 ||
      index < 0 ||
      lastTerm < 0 ||
      !model.requested(server, term, index, lastTerm) ||
      newModel.requested(server, term, index, lastTerm),
    voted:
      term < 0 || !model.voted(server, term, candidate) || newModel.voted(server, term, candidate),
    newVote:
      term < 0 ||
      model.voted(server, term, candidate) ||
      !newModel.voted(server, term, candidate) ||
      mayHaveWritten(model, newModel, server, term),
    done:
      model.done(server) < newModel.done(server) ||
      (model.done(server) === newModel.done(server) &&
        model.termOnDisk(server) === newModel.termOnDisk(server)),
    stored: term < 0 || model.stored(server, term) <= newModel.stored(server, term),
    termOnDisk: model.termOnDisk(server) <= newModel.termOnDisk(server),
    hasLed: term < 0 || !model.hasLed(server, term) || newModel.hasLed(server, term),
    lastCommitted: model.lastCommitted <= newModel.lastCommitted,
    committed: all(0, model.lastCommitted + 1, (at) =>
      isSame(model.committed(at), newModel.committed(at)),
    ),
  }),
});

/** `oldModel` is an earlier state of `model`, and has the invariant. */
export const precedes = (oldModel: Model, model: Model): boolean =>
  ModelInvariant(oldModel) && ModelGrows(oldModel, model);

/** All that holds of the model alone. */
export const isValid = (model: Model): boolean =>
  ModelInvariant(model) && VotersFollowEntries(model);

/** Whether the views are equal in all fields. */
export const isView = (view: View, other: View): boolean =>
  sameView(view, other) &&
  view.vote === other.vote &&
  view.promise === other.promise &&
  view.upTo === other.upTo &&
  view.upToTerm === other.upToTerm;

/** Only the queue and the role of `id` change, and its queue only after the position `to`. */
export const QueuesKept = predicate({
  takes: "Model Model Name Int",
  all: "Name Int",
  body: (model, newModel, id, to, server, position) => ({
    others:
      server === id ||
      (newModel.now(server) === model.now(server) &&
        newModel.done(server) === model.done(server) &&
        newModel.role(server) === model.role(server)),
    views:
      position < 0 ||
      (server === id && position > to) ||
      isView(newModel.view(server, position), model.view(server, position)),
  }),
});

/** No leader's log has grown, except that of the term `own`, which may be `NO_TERM`. */
export const OtherLogsUnchanged = predicate({
  takes: "Model Model Int",
  all: "Int",
  body: (model, newModel, own, term) =>
    term < 0 || term === own || newModel.last(term) === model.last(term),
});

export const NO_TERM = -1;

/**
 * After a leader's step from `state` to `next`, `newModel` has the logs and the commits of
 * `coreAt`.
 */
export const LogsFollowLeader = predicate({
  takes: "Model Model State State",
  all: "Int Int",
  body: (model, newModel, state, next, term, index) => {
    if (term < 0 || index < 0) return {};
    const core = coreAt(model, state, next, { last: last(next), commit: next.commitIndex });
    const isAsInH = ({ term: entryTerm, value, config }: CoreEntry): boolean =>
      isEntry(newModel.entry(term, index), index, {
        index: index,
        term: entryTerm,
        payload: value,
      }) && newModel.entry(term, index).config === config;
    return {
      last: newModel.last(term) === core.last(term),
      entry: index > core.last(term) || isAsInH(core.entry(term, index)),
      isCommitted: !core.isCommitted(term, index) || newModel.isCommitted(term, index),
    };
  },
});

/** What a step does to the leaders' logs. */
export const logsFollow = (model: Model, newModel: Model, state: State, next: State): boolean =>
  leads(next)
    ? LogsFollowLeader(model, newModel, state, next)
    : OtherLogsUnchanged(model, newModel, NO_TERM);

/** The view at position `position` in the queue of `id` is that of `state`. */
export const hasViewOf = (model: Model, id: ServerId, position: number, state: State): boolean =>
  last(state) >= base(state) &&
  sameView(model.view(id, position), viewOf(state, model.view(id, position)));

/** The model has the view and the role of `state` as the memory of `id`. */
export const inMemory = (model: Model, id: ServerId, state: State): boolean =>
  model.now(id) >= 0 &&
  hasViewOf(model, id, model.now(id), state) &&
  model.role(id) === roleOf(state);

/** The state has the invariant of one server, and its log is in the model. */
export const matchesModel = (model: Model, config: KernelConfig, state: State): boolean =>
  ServerInvariant(model, config, state) && LogIsInModel(model, state);

/**
 * The state matches a valid model, and is the one in the server's memory, so it can take a step.
 */
export const isCurrentState = (model: Model, config: KernelConfig, state: State): boolean =>
  matchesModel(model, config, state) && isValid(model) && inMemory(model, config.id, state);

/** What the event asserts is true. */
export const eventIsTrue = (model: Model, id: ServerId, event: Event): boolean =>
  event.kind === "message"
    ? MessageIsTrue(model, event.message)
    : event.kind !== "persisted" || hasEnded(model, id, event);

/** The server's current state takes a step that keeps the contract's rules and its invariant. */
export const isContractStep = (
  model: Model,
  config: KernelConfig,
  state: State,
  event: Event,
): boolean =>
  isCurrentState(model, config, state) &&
  StepKeepsRules(model, config, state, event) &&
  ServerInvariant(model, config, after(config, state, event));

/**
 * The model went from `model` to `newModel` by actions of `id`, which kept its views up to `to`.
 */
export const advances = (model: Model, newModel: Model, id: ServerId, to: number): boolean =>
  ModelGrows(model, newModel) && isValid(newModel) && QueuesKept(model, newModel, id, to);

/** The model advanced by actions of `id` that only added views to its queue. */
export const addsViews = (model: Model, newModel: Model, id: ServerId): boolean =>
  advances(model, newModel, id, model.now(id)) &&
  newModel.done(id) === model.done(id) &&
  model.now(id) <= newModel.now(id);

/** The message waits for the write of `view`, whose end will make it true. */
export const waits = (id: ServerId, view: View, it: Effect): boolean =>
  it.kind === "send" && !it.early && isPromised(id, view, it.message);

/**
 * If this effect sends a message, the message is true now, or waits for the write of the view at
 * `position`, which will make it true.
 */
export const sendIsTrue = (
  model: Model,
  id: ServerId,
  position: number,
  effects: readonly Effect[],
  effectIndex: number,
): boolean =>
  !sendsAt(effects, effectIndex) ||
  waits(id, model.view(id, position), at(effects, effectIndex)) ||
  MessageIsTrue(model, messageAt(effects, effectIndex));

/** `write`, or the lack of one, takes the disk from `state` to `next`. */
export const writeLeadsTo = (state: State, next: State, write: PersistEffect | null): boolean =>
  write === null
    ? NeedsNoWrite(state, next)
    : WriteStores(state, next, write) &&
      write.currentTerm === next.currentTerm &&
      write.lastIndex === last(next) &&
      write.lastTerm === lastTermOrZero(next);

const lastTermOrZero = (state: State): number => (last(state) >= base(state) ? lastTerm(state) : 0);

/** Each message of the step is true in the model after the step, or will be when it leaves. */
export const SendsAreTrue = predicate({
  takes: "Model Config State Event",
  all: "Int",
  body: (newModel, config, state, event, effectIndex) =>
    sendIsTrue(
      newModel,
      config.id,
      newModel.now(config.id),
      step(config, state, event).effects,
      effectIndex,
    ),
});
