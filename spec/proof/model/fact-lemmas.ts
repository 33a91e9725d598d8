/** Each formula of `facts.ts` follows from the invariant of the model. */

import { all, first } from "../../statement/logic.ts";
import { ALL, define, fold, type Lemma, lemma, type Model, unfold, value } from "../tactics.ts";
import { isPending, lastCommitTerm, Quorum, SERVERS } from "./definitions.ts";
import {
  commitsReachBack,
  committedArePlaces,
  committedIsALog,
  committedTermsGrow,
  currentLogIsComplete,
  foundingStays,
  isBehind,
  logComesFromLeaders,
  logsMatch,
  memoryOf,
  noQuorumIsBehind,
  oneLeader,
  serverKnows,
  storedWasSent,
  termsGrow,
  winnerIsFirst,
} from "./facts.ts";
import {
  CommittedIsALeadersLog,
  DisksKeepAcknowledged,
  HighestCommits,
  keepsAcknowledged,
  knowEntry,
  knowModel,
  knowMove,
  knowQueue,
  knowRole,
  LaterLeadersHave,
  LeaderLogShape,
  LeadersWereElected,
  LogMatching,
  ModelInvariant,
  OneVoteRequestPerTerm,
  ViewsFollowRules,
  ViewsHaveCommitted,
} from "./invariant.ts";
import {
  countVotes,
  inBothQuorums,
  inCommitQuorum,
  LeaderCompleteness,
  laterLeaderHasCommittedPrefix,
  laterVotersAreNear,
  leaderCompletenessHolds,
  leaderHasCommittedEntries,
  NoNearCommitAfter,
  winnersTermHasNoLeader,
} from "./leader-completeness.ts";
import { leadersHadEntryBefore } from "./preservation.ts";

const given = (model: Model, ..._others: unknown[]): boolean => ModelInvariant(model);

export const logsBeginWithFoundingEntry = lemma({
  takes: "Model Int",
  given,
  shows: foundingStays,
  proof(model, term) {
    knowModel(model);
    unfold(CommittedIsALeadersLog, model);
    unfold(LeaderLogShape, model, 0, 0);
    unfold(LeaderLogShape, model, term, 0);
    unfold(LeaderLogShape, model, lastCommitTerm(model), 0);
  },
});

export const atMostOneLeaderPerTerm = lemma({
  takes: "Model Name Name Int",
  given,
  shows: oneLeader,
  proof(model, server, other, term) {
    knowModel(model);
    unfold(LeadersWereElected, model, term, server);
    unfold(LeadersWereElected, model, term, other);
  },
});

export const logMatchesCreatorsLog = lemma({
  takes: "Model Int",
  given,
  shows: logComesFromLeaders,
  proof(model, term) {
    knowModel(model);
    unfold(LogMatching, model, term, ALL);
  },
});

export const leadersLogsMatch = lemma({
  takes: "Model Int Int",
  given,
  shows: logsMatch,
  proof(model, term, otherTerm) {
    logMatchesCreatorsLog(model, term);
    logMatchesCreatorsLog(model, otherTerm);
  },
});

export const termsInLogNeverFall = lemma({
  takes: "Model Int",
  given,
  shows: termsGrow,
  proof(model, term) {
    const falls = (index: number): boolean =>
      !all(
        0,
        index + 1,
        (earlier) => model.entry(term, earlier).term <= model.entry(term, index).term,
      );
    const index = value(() => first(0, model.last(term) + 1, falls));
    knowModel(model);
    unfold(LogMatching, model, term, index);
    unfold(LogMatching, model, model.entry(term, index).term, ALL);
  },
});

export const storedIsWithinLeadersLog = lemma({
  takes: "Model Name Int",
  given,
  shows: storedWasSent,
  proof(model, id, term) {
    knowModel(model);
    unfold(DisksKeepAcknowledged, model, id, term, 0);
  },
});

export const commitCoversEarlierIndexes = lemma({
  takes: "Model Int Int Int",
  given,
  shows: commitsReachBack,
  proof(model, term, laterTerm, index) {
    knowModel(model);
    unfold(HighestCommits, model, term, laterTerm, index);
    unfold(HighestCommits, model, laterTerm, laterTerm, ALL);
  },
});

export const logsMatchCommittedLog = lemma({
  takes: "Model Int",
  given,
  shows: committedIsALog,
  proof(model, term) {
    knowModel(model);
    unfold(CommittedIsALeadersLog, model);
    leadersLogsMatch(model, term, lastCommitTerm(model));
  },
});

export const committedTermsNeverFall = lemma({
  takes: "Model",
  given,
  shows: committedTermsGrow,
  proof(model) {
    knowModel(model);
    unfold(CommittedIsALeadersLog, model);
    termsInLogNeverFall(model, lastCommitTerm(model));
  },
});

export const committedEntriesHaveCreators = lemma({
  takes: "Model",
  given,
  shows: committedArePlaces,
  proof(model) {
    knowModel(model);
    unfold(CommittedIsALeadersLog, model);
    logMatchesCreatorsLog(model, lastCommitTerm(model));
  },
});

