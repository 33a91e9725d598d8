/**
 * A server that has made a promise to the leader of `term` votes in no later term, unless a leader
 * has invited a successor by TimeoutNow. `inviteTerm` is the first term from `term` on whose leader
 * may have done so, or 0.
 */

import type { ServerId } from "../../../kernel/index.ts";
import { leads } from "../../contract/terms.ts";
import { diskOf, lastCommitTerm, Quorum, SERVERS } from "../model/definitions.ts";
import {
  DisksMatchHistory,
  knowModel,
  LeadersWereElected,
  ModelInvariant,
  OneVotePerTerm,
} from "../model/invariant.ts";
import { lastEntryOf } from "../model/leader-completeness.ts";
import {
  isLatest,
  knowLastCommit,
  NoLaterVotes,
  noLaterLeaderWithoutVotes,
} from "../model/read-index.ts";
import { define, fold, lemma, type Model, predicate, unfold } from "../tactics.ts";
import { backs, LeaseHasQuorum } from "./lease-steps.ts";
import { configurationsMatchModel, growsAt, knowState } from "./monotonicity.ts";
import { isCurrentState, LatestConfigurationMatches, ModelGrows, precedes } from "./predicates.ts";

/** Whether an invitation from an earlier term frees servers to vote in `term`. */
export const isFreed = (inviteTerm: number, term: number): boolean =>
  0 < inviteTerm && inviteTerm < term;

/** Whether a promise to the leader of `term` allows a vote in `voteTerm`. */
export const mayVote = (term: number, inviteTerm: number, voteTerm: number): boolean =>
  voteTerm <= term || isFreed(inviteTerm, voteTerm);

/** The server has no vote on record in a term after `term`, except in terms after an invitation. */
export const CastsNoLaterVote = predicate({
  takes: "Model Name Int Int",
  all: "Int Name",
  body: (model, server, term, inviteTerm, voteTerm, candidate) =>
    voteTerm < 0 ||
    !model.voted(server, voteTerm, candidate) ||
    mayVote(term, inviteTerm, voteTerm),
});

/**
 * Whether the disk of `server` in `newModel` has no term after `term`, or else the server had cast
 * no later vote, and its disk has gained none that the promise forbids. The invitation may have
 * moved to the earlier term `newInviteTerm`.
 */
function goesOn(
  model: Model,
  newModel: Model,
  server: ServerId,
  term: number,
  inviteTerm: number,
  newInviteTerm: number,
): boolean {
  const { term: diskTerm, hasVoted } = diskOf(newModel, server);
  const skipsNoTerm =
    newModel.done(server) === model.done(server) + 1 || diskTerm === diskOf(model, server).term;
  const isHarmless =
    newModel.done(server) === model.done(server) ||
    (skipsNoTerm && (!hasVoted || mayVote(term, newInviteTerm, diskTerm)));
  return (
    diskTerm <= term ||
    (CastsNoLaterVote(model, server, term, inviteTerm) &&
      (inviteTerm <= 0 || (0 < newInviteTerm && newInviteTerm <= inviteTerm)) &&
      isHarmless)
  );
}

/**
 * When the model grows, a server still has no vote on record after `term`, except after an
 * invitation, provided that it had none and its disk has gained none, or that its disk has no later
 * term at all. The reason is that only a write adds a vote to the model.
 */
export const promiserStillCastsNoVote = lemma({
  takes: "Model Model Name Int Int Int",
  given: (model, newModel) => precedes(model, newModel) && ModelInvariant(newModel),
  shows: (model, newModel, server, term, inviteTerm, newInviteTerm) =>
    !goesOn(model, newModel, server, term, inviteTerm, newInviteTerm) ||
    CastsNoLaterVote(newModel, server, term, newInviteTerm),
  proof: (model, newModel, server, term, inviteTerm, newInviteTerm) => {
    if (!goesOn(model, newModel, server, term, inviteTerm, newInviteTerm)) return;
    fold(CastsNoLaterVote, newModel, server, term, newInviteTerm, (voteTerm, candidate) => {
      knowModel(model);
      knowModel(newModel);
      unfold(DisksMatchHistory, model, server);
      unfold(DisksMatchHistory, newModel, server);
      unfold(OneVotePerTerm, newModel, server, voteTerm, candidate, candidate);
      unfold(ModelGrows, model, newModel, server, candidate, voteTerm, 0, 0);
      if (CastsNoLaterVote(model, server, term, inviteTerm))
        unfold(CastsNoLaterVote, model, server, term, inviteTerm, voteTerm, candidate);
    });
  },
});

/**
 * Neither the leader nor a server that backs its lease has a vote on record after `term`, except in
 * terms after an invitation.
 */
export const BackersCastNoLaterVote = predicate({
  takes: "Model Config State Event Int Int",
  all: "Name Int Name",
  body: (model, config, state, event, term, inviteTerm, server, voteTerm, candidate) =>
    !model.voted(server, voteTerm, candidate) ||
    mayVote(term, inviteTerm, voteTerm) ||
    (server !== config.id && !backs(config, state, event, server)),
});

const backersOf = define(SERVERS, "Config State Event", (config, state, event) => ({
  has: (server) => server === config.id || backs(config, state, event, server),
}));

/**
 * If a quorum backs a leader's lease, and none of it has voted in a later term except after a later
 * leader's invitation, then no leader of a later term has committed more, now or at any earlier
 * moment. So the leader may answer reads alone.
 *
 * The first later leader would have needed a vote from that quorum, before anybody could invite.
 */
export const leaseExcludesLaterCommits = lemma({
  takes: "Model Model Config State Event State Int Name",
  given: (oldModel, newModel, config, state, event, next, inviteTerm, inviter) => ({
    leads: precedes(oldModel, newModel) && isCurrentState(newModel, config, next) && leads(next),
    quorum:
      LeaseHasQuorum(config, state, event, next) &&
      BackersCastNoLaterVote(newModel, config, state, event, next.currentTerm, inviteTerm),
    invitation:
      inviteTerm === 0 || (next.currentTerm < inviteTerm && newModel.hasLed(inviter, inviteTerm)),
  }),
  shows: (oldModel, _newModel, _config, _state, _event, next) =>
    isLatest(oldModel, next.currentTerm),
  proof: (oldModel, newModel, config, state, event, next, inviteTerm, inviter) => {
    const term = next.currentTerm;
    knowState(newModel, config, next);
    configurationsMatchModel(newModel, config, next);
    unfold(LatestConfigurationMatches, newModel, next);
    unfold(LeaseHasQuorum, config, state, event, next);
    const backers = backersOf(config, state, event);
    const later = inviteTerm === 0 ? lastCommitTerm(oldModel) : inviteTerm;
    fold(Quorum, lastEntryOf(newModel, config.id), backers);
    fold(NoLaterVotes, newModel, backers, term, later, (server, voteTerm, candidate) =>
      unfold(
        BackersCastNoLaterVote,
        newModel,
        config,
        state,
        event,
        term,
        inviteTerm,
        server,
        voteTerm,
        candidate,
      ),
    );
    fold(ModelGrows, newModel, newModel);
    noLaterLeaderWithoutVotes(newModel, newModel, config.id, backers, later, later);
    knowLastCommit(oldModel, term);
    growsAt(oldModel, newModel, later);
    knowModel(newModel);
    unfold(LeadersWereElected, newModel, inviteTerm, inviter);
  },
});
