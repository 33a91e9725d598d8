/**
 * Leader Completeness and Election Safety, also across changes of members. Both follow from the
 * invariant of one state of the model. `../README.md` tells the argument in words.
 *
 * Entries are ordered by term and then by index. Two sets of voters are *near* if each quorum of
 * one shares a server with each quorum of the other. The *base* is the entry that an argument
 * starts from, mostly the last entry of a candidate.
 */
import type { ServerId } from "../../../kernel/index.ts";
import {
  byNearness,
  define,
  fold,
  inBoth,
  isNear,
  type Lemma,
  lemma,
  type Model,
  predicate,
  unfold,
} from "../tactics.ts";
import type { CoreEntry } from "./core.ts";
import {
  agree,
  hasCommitted,
  isBefore,
  lastCommitTerm,
  Quorum,
  SERVERS,
  votersOfCommit,
} from "./definitions.ts";
import { leaderCreated, leaderHas, memoryOf } from "./facts.ts";
import {
  CandidatesHaveAcknowledged,
  ChangesFollowCommits,
  CommitsHaveQuorums,
  CommittedIsALeadersLog,
  HighestCommits,
  HistoryInvariant,
  knowEntry,
  knowModel,
  knowRole,
  LaterLeadersHave,
  LeaderLogShape,
  LeadersHaveAcknowledged,
  LeadersWereElected,
  LogMatching,
  ModelInvariant,
  OneVotePerTerm,
  OneVoteRequestPerTerm,
} from "./invariant.ts";
import type { Servers } from "./types.ts";

/** Each leader up to `upToTerm` has each entry that the leader of an earlier term committed. */
export const LeaderCompleteness = predicate({
  takes: "Model Int",
  all: "Int Int Int",
  body: (model, upToTerm, term, commitIndex, laterTerm) =>
    !(
      model.hasCommit(term, commitIndex) &&
      term < laterTerm &&
      laterTerm <= upToTerm &&
      model.hasLeader(laterTerm)
    ) || leaderHas(model, laterTerm, term, commitIndex),
});

/**
 * No leader up to `upToTerm` has committed an entry that comes after the base entry with a quorum
 * of voters that are near the base entry's voters.
 */
export const NoNearCommitAfter = predicate({
  takes: "Model Int Int Int",
  all: "Int Int",
  body: (model, baseTerm, baseIndex, upToTerm, term, commitIndex) =>
    !(
      model.hasCommit(term, commitIndex) &&
      term <= upToTerm &&
      isBefore(baseTerm, baseIndex, term, commitIndex)
    ) || !isNear(model.entry(baseTerm, baseIndex).config, votersOfCommit(model, term, commitIndex)),
});

/** Returns a server that is in both sets, if they are quorums of entries with near voters. */
export function inBothQuorums(
  entry: CoreEntry,
  quorum: Servers,
  otherEntry: CoreEntry,
  otherQuorum: Servers,
): ServerId {
  if (Quorum(entry, quorum)) unfold(Quorum, entry, quorum);
  if (Quorum(otherEntry, otherQuorum)) unfold(Quorum, otherEntry, otherQuorum);
  byNearness(entry.config, otherEntry.config);
  return inBoth(entry.config, quorum.has, otherEntry.config, otherQuorum.has);
}

/**
 * Returns a server that is in `quorum`, and in the quorum that committed the entry (term,
 * commitIndex), if their voters are near.
 */
export function inCommitQuorum(
  model: Model,
  term: number,
  commitIndex: number,
  it: CoreEntry,
  quorum: Servers,
): ServerId {
  const { index, quorum: commitQuorum } = model.commit(term, commitIndex);
  const server = inBothQuorums(it, quorum, model.entry(term, index), commitQuorum);
  unfold(CommitsHaveQuorums, model, term, commitIndex, server);
  return server;
}

/**
 * Take the last entry with which a leader was elected, and assume Leader Completeness for earlier
 * terms. Then no earlier leader has committed an entry after that one with voters near that entry's
 * voters.
 *
 * This is the argument of §5.4.3 of the Raft paper. The quorum of such a commit would share a
 * server with the quorum of the election, so the leader would have had the committed entry.
 */
