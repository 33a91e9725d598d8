/**
 * The invariant of the model. It mostly records what each action checked. Leader Completeness is no
 * part of it, but follows by induction on terms, in `model-safety.ts`.
 */
import type { ServerId } from "../../../kernel/index.ts";
import type { Clauses } from "../../contract/terms.ts";
import { isSame } from "../../statement/primitives.ts";
import { isNear, type Model, predicate, unfold } from "../tactics.ts";
import type { View } from "./core.ts";
import {
  agree,
  diskOf,
  hasCommitted,
  isMove,
  isPending,
  lastCommitTerm,
  Quorum,
  sameLog,
  votersOfCommit,
} from "./definitions.ts";
import {
  hasNoEntries,
  leaderCreated,
  leaderHas,
  memoryOf,
  shares,
  storedWasSent,
  viewHas,
} from "./facts.ts";

/** Each leader after `term`, up to `upToTerm`, has the entry of `term` at `index`. */
export const LaterLeadersHave = predicate({
  takes: "Model Int Int Int",
  all: "Int",
  body: (model, term, index, upToTerm, laterTerm) =>
    !(term < laterTerm && laterTerm <= upToTerm && model.hasLeader(laterTerm)) ||
    leaderHas(model, laterTerm, term, index),
});

/** A server votes once in a term, and its disk remembers the vote. */
export const OneVotePerTerm = predicate({
  takes: "Model",
  all: "Name Int Name Name",
  body(model, server, term, candidate, rival) {
    const { term: diskTerm, hasVoted, vote } = diskOf(model, server);
    if (!model.voted(server, term, candidate)) return true;
    const isOnDisk = term < diskTerm || (term === diskTerm && hasVoted && vote === candidate);
    return (
      isOnDisk &&
      term <= model.termOnDisk(candidate) &&
      (candidate === rival || !model.voted(server, term, rival))
    );
  },
});

/** A candidate names one last entry for a term. */
export const OneVoteRequestPerTerm = predicate({
  takes: "Model",
  all: "Name Int Int Int Int Int",
  body: (model, candidate, term, lastIndex, lastTerm, otherIndex, otherTerm) =>
    !model.requested(candidate, term, lastIndex, lastTerm) ||
    (term <= model.termOnDisk(candidate) &&
      lastTerm < term &&
      leaderCreated(model, lastTerm, lastIndex) &&
      (!model.requested(candidate, term, otherIndex, otherTerm) ||
        (lastIndex === otherIndex && lastTerm === otherTerm))),
});

/** Up to each entry, a log is that of the leader who made the entry. */
export const LogMatching = predicate({
  takes: "Model",
  all: "Int Int",
  body(model, term, index) {
    const { term: entryTerm } = model.entry(term, index);
    return (
      index < 0 ||
      index > model.last(term) ||
      (0 <= entryTerm && entryTerm <= term && agree(model, term, entryTerm, index))
    );
  },
});

/** A leader's log is the one with which it was elected, and then entries of its own. */
export const LeaderLogShape = predicate({
  takes: "Model",
  all: "Int Int",
  body(model, term, index) {
    const { index: electedAt, quorum } = model.election(term);
    const base = model.entry(term, electedAt);
    return {
      founding:
        model.entry(0, 0).term === 0 &&
        (model.last(term) < 0 || isSame(model.entry(term, 0), model.entry(0, 0))),
      size: model.hasLeader(term)
        ? 1 <= term && 0 <= electedAt && electedAt < model.last(term)
        : hasNoEntries(model, term),
      own:
        !model.hasLeader(term) ||
        leaderCreated(model, term, index) === (electedAt < index && index <= model.last(term)),
      quorum:
        !model.hasLeader(term) ||
        (Quorum(base, quorum) && model.entry(term, electedAt + 1).config === base.config),
    };
  },
});

export const LeadersWereElected = predicate({
  takes: "Model",
  all: "Int Name",
  body: (model, term, server) => ({
    one: model.hasLed(server, term) === (model.hasLeader(term) && model.leader(term) === server),
    term: !model.hasLed(server, term) || term <= model.termOnDisk(server),
    votes:
      !(model.hasLeader(term) && model.election(term).quorum.has(server)) ||
      model.voted(server, term, model.leader(term)),
  }),
});

/** `server` acknowledged an entry of `term`, and no leader up to `upToTerm` lacks it. */
const mustKeep = (
  model: Model,
  server: ServerId,
  term: number,
  index: number,
  upToTerm: number,
): boolean =>
  1 <= index &&
  index <= model.stored(server, term) &&
  leaderCreated(model, term, index) &&
  LaterLeadersHave(model, term, index, upToTerm);

/** The view `view` still has what `server` acknowledged. */
export const keepsAcknowledged = (
  model: Model,
  server: ServerId,
  view: View,
  term: number,
  index: number,
): Clauses => ({
  inTerm:
    index < 1 ||
    index > model.stored(server, term) ||
    term !== view.term ||
    shares(model, view, term, index),
  later: !mustKeep(model, server, term, index, view.term) || viewHas(model, view, term, index),
});

