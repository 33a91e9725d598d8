/**
 * Why a leader's read index is fresh. `oldModel` is the model when the read was asked, and `model`
 * is a later state of it.
 */

import { ModelGrows, precedes } from "../cluster/predicates.ts";
import {
  define,
  fold,
  isQuorumOf,
  type Lemma,
  lemma,
  type Model,
  predicate,
  unfold,
} from "../tactics.ts";
import { lastCommitTerm, Quorum, SERVERS } from "./definitions.ts";
import { leaderCreated, memoryOf } from "./facts.ts";
import {
  CommitsHaveQuorums,
  CommittedIsALeadersLog,
  DisksMatchHistory,
  HighestCommits,
  knowEntry,
  knowModel,
  knowRole,
  LeaderLogShape,
  LeadersWereElected,
  ModelInvariant,
  OneVotePerTerm,
} from "./invariant.ts";
import {
  electionMissesNoNearCommit,
  inBothQuorums,
  lastEntryOf,
  laterVotersAreNear,
  leaderCompletenessHolds,
  leaderHasCommittedEntries,
} from "./leader-completeness.ts";

/** No leader up to `term` has committed beyond `index`. */
export const coversUpTo = (oldModel: Model, term: number, index: number): boolean =>
  oldModel.highestCommit(term) <= index;

/** No leader after `term` has committed more than those up to `term`. */
export const isLatest = (oldModel: Model, term: number): boolean =>
  oldModel.lastCommitted <= oldModel.highestCommit(term);

/** Learns that `isLatest`, unless the last commit is by a leader after `term`. */
export function knowLastCommit(oldModel: Model, term: number): void {
  knowModel(oldModel);
  unfold(CommittedIsALeadersLog, oldModel);
  unfold(CommitsHaveQuorums, oldModel, lastCommitTerm(oldModel), oldModel.lastCommitted, "");
  unfold(HighestCommits, oldModel, lastCommitTerm(oldModel), term, oldModel.lastCommitted);
  unfold(HighestCommits, oldModel, term, term, 0);
}

/** No server of the set has voted in a term after `term`, up to `upToTerm`. */
export const NoLaterVotes = predicate({
  takes: "Model Servers Int Int",
  all: "Name Int Name",
  body: (oldModel, quorum, term, upToTerm, server, laterTerm, candidate) =>
    !quorum.has(server) ||
    laterTerm <= term ||
    upToTerm < laterTerm ||
    !oldModel.voted(server, laterTerm, candidate),
});

/**
 * Let `id` be a leader now. If, at some earlier moment, no server of one of its quorums had voted
 * in a later term (up to `upToTerm`), then no such term had a leader at that moment.
 *
 * The voters of the first later leader would be near those of `id`, so it would have needed a vote
 * from that quorum.
 */
export const noLaterLeaderWithoutVotes: Lemma<"Model Model Name Servers Int Int", ""> = lemma({
  takes: "Model Model Name Servers Int Int",
  rank: (_oldModel, _model, _id, _quorum, _upToTerm, laterTerm) => laterTerm,
  given: (oldModel, model, id, quorum, upToTerm, laterTerm) => ({
    leads:
      precedes(oldModel, model) &&
      ModelInvariant(model) &&
      model.role(id) === "leader" &&
      laterTerm <= upToTerm,
    quorum:
      Quorum(lastEntryOf(model, id), quorum) &&
      NoLaterVotes(oldModel, quorum, memoryOf(model, id).term, upToTerm),
  }),
  shows: (oldModel, model, id, _quorum, _upToTerm, laterTerm) =>
    laterTerm <= memoryOf(model, id).term || !oldModel.hasLeader(laterTerm),
  proof(oldModel, model, id, quorum, upToTerm, laterTerm) {
    const term = memoryOf(model, id).term;
    if (laterTerm <= term || !oldModel.hasLeader(laterTerm)) return;
    const { index, quorum: electors } = oldModel.election(laterTerm);
    const base = oldModel.entry(laterTerm, index);
    knowModel(oldModel);
    knowModel(model);
    knowRole(model, id);
    knowEntry(oldModel, laterTerm, index);
    unfold(LeaderLogShape, oldModel, base.term, index);
    noLaterLeaderWithoutVotes(oldModel, model, id, quorum, upToTerm, base.term);
    unfold(ModelGrows, oldModel, model, "", "", laterTerm, 0, 0);
    knowEntry(model, laterTerm, index);
    leaderCompletenessHolds(model, laterTerm);
    electionMissesNoNearCommit(model, laterTerm, laterTerm);
    laterVotersAreNear(model, base.term, index, term, model.last(term), laterTerm - 1, laterTerm);
    const server = inBothQuorums(base, electors, lastEntryOf(model, id), quorum);
    unfold(LeadersWereElected, oldModel, laterTerm, server);
    unfold(
      NoLaterVotes,
      oldModel,
      quorum,
      term,
      upToTerm,
      server,
      laterTerm,
      oldModel.leader(laterTerm),
    );
  },
});