export const electionMissesNoNearCommit = lemma({
  takes: "Model Int Int",
  given: (model, leaderTerm, upToTerm) =>
    HistoryInvariant(model) &&
    model.hasLeader(leaderTerm) &&
    LeaderCompleteness(model, upToTerm) &&
    leaderTerm - 1 <= upToTerm,
  shows: (model, leaderTerm) =>
    NoNearCommitAfter(
      model,
      model.entry(leaderTerm, model.election(leaderTerm).index).term,
      model.election(leaderTerm).index,
      leaderTerm - 1,
    ),
  proof(model, leaderTerm, upToTerm) {
    const { index, quorum } = model.election(leaderTerm);
    const base = model.entry(leaderTerm, index);
    unfold(HistoryInvariant, model);
    knowEntry(model, leaderTerm, index);
    fold(NoNearCommitAfter, model, base.term, index, leaderTerm - 1, (term, commitIndex) => {
      if (!model.hasCommit(term, commitIndex)) return;
      fold(LaterLeadersHave, model, term, commitIndex, leaderTerm - 1, (laterTerm) =>
        unfold(LeaderCompleteness, model, upToTerm, term, commitIndex, laterTerm),
      );
      unfold(
        LeadersHaveAcknowledged,
        model,
        inCommitQuorum(model, term, commitIndex, base, quorum),
        term,
        commitIndex,
        leaderTerm,
      );
      knowEntry(model, leaderTerm, commitIndex);
      knowEntry(model, base.term, commitIndex);
    });
  },
});

/**
 * If no entry after the base entry was committed by voters near the base entry's, then every entry
 * after it has voters near the base entry's. This is for entries and commits up to the term
 * `noCommitUpTo`, and assumes Leader Completeness up to there.
 *
 * To get two changes away from the base, a leader would first have to commit with the voters that
 * are one change away, and those are near. The proof is an induction back along the log. Where that
 * log branched off before the base, the two entries swap their roles.
 */
export const laterVotersAreNear: Lemma<"Model Int Int Int Int Int Int", ""> = lemma({
  takes: "Model Int Int Int Int Int Int",
  rank: (_model, _baseTerm, baseIndex, _term, index) => baseIndex + index,
  given: (model, baseTerm, baseIndex, term, index, noCommitUpTo, completeUpTo) => ({
    state:
      HistoryInvariant(model) &&
      LeaderCompleteness(model, completeUpTo) &&
      NoNearCommitAfter(model, baseTerm, baseIndex, noCommitUpTo) &&
      noCommitUpTo <= completeUpTo,
    places:
      leaderCreated(model, baseTerm, baseIndex) &&
      leaderCreated(model, term, index) &&
      !isBefore(term, index, baseTerm, baseIndex) &&
      term <= noCommitUpTo,
  }),
  shows: (model, baseTerm, baseIndex, term, index) =>
    isNear(model.entry(baseTerm, baseIndex).config, model.entry(term, index).config),
  proof(model, baseTerm, baseIndex, term, index, noCommitUpTo, completeUpTo) {
    const { term: previousTerm, config } = model.entry(term, index - 1);
    byNearness(model.entry(baseTerm, baseIndex).config, config);
    if (baseTerm === term && baseIndex === index) return;
    unfold(HistoryInvariant, model);
    knowEntry(model, baseTerm, baseIndex);
    knowEntry(model, term, index);
    knowEntry(model, term, index - 1);
    if (isBefore(previousTerm, index - 1, baseTerm, baseIndex)) {
      electionMissesNoNearCommit(model, term, completeUpTo);
      laterVotersAreNear(
        model,
        previousTerm,
        index - 1,
        baseTerm,
        baseIndex,
        term - 1,
        completeUpTo,
      );
    } else {
      laterVotersAreNear(
        model,
        baseTerm,
        baseIndex,
        previousTerm,
        index - 1,
        noCommitUpTo,
        completeUpTo,
      );
      unfold(ChangesFollowCommits, model, term, index, baseIndex);
      unfold(
        NoNearCommitAfter,
        model,
        baseTerm,
        baseIndex,
        noCommitUpTo,
        term,
        model.commitAtAppend(term, index),
      );
    }
  },
});

