/**
 * When a server that is no voter campaigns. A change that makes it a voter may be stranded in a
 * candidate's log, while a later leader reached only this server. The candidate needs its vote,
 * cannot get it, and refuses every other voter. Then only this server can win.
 *
 * Thesis §4.2.2 has such a rule only for removed servers. With this one, the best log among the
 * servers that campaign either wins, or makes a better log campaign. So a quorum that stays
 * connected can always elect a leader.
 * TLA+: blocksCandidate, NoteBlockedCandidate.
 */
import { configurationOf, mayCampaign } from "./configuration.ts";
import { hasLeader } from "./leader-contact.ts";
import { hasMatchingPrevious, lastTerm, termAt } from "./log.ts";
import type { PreVoteRequest, RequestVoteRequest } from "./messages.ts";
import { resetTimer, type Transition, update } from "./transition.ts";

/**
 * Campaigns from the next election timeout on, if only this server can replace the candidate that
 * asks. A candidate asks only the voters of its own log, so a plain learner is never asked.
 */
export function noteBlockedCandidate(
  t: Transition,
  { term, lastLogIndex, lastLogTerm }: PreVoteRequest | RequestVoteRequest,
): void {
  const { currentTerm, log, commitIndex } = t.state;
  // A sender with a stale term learns the current term from the refusal, and then asks again.
  if (term < currentTerm) return;
  if (hasLeader(t) || mayCampaign(t.state, t.config.id)) return;
  // A server that waits to be added has nobody to ask, and no log that is better than a voter's.
  if (configurationOf(t.state).voters.length === 0) return;
  if (lastLogTerm >= lastTerm(log)) return;
  // A candidate that lacks a committed entry, or only lags, has a better rival that campaigns.
  if (lastLogTerm < termAt(log, commitIndex)) return;
  if (hasMatchingPrevious(log, lastLogIndex, lastLogTerm)) return;
  update(t, { blocksCandidate: true });
  resetTimer(t, "election");
}
