/**
 * The way from a live quorum to an answered command, in order. One lemma of `../rankings/` shows
 * each milestone, and the next takes it as its premise. The graph of the proof checks that.
 */
import type { Effect, LogIndex, Peer, ServerId, State, Term } from "../../kernel/index.ts";
import { gives } from "../contract/host/books.ts";
import { each, has, last, latest, leads, targetOf, termAt } from "../contract/terms.ts";
import { campaigns, isUpToDate, isVoter, mustJoinIn } from "../statement/progress/contenders.ts";

/**
 * Whether server `id` campaigns, and one of three things holds of `voter`, whose state is `other`:
 * its vote is not needed, its log is no better than that of `id`, or it must begin to campaign too.
 */
export function isFavourite(id: ServerId, s: State, voter: ServerId, other: State): boolean {
  const [index, term] = [last(s), termAt(s, last(s))];
  const isNeeded = isVoter(latest(s).configuration, voter);
  const joinsIn = !campaigns(voter, other) && mustJoinIn(other, index, term);
  return campaigns(id, s) && (!isNeeded || isUpToDate(other, index, term) || joinsIn);
}

/** The step from `s` to `n` wins an election. */
export function winsElection(s: State, n: State): boolean {
  return s.role.kind === "candidate" && leads(n);
}

/** The server leads, and does not hand over. */
export function isInOffice(s: State): boolean {
  return leads(s) && targetOf(s) === null;
}

/** The server leads, and has an uncommitted entry of its own term at `index`. */
export function awaitsCommit(s: State, index: LogIndex): boolean {
  return leads(s) && index > s.commitIndex && has(s, index, s.currentTerm);
}

/** The leader tracks the peer, and knows that it lacks an entry. */
export function lags(s: State, peer: Peer | null): boolean {
  return peer !== null && peer.matchIndex < last(s);
}

/** The leader knows that the peer has stored more than `before`. */
export function gains(before: Peer | null, after: Peer | null): boolean {
  return before !== null && after !== null && after.matchIndex > before.matchIndex;
}

/** The step from `s` to `n` commits the leader's own entry at `index`. */
export function commits(s: State, n: State, index: LogIndex): boolean {
  return awaitsCommit(s, index) && leads(n) && n.commitIndex >= index;
}

/** The effect gives the entry of `index` and `term` to the state machine. */
export function applies(effect: Effect, index: LogIndex, term: Term): boolean {
  return gives(effect, (it) => it.index === index && it.term === term);
}

/** One of the host's `actions` gives the entry of `index` and `term` to the state machine. */
export function handsOut(actions: readonly Effect[], index: LogIndex, term: Term): boolean {
  return !each(actions, (it) => !applies(it, index, term));
}