/**
 * Leader Completeness, up to any term: a leader has each entry that the leader of an earlier term
 * committed, whatever changes of members lie between.
 *
 * By induction on terms. Suppose that the leader was elected with a last entry that comes before
 * the committed one. Then the voters of the commit are near the voters of the election
 * (`laterVotersAreNear`), which `electionMissesNoNearCommit` rules out. Otherwise the creator of
 * that last entry had the committed entry, and Log Matching hands it on.
 */
export const leaderCompletenessHolds: Lemma<"Model Int", ""> = lemma({
  takes: "Model Int",
  rank: (_model, upToTerm) => upToTerm,
  given: (model) => HistoryInvariant(model),
  shows: (model, upToTerm) => LeaderCompleteness(model, upToTerm),
  proof: (model, upToTerm) =>
    fold(LeaderCompleteness, model, upToTerm, (term, commitIndex, laterTerm) => {
      if (
        !(
          model.hasCommit(term, commitIndex) &&
          term < laterTerm &&
          laterTerm <= upToTerm &&
          model.hasLeader(laterTerm)
        )
      )
        return;
      const baseIndex = model.election(laterTerm).index;
      const baseTerm = model.entry(laterTerm, baseIndex).term;
      unfold(HistoryInvariant, model);
      knowEntry(model, laterTerm, baseIndex);
      unfold(CommitsHaveQuorums, model, term, commitIndex, "");
      leaderCompletenessHolds(model, laterTerm - 1);
      if (isBefore(baseTerm, baseIndex, term, commitIndex)) {
        electionMissesNoNearCommit(model, laterTerm, laterTerm - 1);
        laterVotersAreNear(
          model,
          baseTerm,
          baseIndex,
          term,
          model.commit(term, commitIndex).index,
          laterTerm - 1,
          laterTerm - 1,
        );
        unfold(NoNearCommitAfter, model, baseTerm, baseIndex, laterTerm - 1, term, commitIndex);
      }
      unfold(LeaderCompleteness, model, laterTerm - 1, term, commitIndex, baseTerm);
      knowEntry(model, term, commitIndex);
      knowEntry(model, baseTerm, commitIndex);
      knowEntry(model, baseTerm, baseIndex);
    }),
});

/**
 * If the leader of `term` has committed an index, the leader of that or any later term has the same
 * log up to the index. This is Leader Completeness joined with Log Matching.
 */
export const laterLeaderHasCommittedPrefix = lemma({
  takes: "Model Int Int Int",
  given: (model) => HistoryInvariant(model),
  shows: (model, term, commitIndex, laterTerm) =>
    !(model.hasCommit(term, commitIndex) && term <= laterTerm && model.hasLeader(laterTerm)) ||
    agree(model, term, laterTerm, commitIndex),
  proof(model, term, commitIndex, laterTerm) {
    unfold(HistoryInvariant, model);
    leaderCompletenessHolds(model, laterTerm);
    unfold(LeaderCompleteness, model, laterTerm, term, commitIndex, laterTerm);
    unfold(CommitsHaveQuorums, model, term, commitIndex, "");
    unfold(LogMatching, model, laterTerm, commitIndex);
  },
});

/**
 * The log of a term's leader begins with the committed log, as far as leaders of that term or
 * earlier ones have committed it. This is Leader Completeness in the form that other lemmas use.
 */
export const leaderHasCommittedEntries = lemma({
  takes: "Model Int",
  given: (model) => ModelInvariant(model),
  shows: (model, term) =>
    !model.hasLeader(term) || hasCommitted(model, term, model.highestCommit(term)),
  proof(model, term) {
    const commitIndex = model.highestCommit(term);
    knowModel(model);
    unfold(HighestCommits, model, term, term, commitIndex);
    unfold(CommittedIsALeadersLog, model);
    unfold(LeaderLogShape, model, term, 0);
    unfold(LogMatching, model, lastCommitTerm(model), commitIndex);
    laterLeaderHasCommittedPrefix(model, model.committed(commitIndex).term, commitIndex, term);
  },
});

