/**
 * News of a later term excuses a leader in `office.ts`. That would excuse too much if a server that
 * is cut off could begin a later term at each timeout. So the clause `noLaterTerm` says that each
 * step `keepsThePeace`, apart from those of a live server that has yet to join the leader.
 */

import type { Effect, Event, Message, ServerId, State, Term } from "../../../kernel/index.ts";
import { each } from "../log-words.ts";
import { isQuorum, latest } from "../quorum-words.ts";
import { isNoBetter } from "./contenders.ts";
import { isPreVote } from "./messages.ts";
import { type Rounds, type Step, stateOf } from "./rounds.ts";

/**
 * The step sends no threat, and makes its server no rival. Nothing is claimed of a server outside
 * `up` that is a rival already, gets a threat, runs without PreVote, or `isOutdated`. So if no
 * threat and no rival exist once all of `up` follow, and all servers have PreVote, only an outdated
 * pre-vote can lead to a later term.
 */
export function keepsThePeace(rounds: Rounds, term: Term, step: Step): boolean {
  const up = rounds.up.voters;
  const { id, event, config, state, next, effects } = step;
  const hasCause =
    isRival(state, up, term) ||
    (event.kind === "message" && isThreat(event.message, up, term)) ||
    !config.preVote ||
    isOutdated(rounds, state, event);
  if (hasCause && !up.includes(id)) return true;
  const isHarmless = (it: Effect): boolean =>
    (it.kind !== "send" && it.kind !== "send-snapshot") || !isThreat(it.message, up, term);
  return !isRival(next, up, term) && each(effects, isHarmless);
}

/** The sender is in a later term than `term`, or invites the receiver to begin one. */
export function isAhead(message: Message, term: Term): boolean {
  if (message.kind === "timeout-now-request") return message.term >= term;
  // A request for pre-votes, and a pre-vote, name the term after that of the server that asks.
  if (message.kind === "pre-vote-request") return message.term > term + 1;
  return message.term > term && !isPreVote(message);
}

/** A *threat* is a message that `isAhead`, or a pre-vote for a later term by a server of `up`. */
export const isThreat = (it: Message, up: readonly ServerId[], term: Term): boolean =>
  isAhead(it, term) || (isPreVote(it) && it.term > term && up.includes(it.from));

/** A *rival* is in a later term, or has counted such a pre-vote. */
export function isRival(state: State, up: readonly ServerId[], term: Term): boolean {
  const isSupported = !each(preVotesOf(state), (id) => !up.includes(id));
  return state.currentTerm > term || (state.currentTerm === term && isSupported);
}

export const preVotesOf = ({ role }: State): readonly ServerId[] =>
  role.kind === "pre-candidate" ? role.votesGranted : [];

/**
 * The server has missed so many changes of members that it needs nobody of `up` for a quorum, and
 * it counts a pre-vote that its giver would now refuse, because that has the better log. For
 * example, it has asked with a log that was not yet on its disk, and has then restarted without it.
 */
export function isOutdated({ cluster, up }: Rounds, state: State, event: Event): boolean {
  if (event.kind !== "message" || !isPreVote(event.message)) return false;
  const wouldGrant = (id: ServerId): boolean => isNoBetter(stateOf(cluster, id), state);
  return (
    state.configurations.length > 0 &&
    isQuorum(latest(state).configuration, (id) => !up.voters.includes(id)) &&
    !(wouldGrant(event.message.from) && each(preVotesOf(state), wouldGrant))
  );
}
