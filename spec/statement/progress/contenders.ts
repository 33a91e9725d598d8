/**
 * Which servers must campaign. With fixed members, those are the voters. While members change, two
 * more kinds may have the only log that can win: a voter that is being removed, and a server that
 * was asked for its vote although it is no voter by its own log. The kernel notes the latter in
 * `blocksCandidate`. TLA+: `MayCampaign` and `NoteBlockedCandidate` of `Raft.tla`.
 */
import type { LogIndex, ServerId, State, Term } from "../../../kernel/index.ts";
import { base, has, last, termAt } from "../log-words.ts";
import { at } from "../logic.ts";
import { isVoter, latest } from "../quorum-words.ts";

/** Whether the server knows any voter. One that joins does not, until it gets a configuration. */
export const knowsVoters = (s: State): boolean => latest(s).configuration.voters.length > 0;

/** Whether `id` was a voter before the latest change, which is not known to be committed. */
function isLeaving(id: ServerId, s: State): boolean {
  const { configurations } = s;
  if (configurations.length < 2 || latest(s).index <= s.commitIndex) return false;
  return isVoter(at(configurations, configurations.length - 2).configuration, id);
}

/** Whether an election may need server `id`. */
export function isEligible(id: ServerId, s: State): boolean {
  const isNeeded = isLeaving(id, s) || s.blocksCandidate === true;
  return isVoter(latest(s).configuration, id) || isNeeded;
}

/** Whether server `id` must campaign at its election timeout, unless it leads. */
export function campaigns(id: ServerId, s: State): boolean {
  const mayCampaign = isEligible(id, s);
  return knowsVoters(s) && mayCampaign;
}

/**
 * Whether a server must begin to campaign when it is asked by a candidate whose log ends with this
 * entry. That log reaches as far as the server has committed, then diverges, and ends in an earlier
 * term than the server's. The server refuses its vote, so without a campaign of its own it could
 * block every election.
 */
export function mustJoinIn(s: State, lastLogIndex: LogIndex, lastLogTerm: Term): boolean {
  return (
    knowsVoters(s) &&
    lastLogIndex >= s.commitIndex &&
    lastLogTerm >= termAt(s, s.commitIndex) &&
    lastLogTerm < termAt(s, last(s)) &&
    !has(s, lastLogIndex, lastLogTerm)
  );
}

/** Whether a log that ends with this entry is at least as up-to-date as that of `s` (§3.6.1). */
export function isUpToDate(s: State, lastLogIndex: LogIndex, lastLogTerm: Term): boolean {
  const own = termAt(s, last(s));
  return lastLogTerm > own || (lastLogTerm === own && lastLogIndex >= last(s));
}

/** Whether the log of `own` is at least as up-to-date as that of `other`. */
export function isNoBetter(other: State, own: State): boolean {
  if (last(other) < base(other) || last(own) < base(own)) return false;
  return isUpToDate(other, last(own), termAt(own, last(own)));
}