/** The servers whose disks have no term after `term`. */
const notBeyond = define(SERVERS, "Model Int", (oldModel, term) => ({
  has: (server) => oldModel.termOnDisk(server) <= term,
}));

/** Whether `id` leads, and a quorum of its voters had no term after `term` in `oldModel`. */
const isConfirmed = (oldModel: Model, model: Model, id: string, term: number): boolean =>
  isQuorumOf(lastEntryOf(model, id).config, notBeyond(oldModel, term).has) &&
  model.role(id) === "leader";

/**
 * The argument for ReadIndex (§6.4 of the thesis), about a read that was asked in `oldModel`.
 *
 * `term`: the server's disk then had no later term than the server has now. `covers`: if a leader
 * has an entry of its own term at `index`, at or after its commit index, then no leader up to its
 * term had committed beyond `index`. `latest`: if a quorum of the leader's voters had no later term
 * on disk, then no later leader had committed more.
 */
export const readIndexCoversCommits = lemma({
  takes: "Model Model Name Int Int",
  given: (oldModel, model) => precedes(oldModel, model) && ModelInvariant(model),
  shows(oldModel, model, id, term, index) {
    const { term: ownTerm, commit } = memoryOf(model, id);
    const isOwn =
      model.role(id) === "leader" && leaderCreated(model, ownTerm, index) && commit - 1 <= index;
    return {
      term: oldModel.termOnDisk(id) <= ownTerm,
      covers: !isOwn || coversUpTo(oldModel, ownTerm, index),
      latest:
        !isConfirmed(oldModel, model, id, term) || term !== ownTerm || isLatest(oldModel, term),
    };
  },
  proof(oldModel, model, id, term, index) {
    const { term: ownTerm } = memoryOf(model, id);
    knowModel(model);
    knowRole(model, id);
    unfold(ModelGrows, oldModel, model, id, "", ownTerm, 0, 0);
    leaderHasCommittedEntries(model, ownTerm);
    unfold(HighestCommits, model, ownTerm, ownTerm, 0);
    unfold(LeaderLogShape, model, ownTerm, index);
    unfold(LeaderLogShape, model, ownTerm, model.highestCommit(ownTerm));
    if (!isConfirmed(oldModel, model, id, term) || term !== ownTerm) return;
    const quorum = notBeyond(oldModel, term);
    knowLastCommit(oldModel, term);
    fold(Quorum, lastEntryOf(model, id), quorum);
    fold(
      NoLaterVotes,
      oldModel,
      quorum,
      term,
      lastCommitTerm(oldModel),
      (server, laterTerm, candidate) => {
        unfold(DisksMatchHistory, oldModel, server);
        unfold(OneVotePerTerm, oldModel, server, laterTerm, candidate, candidate);
      },
    );
    noLaterLeaderWithoutVotes(
      oldModel,
      model,
      id,
      quorum,
      lastCommitTerm(oldModel),
      lastCommitTerm(oldModel),
    );
  },
});
