/**
 * PreVote: a server asks whether it could win an election before it starts one with a new term.
 * Thesis §9.6. Nobody promises anything, so no term or vote changes and nothing is stored.
 * TLA+: PreVoteTimeout, SendPreVoteRequest, HandlePreVoteRequest, HandlePreVoteResponse.
 */
import { noteBlockedCandidate } from "./blocked-candidate.ts";
import { configurationOf, isQuorumOf } from "./configuration.ts";
import { startElection } from "./election.ts";
import { hasLeader, refusesVotes } from "./leader-contact.ts";
import { isLogUpToDate, lastIndex, lastTerm } from "./log.ts";
import type { PreVoteRequest, PreVoteResponse } from "./messages.ts";
import { isVoter, otherVoters, withServer } from "./quorum.ts";
import { removalOf } from "./removal.ts";
import { becomeCandidate } from "./term.ts";
import { envelope, ignore, sendEarly, type Transition, update } from "./transition.ts";

/** Becomes a pre-candidate, and asks all other voters. */
export function startPreVote(t: Transition): void {
  const { config } = t;
  becomeCandidate(t, { kind: "pre-candidate", votesGranted: [config.id] });
  if (isQuorumOf(t.state, [config.id])) return startElection(t);
  sendPreVoteRequests(t);
}

/** Asks all other voters. A learner does so only to learn whether it was removed. */
export function sendPreVoteRequests(t: Transition): void {
  const { config } = t;
  for (const to of otherVoters(configurationOf(t.state), config.id)) {
    sendEarly(t, {
      kind: "pre-vote-request",
      from: config.id,
      to,
      term: t.state.currentTerm + 1,
      lastLogIndex: lastIndex(t.state.log),
      lastLogTerm: lastTerm(t.state.log),
    });
  }
}

/**
 * Grants a pre-vote if the sender's next term is new here, its log is up-to-date, and this server
 * defends no leader. It may go to a server that is no member here, as a vote may (§4.1).
 * A granted response repeats the term of the request, which may be far above this server's own. A
 * refusal carries this server's term, so that the sender can catch up.
 */
export function handlePreVoteRequest(t: Transition, message: PreVoteRequest): void {
  const { currentTerm, log } = t.state;
  const voteGranted =
    message.term > currentTerm &&
    isLogUpToDate(log, message.lastLogIndex, message.lastLogTerm) &&
    !defendsLeader(t, message);
  const reply = envelope(t, message.from);
  const term = voteGranted ? message.term : currentTerm;
  const removal = voteGranted ? {} : removalOf(t.state, message.from);
  sendEarly(t, { kind: "pre-vote-response", ...reply, term, voteGranted, ...removal });
  noteBlockedCandidate(t, message);
}

/**
 * Whether this server refuses a pre-vote because it leads or hears a leader. A sender that is in a
 * later term shows that this leader is out of date. Without CheckQuorum such a leader never steps
 * down by itself, and its heartbeats may reach nobody who could tell it.
 */
function defendsLeader(t: Transition, message: PreVoteRequest): boolean {
  const isSenderAhead = message.term > t.state.currentTerm + 1;
  return isSenderAhead ? refusesVotes(t) : hasLeader(t);
}

/** Counts a pre-vote for the next term. A quorum of them starts the election. */
export function handlePreVoteResponse(t: Transition, message: PreVoteResponse): void {
  const { role, currentTerm } = t.state;
  if (role.kind !== "pre-candidate") return ignore(t, "not-campaigning", "no pre-vote is running");
  if (!message.voteGranted) return ignore(t, "vote-refused");
  if (!isVoter(configurationOf(t.state), message.from)) return ignore(t, "not-a-voter");
  const campaign = currentTerm + 1;
  if (message.term < campaign) return ignore(t, "stale-term", `pre-vote for ${message.term}`);
  if (message.term > campaign) return ignore(t, "impossible-term", `pre-vote for ${message.term}`);
  const votesGranted = withServer(role.votesGranted, message.from);
  update(t, { role: { kind: "pre-candidate", votesGranted } });
  if (isQuorumOf(t.state, votesGranted)) startElection(t);
}
