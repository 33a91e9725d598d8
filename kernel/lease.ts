/**
 * Leases: for a short time after a round of heartbeats, a leader knows by its clock alone that no
 * other leader can exist. Every follower that responded refuses votes for the minimum election
 * timeout (lease-promise.ts). The lease timer starts before the heartbeats leave, and is shorter by
 * as much as clocks may differ. Thesis §6.4.1. TLA+: UsesLeases, MayLease, WithoutLease,
 * LeaseTimeout, LeaseSafetyInv.
 */
import type { ReadName } from "./messages.ts";
import { leaderRole } from "./state.ts";
import { asLeader, ignore, type Transition, updateLeader } from "./transition.ts";
import type { KernelConfig } from "./types.ts";

/** Whether leases are on. They need `checkQuorum`: without a promise, only it refuses votes. */
export function usesLeases({ leaseReads, checkQuorum }: KernelConfig): boolean {
  return leaseReads && checkQuorum;
}

/**
 * Whether the round of reads that begins now, with this context, may give a lease. Two things
 * prevent it:
 * - A leadership transfer, now or earlier in this term. In the target's election, servers vote even
 *   if they hear this leader (§4.2.3).
 * - A context without a read of the leader's own. Only such a read makes the context unique.
 *   Otherwise a late response to an earlier round could count. It may come from a follower whose
 *   promise ends before our timer.
 */
export function mayGiveLease(t: Transition, context: readonly ReadName[]): boolean {
  const { transferTo, sentTimeoutNow } = asLeader(t, "only a leader gets a lease");
  const isUnique = context.some(({ origin }) => origin === t.config.id);
  return isUnique && usesLeases(t.config) && transferTo === null && !sentTimeoutNow;
}

/** The lease timer ran out: the lease ends, or the running round will not give one. */
export function onLeaseTimeout(t: Transition): void {
  const reads = leaderRole(t.state)?.reads;
  if (!reads?.lease && !reads?.round?.givesLease) return ignore(t, "no-lease");
  endLease(t);
}

/** Ends the lease. If a round is running, it will not give one. */
export function endLease(t: Transition): void {
  const { reads } = asLeader(t, "only a leader has a lease");
  const round = reads.round === null ? null : { ...reads.round, givesLease: false };
  updateLeader(t, { reads: { ...reads, round, lease: false } });
}