export const upToDateLogHasLastCommit = lemma({
  takes: "Model Int Int",
  given,
  shows: currentLogIsComplete,
  proof(model, term, index) {
    knowModel(model);
    unfold(CommittedIsALeadersLog, model);
    logsBeginWithFoundingEntry(model, term);
    laterLeaderHasCommittedPrefix(model, lastCommitTerm(model), model.lastCommitted, term);
    unfold(LeaderLogShape, model, term, index);
    unfold(LeaderLogShape, model, term, model.lastCommitted);
  },
});

/** An inner induction along the queue, from the disk to the view `position`. */
export const pendingViewsKeepAcknowledged: Lemma<"Model Name Int Int Int", ""> = lemma({
  takes: "Model Name Int Int Int",
  rank: (model, id, position) => position - model.done(id),
  given: (model, id, position) => ModelInvariant(model) && isPending(model, id, position),
  shows: (model, id, position, term, index) => ({
    term: model.termOnDisk(id) <= model.view(id, position).term,
    ...keepsAcknowledged(model, id, model.view(id, position), term, index),
  }),
  proof(model, id, position, term, index) {
    knowModel(model);
    knowQueue(model, id);
    unfold(DisksKeepAcknowledged, model, id, term, index);
    if (position === model.done(id)) return;
    const before = model.view(id, position - 1);
    const after = model.view(id, position);
    pendingViewsKeepAcknowledged(model, id, position - 1, term, index);
    unfold(ViewsFollowRules, model, id, position);
    leadersHadEntryBefore(model, model, term, index, after.term, before.term);
    if (LaterLeadersHave(model, term, index, after.term))
      unfold(LaterLeadersHave, model, term, index, after.term, after.term);
    knowMove(model, before, after, index);
  },
});

export const memoryAgreesWithHistory = lemma({
  takes: "Model Name Int",
  given,
  shows: serverKnows,
  proof(model, id, term) {
    const { term: ownTerm, commit } = memoryOf(model, id);
    knowModel(model);
    knowRole(model, id);
    unfold(HighestCommits, model, ownTerm, term, commit - 1);
    unfold(ViewsHaveCommitted, model, id, model.now(id));
    leaderHasCommittedEntries(model, term);
    storedIsWithinLeadersLog(model, id, ownTerm);
    pendingViewsKeepAcknowledged(model, id, model.now(id), ownTerm, model.stored(id, ownTerm));
  },
});

export const winnersTermHasNoLog = lemma({
  takes: "Model Name Members",
  given,
  shows: winnerIsFirst,
  proof(model, id, members) {
    if (value(() => winnerIsFirst(model, id, members))) return;
    const { term, last, lastTerm } = memoryOf(model, id);
    knowModel(model);
    knowRole(model, id);
    winnersTermHasNoLeader(model, id, countVotes(model, id, term));
    unfold(OneVoteRequestPerTerm, model, id, term, last - 1, lastTerm, 0, 0);
  },
});

const thoseBehind = define(SERVERS, "Model", (model) => ({
  has: (server) => isBehind(model, server),
}));

/** The last commit may have counted later voters, but only near ones. */
export const everyQuorumHasUpToDateServer = lemma({
  takes: "Model Members",
  given,
  shows: noQuorumIsBehind,
  proof(model, members) {
    if (value(() => noQuorumIsBehind(model, members))) return;
    const term = lastCommitTerm(model);
    const commitIndex = model.lastCommitted;
    const quorum = thoseBehind(model);
    knowModel(model);
    unfold(CommittedIsALeadersLog, model);
    logsBeginWithFoundingEntry(model, 0);
    fold(Quorum, model.committed(commitIndex), quorum);
    if (commitIndex === 0)
      return knowQueue(
        model,
        inBothQuorums(model.committed(commitIndex), quorum, model.committed(commitIndex), quorum),
      );

    const server = inCommitQuorum(model, term, commitIndex, model.committed(commitIndex), quorum);
    const { term: ownTerm, lastTerm } = memoryOf(model, server);
    const upToTerm = Math.max(term, ownTerm);
    leaderCompletenessHolds(model, upToTerm);
    fold(NoNearCommitAfter, model, term, commitIndex, term, (otherTerm, index) =>
      unfold(HighestCommits, model, otherTerm, otherTerm, index),
    );
    laterVotersAreNear(
      model,
      term,
      commitIndex,
      term,
      model.commit(term, commitIndex).index,
      term,
      upToTerm,
    );
    fold(LaterLeadersHave, model, term, commitIndex, ownTerm, (laterTerm) =>
      unfold(LeaderCompleteness, model, upToTerm, term, commitIndex, laterTerm),
    );
    knowQueue(model, server);
    pendingViewsKeepAcknowledged(model, server, model.now(server), term, commitIndex);
    knowEntry(model, lastTerm, commitIndex);
  },
});