export const DisksKeepAcknowledged = predicate({
  takes: "Model",
  all: "Name Int Int",
  body: (model, server, term, index) => ({
    sent: storedWasSent(model, server, term),
    ...keepsAcknowledged(model, server, diskOf(model, server), term, index),
  }),
});

/** A candidate has each entry that one of its voters owes. */
export const CandidatesHaveAcknowledged = predicate({
  takes: "Model",
  all: "Name Int Int Name Int Int Int",
  body: (model, server, term, index, candidate, laterTerm, lastIndex, lastTerm) =>
    !(
      mustKeep(model, server, term, index, laterTerm) &&
      term < laterTerm &&
      model.voted(server, laterTerm, candidate) &&
      model.requested(candidate, laterTerm, lastIndex, lastTerm)
    ) ||
    (index <= lastIndex && leaderHas(model, lastTerm, term, index)),
});

/** So has a leader. */
export const LeadersHaveAcknowledged = predicate({
  takes: "Model",
  all: "Name Int Int Int",
  body: (model, server, term, index, laterTerm) =>
    !(
      mustKeep(model, server, term, index, laterTerm - 1) &&
      term < laterTerm &&
      model.hasLeader(laterTerm) &&
      model.election(laterTerm).quorum.has(server)
    ) || leaderHas(model, laterTerm, term, index),
});

/** A leader commits an entry of its own, which a quorum has stored. */
export const CommitsHaveQuorums = predicate({
  takes: "Model",
  all: "Int Int Name",
  body(model, term, commitIndex, server) {
    if (!model.hasCommit(term, commitIndex)) return {};
    const { index, quorum } = model.commit(term, commitIndex);
    return {
      own:
        model.hasLeader(term) &&
        1 <= commitIndex &&
        leaderCreated(model, term, commitIndex) &&
        commitIndex <= index &&
        leaderCreated(model, term, index),
      quorum:
        Quorum(model.entry(term, index), quorum) &&
        (!quorum.has(server) || commitIndex <= model.stored(server, term)),
    };
  },
});

/** The voters change to near ones, after the old ones have committed in the same term. */
export const ChangesFollowCommits = predicate({
  takes: "Model",
  all: "Int Int Int",
  body(model, term, changeIndex, index) {
    const old = model.entry(term, changeIndex - 1).config;
    const { config } = model.entry(term, changeIndex);
    if (changeIndex <= 0 || !leaderCreated(model, term, changeIndex) || config === old) return true;
    const commitIndex = model.commitAtAppend(term, changeIndex);
    const isSteady =
      index < commitIndex || changeIndex <= index || model.entry(term, index).config === old;
    return (
      isNear(old, config) &&
      model.hasCommit(term, commitIndex) &&
      votersOfCommit(model, term, commitIndex) === old &&
      isSteady
    );
  },
});

/** All that Leader Completeness rests on. */
export const HistoryInvariant = predicate({
  takes: "Model",
  body: (model) =>
    OneVotePerTerm(model) &&
    OneVoteRequestPerTerm(model) &&
    LogMatching(model) &&
    LeaderLogShape(model) &&
    LeadersWereElected(model) &&
    DisksKeepAcknowledged(model) &&
    CandidatesHaveAcknowledged(model) &&
    LeadersHaveAcknowledged(model) &&
    CommitsHaveQuorums(model) &&
    ChangesFollowCommits(model),
});

/** The committed entries are those of the leader who committed the last of them. */
export const CommittedIsALeadersLog = predicate({
  takes: "Model",
  body: (model) =>
    hasCommitted(model, lastCommitTerm(model), model.lastCommitted) &&
    0 <= model.lastCommitted &&
    isSame(model.committed(0), model.entry(0, 0)) &&
    (model.lastCommitted === 0 || model.hasCommit(lastCommitTerm(model), model.lastCommitted)),
});

export const HighestCommits = predicate({
  takes: "Model",
  all: "Int Int Int",
  body(model, term, otherTerm, index) {
    const { term: entryTerm } = model.committed(model.highestCommit(term));
    return {
      range: 0 <= model.highestCommit(term) && model.highestCommit(term) <= model.lastCommitted,
      isACommit:
        model.highestCommit(term) === 0 ||
        (entryTerm <= term && model.hasCommit(entryTerm, model.highestCommit(term))),
      isHighest: !model.hasCommit(term, index) || index <= model.highestCommit(term),
      grows: otherTerm < term || model.highestCommit(term) <= model.highestCommit(otherTerm),
      isCommitted: model.isCommitted(term, index) === index <= model.highestCommit(term),
    };
  },
});

export const DisksMatchHistory = predicate({
  takes: "Model",
  all: "Name",
  body(model, server) {
    const { term, last, lastTerm } = diskOf(model, server);
    return {
      queue: 0 <= model.done(server) && model.done(server) <= model.now(server),
      term: model.termOnDisk(server) === term,
      ownTermIsStored: term < 1 || lastTerm !== term || last - 1 <= model.stored(server, term),
    };
  },
});