/** The last entry in the memory of `id`. Its voters are those that the server counts. */
export const lastEntryOf = (model: Model, id: ServerId): CoreEntry =>
  model.entry(memoryOf(model, id).lastTerm, memoryOf(model, id).last - 1);

/** Each server of the set has a vote on record for `id`, in the present term of `id`. */
export const AllVoted = predicate({
  takes: "Model Name Servers",
  all: "Name",
  body: (model, id, quorum, server) =>
    !quorum.has(server) || model.voted(server, memoryOf(model, id).term, id),
});

/** Whether `id` is a candidate, and the set is a quorum of its voters that has voted for it. */
export const hasWon = (model: Model, id: ServerId, quorum: Servers): boolean =>
  model.role(id) === "candidate" &&
  Quorum(lastEntryOf(model, id), quorum) &&
  AllVoted(model, id, quorum);

const votersFor = define(SERVERS, "Model Name Int", (model, id, term) => ({
  has: (server) => model.voted(server, term, id),
}));

/** Shows that the voters of `id` in its term `term` are a quorum, and returns them. */
export function countVotes(model: Model, id: ServerId, term: number): Servers {
  const quorum = votersFor(model, id, term);
  fold(Quorum, lastEntryOf(model, id), quorum);
  fold(AllVoted, model, id, quorum);
  return quorum;
}

/**
 * Election Safety: if a candidate has the votes of a quorum, its term has no leader yet. Also, the
 * candidate's term is on its disk.
 *
 * The voters of an earlier winner would be near the candidate's voters (`laterVotersAreNear`). So
 * the two quorums would share a server, which votes only once in a term.
 */
export const winnersTermHasNoLeader = lemma({
  takes: "Model Name Servers",
  given: (model, id, quorum) => ModelInvariant(model) && hasWon(model, id, quorum),
  shows: (model, id) =>
    !model.hasLeader(memoryOf(model, id).term) && model.termOnDisk(id) === memoryOf(model, id).term,
  proof(model, id, quorum) {
    const { term: ownTerm, lastTerm: baseTerm, last } = memoryOf(model, id);
    const baseIndex = last - 1;
    const own = model.entry(baseTerm, baseIndex);
    knowModel(model);
    knowRole(model, id);
    const member = inBothQuorums(own, quorum, own, quorum);
    unfold(AllVoted, model, id, quorum, member);
    unfold(OneVotePerTerm, model, member, ownTerm, id, id);
    if (!model.hasLeader(ownTerm)) return;

    leaderCompletenessHolds(model, ownTerm);
    unfold(OneVoteRequestPerTerm, model, id, ownTerm, baseIndex, baseTerm, baseIndex, baseTerm);
    fold(NoNearCommitAfter, model, baseTerm, baseIndex, ownTerm - 1, (term, commitIndex) => {
      if (!model.hasCommit(term, commitIndex)) return;
      const server = inCommitQuorum(model, term, commitIndex, own, quorum);
      fold(LaterLeadersHave, model, term, commitIndex, ownTerm, (laterTerm) =>
        unfold(LeaderCompleteness, model, ownTerm, term, commitIndex, laterTerm),
      );
      unfold(AllVoted, model, id, quorum, server);
      unfold(
        CandidatesHaveAcknowledged,
        model,
        server,
        term,
        commitIndex,
        id,
        ownTerm,
        baseIndex,
        baseTerm,
      );
      knowEntry(model, baseTerm, commitIndex);
    });
    const { index, quorum: otherQuorum } = model.election(ownTerm);
    const other = model.entry(ownTerm, index);
    knowEntry(model, ownTerm, index);
    electionMissesNoNearCommit(model, ownTerm, ownTerm);
    if (isBefore(baseTerm, baseIndex, other.term, index))
      laterVotersAreNear(model, baseTerm, baseIndex, other.term, index, ownTerm - 1, ownTerm);
    else laterVotersAreNear(model, other.term, index, baseTerm, baseIndex, ownTerm - 1, ownTerm);
    const voter = inBothQuorums(own, quorum, other, otherQuorum);
    unfold(AllVoted, model, id, quorum, voter);
    unfold(LeadersWereElected, model, ownTerm, voter);
    unfold(OneVotePerTerm, model, voter, ownTerm, id, model.leader(ownTerm));
  },
});
