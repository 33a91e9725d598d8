/**
 * Whether a server still has a leader, and a leader still has its cluster.
 * "If a server receives a RequestVote request within the minimum election timeout of hearing from a
 * current leader, it does not update its term or grant its vote" (thesis §4.2.3).
 * "A leader in Raft steps down if an election timeout elapses without a successful round of
 * heartbeats to a majority of its cluster" (§6.2). Implementations call this CheckQuorum.
 * TLA+: leaderContact, HasLeader, HearLeader, MinimumElectionTimeout, CheckQuorum.
 */

import { withNewRound } from "./catch-up.ts";
import { isQuorumOf } from "./configuration.ts";
import { givePromise, withoutPromise } from "./lease-promise.ts";
import { leaderRole, type Peer, withoutBlockedCandidate } from "./state.ts";
import { becomeFollower } from "./term.ts";
import { ignore, resetTimer, type Transition, update, updateLeader } from "./transition.ts";
import type { ServerId } from "./types.ts";

/** Whether this server leads, or has heard a leader within the minimum election timeout. */
export function hasLeader(t: Transition): boolean {
  return t.state.role.kind === "leader" || t.state.leaderContact;
}

/** Whether this server disregards RequestVote now: by its settings, or because it promised to. */
export function refusesVotes(t: Transition): boolean {
  const { leaderContact, leasePromise } = t.state;
  return (t.config.checkQuorum && hasLeader(t)) || (leaderContact && leasePromise !== undefined);
}

/**
 * Follows `leaderId`, which sent a message as leader of the current term. "If AppendEntries RPC
 * received from new leader: convert to follower" (Figure 3.1). Returns false and changes nothing if
 * the term has another leader, which cannot happen while all servers are correct. `promise` is
 * what the leader asks for a lease, if anything.
 */
export function hearLeader(
  t: Transition,
  leaderId: ServerId,
  promise: number | null = null,
): boolean {
  const { leaderId: known } = t.state;
  if (known !== null && known !== leaderId) {
    ignore(t, "second-leader-of-term", `${leaderId} in term ${t.state.currentTerm}`);
    return false;
  }
  becomeFollower(t, leaderId);
  t.state = withoutBlockedCandidate(t.state);
  if (promise !== null) givePromise(t, promise);
  resetTimer(t, "election", promise ?? 0);
  // Only PreVote, CheckQuorum and a lease promise need `leaderContact`. Else it stays false.
  if (t.config.preVote || t.config.checkQuorum || t.state.leasePromise !== undefined) {
    update(t, { leaderContact: true });
    resetTimer(t, "minimum-election", promise ?? 0);
  }
  return true;
}

/** The server has not heard its leader for the minimum election timeout, and may vote again. */
export function onMinimumElectionTimeout(t: Transition): void {
  if (!t.state.leaderContact) ignore(t, "no-leader-contact");
  else t.state = { ...withoutPromise(t.state), leaderContact: false };
}

/**
 * Steps down unless the leader heard a quorum since its last election timeout. Without
 * `checkQuorum` it only notes who was silent, because a membership change asks for that.
 */
export function checkQuorum(t: Transition): void {
  const leader = leaderRole(t.state);
  if (leader === null) return;
  const heard = leader.peers.filter((peer) => peer.silentFor === 0).map((peer) => peer.id);
  if (t.config.checkQuorum && !isQuorumOf(t.state, [t.config.id, ...heard])) {
    return becomeFollower(t, null);
  }
  const peers = leader.peers.map(
    (peer): Peer => ({ ...peer, silentFor: peer.silentFor === 0 ? 1 : 2 }),
  );
  updateLeader(t, { peers: peers.map((peer) => withNewRound(t.state, peer)) });
  resetTimer(t, "election");
}
