/**
 * A campaign that fails is not in vain. A voter may refuse a candidate because it is in a later
 * term. The candidate then learns that term, so its next campaign can succeed.
 *
 * During a change of members, the candidate may also need the vote of a server that takes itself
 * for no voter, and so never campaigns. If that server has the better log, nobody could ever win.
 * So within a round it no longer `blocks`: unless it has heard of a leader or of a later term, it
 * has become a server that `campaigns`, and `vacancy.ts` applies to it.
 *
 * The claim begins anew at each step in which `server` `isToldToCampaign`, if that server
 * `campaigns` and `other` is a live voter of it. It ends when one of the two crashes, or when
 * `server` leads.
 */
import type { Message, ServerId, State, Term } from "../../../kernel/index.ts";
import { type Clauses, last, leads, termAt } from "../log-words.ts";
import { isVoter, latest } from "../quorum-words.ts";
import { campaigns, mustJoinIn } from "./contenders.ts";
import { isIntact, isToldToCampaign, type Rounds, type Step, stateOf } from "./rounds.ts";

export const ROUNDS_TO_LEARN_A_TERM = 2;
export const ROUNDS_TO_JOIN_IN = 1;

export interface Refusals {
  readonly isOn: boolean;
  /** The round of that step, and the state of `server` and the term of `other` just before it. */
  readonly since: number;
  readonly candidate: State;
  readonly term: Term;
  /** Ever since then, `other` was a server that `blocks`. */
  readonly isBlocked: boolean;
}

export function noRefusals(candidate: State): Refusals {
  return { isOn: false, since: 0, candidate, term: 0, isBlocked: false };
}

export function ofRefusals(rounds: Rounds, refusals: Refusals, late: Message): Clauses {
  const { cluster, server, round } = rounds;
  const { isOn, since, term, isBlocked } = refusals;
  const isAfter = (limit: number): boolean =>
    isOn && round > since + limit && !rounds.wasLate(late);
  return {
    refusalTeachesTerm:
      !isAfter(ROUNDS_TO_LEARN_A_TERM) || stateOf(cluster, server).currentTerm >= term,
    blockerJoinsIn: !isAfter(ROUNDS_TO_JOIN_IN) || !isBlocked,
  };
}

export function refusalsAfterStep(rounds: Rounds, refusals: Refusals, step: Step): Refusals {
  const { cluster, server, other, up, round } = rounds;
  const { id, state, next } = step;
  if (id !== server) {
    const stillBlocks = id !== other || blocks(other, next, refusals.candidate);
    return { ...refusals, isBlocked: refusals.isBlocked && stillBlocks };
  }
  if (!isToldToCampaign(step)) return { ...refusals, isOn: refusals.isOn && !leads(next) };
  const voter = stateOf(cluster, other);
  const isLive = other !== server && up.voters.includes(other) && cluster.isUp(other);
  return {
    isOn: isLive && mustAsk(server, state, other),
    since: round,
    candidate: state,
    term: voter.currentTerm,
    isBlocked: blocks(other, voter, state),
  };
}

/** In a campaign, the server `id` must ask `voter` for its vote. */
export function mustAsk(id: ServerId, state: State, voter: ServerId): boolean {
  if (!isIntact(state) || leads(state)) return false;
  return campaigns(id, state) && isVoter(latest(state).configuration, voter);
}

/** The server has no leader and no later term, refuses the candidate, and does not campaign. */
export function blocks(id: ServerId, state: State, candidate: State): boolean {
  if (!isIntact(state) || !isIntact(candidate) || leads(state) || state.leaderContact) return false;
  return (
    state.currentTerm <= candidate.currentTerm + 1 &&
    mustJoinIn(state, last(candidate), termAt(candidate, last(candidate))) &&
    !campaigns(id, state)
  );
}