/** Each view names an entry that exists, and follows from the view before it. */
export const ViewsFollowRules = predicate({
  takes: "Model",
  all: "Name Int",
  body(model, server, position) {
    if (!isPending(model, server, position)) return {};
    const view = model.view(server, position);
    return {
      place: leaderCreated(model, view.lastTerm, view.last - 1),
      terms:
        0 <= view.lastTerm &&
        view.lastTerm <= view.term &&
        view.term <= memoryOf(model, server).term,
      move:
        position === model.done(server) ||
        isMove(model, server, model.view(server, position - 1), view),
      commit:
        1 <= view.commit &&
        view.commit <= view.last &&
        view.commit - 1 <= model.highestCommit(view.term),
    };
  },
});

/** Each view has what it calls committed. */
export const ViewsHaveCommitted = predicate({
  takes: "Model",
  all: "Name Int",
  body: (model, server, position) =>
    !isPending(model, server, position) ||
    hasCommitted(
      model,
      model.view(server, position).lastTerm,
      model.view(server, position).commit - 1,
    ),
});

/** The messages that waited for a write are true when they leave. */
export const PromisesAreRecorded = predicate({
  takes: "Model",
  all: "Name Int",
  body(model, server, position) {
    if (position > model.done(server)) return {};
    const view = model.view(server, position);
    return {
      ask:
        view.promise !== "ask" || model.requested(server, view.term, view.last - 1, view.lastTerm),
      grant: view.promise !== "grant" || model.voted(server, view.term, view.vote),
      take: view.promise !== "take" || view.upTo - 1 <= model.stored(server, view.term),
    };
  },
});

/** A candidate keeps the log that it asks with. Its request is queued, or has left. */
export const CandidatesKeepTheirLog = predicate({
  takes: "Model",
  all: "Name Int",
  body(model, server, position) {
    if (model.role(server) !== "candidate") return {};
    const { term, last, lastTerm } = memoryOf(model, server);
    const view = model.view(server, position);
    const isInTerm = isPending(model, server, position) && view.term === term;
    const hasAsked =
      model.requested(server, term, last - 1, lastTerm) && model.voted(server, term, server);
    const willAsk = view.promise === "ask" || model.view(server, position - 1).term === term;
    return {
      isNew: !model.hasLed(server, term),
      log: !isInTerm || sameLog(view, memoryOf(model, server)),
      asks: !isInTerm || (position === model.done(server) ? hasAsked : willAsk),
    };
  },
});

/** A leader's memory has the whole log of its term, and all of its commits. */
export const LeadersHoldTheirLog = predicate({
  takes: "Model",
  all: "Name Int",
  body(model, server, commitIndex) {
    if (model.role(server) !== "leader") return {};
    const { term, last, lastTerm, commit } = memoryOf(model, server);
    return {
      log: model.hasLed(server, term) && lastTerm === term && last - 1 === model.last(term),
      commits: !model.hasCommit(term, commitIndex) || commitIndex < commit,
    };
  },
});

/** The whole invariant. */
export const ModelInvariant = predicate({
  takes: "Model",
  body: (model) =>
    HistoryInvariant(model) &&
    CommittedIsALeadersLog(model) &&
    HighestCommits(model) &&
    DisksMatchHistory(model) &&
    ViewsFollowRules(model) &&
    ViewsHaveCommitted(model) &&
    PromisesAreRecorded(model) &&
    CandidatesKeepTheirLog(model) &&
    LeadersHoldTheirLog(model),
});

export function knowModel(model: Model): void {
  unfold(ModelInvariant, model);
  unfold(HistoryInvariant, model);
}

export function knowEntry(model: Model, term: number, index: number): void {
  unfold(LogMatching, model, term, index);
  unfold(LeaderLogShape, model, term, index);
}

export function knowQueue(model: Model, server: ServerId): void {
  unfold(DisksMatchHistory, model, server);
  unfold(ViewsFollowRules, model, server, model.done(server));
  unfold(ViewsFollowRules, model, server, model.now(server));
}

export function knowRole(model: Model, server: ServerId): void {
  const { term } = memoryOf(model, server);
  knowQueue(model, server);
  unfold(CandidatesKeepTheirLog, model, server, model.done(server));
  unfold(LeadersHoldTheirLog, model, server, model.highestCommit(term));
  unfold(LeadersWereElected, model, term, server);
  unfold(LeaderLogShape, model, term, model.last(term));
}

/** Learns why a move from `before` to `after` keeps the entry `index` of the leader's log. */
export function knowMove(model: Model, before: View, after: View, index: number): void {
  unfold(LogMatching, model, before.lastTerm, index);
  unfold(LogMatching, model, after.term, index);
  unfold(LogMatching, model, before.lastTerm, after.upTo - 1);
  unfold(LogMatching, model, after.term, after.upTo - 1);
}
