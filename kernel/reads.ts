/**
 * Reads that need no entry in the log (ReadIndex). Thesis §6.4: the leader remembers its commit
 * index, makes sure with a round of heartbeats that no other leader has replaced it, and lets the
 * read be answered once the state machine has applied that index. Followers ask their leader.
 *
 * One round serves all reads that were asked before it began. Its context is made of these reads,
 * so the state needs no counter. Every read is answered or rejected.
 * TLA+: Read, ReadAtFollower, TakeReads, ContextOf, AcknowledgeReads, HandleReadIndexRequest,
 * HandleReadIndexResponse, AbandonReads.
 */
import { assert } from "./assert.ts";
import { hasCommittedInTerm } from "./commit.ts";
import { isQuorumOf } from "./configuration.ts";
import type { Event } from "./events.ts";
import { sendHeartbeats } from "./heartbeat.ts";
import { mayGiveLease } from "./lease.ts";
import type { ReadIndexRequest, ReadIndexResponse, ReadName } from "./messages.ts";
import { withServer } from "./quorum.ts";
import { type LeaderReads, leaderRole, type Role } from "./state.ts";
import {
  asLeader,
  envelope,
  ignore,
  reject,
  resetTimer,
  sendEarly,
  type Transition,
  update,
  updateLeader,
} from "./transition.ts";
import type { KernelConfig, LogIndex, ServerId } from "./types.ts";

/** The reads of a new leader: none. */
export const noReads: LeaderReads = { round: null, waiting: [], lease: false };

/**
 * A client asks this server for a read. The leader accepts it; a follower forwards it. Only few
 * reads may be pending, because a round of heartbeats can carry the names of all of them.
 */
export function onRead(t: Transition, { read }: Extract<Event, { kind: "read" }>): void {
  const { role, leaderId } = t.state;
  if (typeof read !== "string") return reject(t, "read", "malformed");
  if (role.kind === "leader") {
    const name = { origin: t.config.id, read };
    if (isPending(role.reads, name)) return reject(t, "read", "repeated", { read });
    if (hasTooMany(t, role.reads, name)) return reject(t, "read", "overloaded", { read });
    return acceptRead(t, role.reads, name);
  }
  if (role.kind !== "follower" || leaderId === null)
    return reject(t, "read", "not-leader", { read });
  if (role.reads.includes(read)) return reject(t, "read", "repeated", { read });
  if (role.reads.length >= mostPending(t.config)) {
    return reject(t, "read", "overloaded", { read });
  }
  if (role.reads.length === 0) resetTimer(t, "heartbeat");
  update(t, { role: { ...role, reads: [...role.reads, read] } });
  forward(t, leaderId, read);
}

/** A follower asks on behalf of its client. */
export function handleReadIndexRequest(t: Transition, message: ReadIndexRequest): void {
  const leader = leaderRole(t.state);
  const name = { origin: message.from, read: message.read };
  if (leader === null) return ignore(t, "not-leader", `read ${message.read}`);
  if (isPending(leader.reads, name)) return ignore(t, "repeated-read", message.read);
  // The follower will ask again.
  if (hasTooMany(t, leader.reads, name)) return ignore(t, "too-many-reads", message.from);
  if (!confirmsItself(t, message)) return acceptRead(t, leader.reads, name);
  // The follower must apply up to the index, so it needs to hear of that commit.
  sendHeartbeats(t, message.from);
  answer(t, name, t.state.commitIndex);
}

/**
 * Whether a follower's request alone confirms its read, because the follower and the leader are a
 * quorum. The request shows what a response to a heartbeat would: its sender was still in this term
 * after the read was asked. A late or repeated request shows that too, but only for the read that
 * it names.
 */
function confirmsItself({ config, state }: Transition, { from }: ReadIndexRequest): boolean {
  if (config.pairReads !== true) return false;
  return hasCommittedInTerm(state) && isQuorumOf(state, [config.id, from]);
}

function acceptRead(t: Transition, reads: LeaderReads, name: ReadName): void {
  updateLeader(t, { reads: { ...reads, waiting: [...reads.waiting, name] } });
  serveReads(t);
}

/** Answers the waiting reads if there is a lease. If not, starts the next round for them. */
export function serveReads(t: Transition): void {
  const { reads } = asLeader(t, "only a leader serves reads");
  // A new leader has all committed entries, but does not know yet which ones are committed (§6.4).
  if (reads.waiting.length === 0 || !hasCommittedInTerm(t.state)) return;
  const { commitIndex: index } = t.state;
  if (reads.lease) {
    updateLeader(t, { reads: { ...reads, waiting: [] } });
    for (const name of reads.waiting) answer(t, name, index);
  } else if (reads.round === null) {
    const context = contextOf(reads.waiting, t.config.id);
    const givesLease = mayGiveLease(t, context);
    const round = { context, index, reads: reads.waiting, acknowledgedBy: [], givesLease };
    updateLeader(t, { reads: { ...reads, round, waiting: [] } });
    if (givesLease) resetTimer(t, "lease");
    sendHeartbeats(t);
    confirmReads(t);
  }
}

/**
 * The context of a round for `reads`. A late response to an earlier round must not confirm a read
 * that was asked after that response was sent.
 *
 * A host never uses the name of a read twice, so one read of the leader's own makes the context
 * unique. A forwarded read does not, because a follower may forward it again after it was answered.
 * If there are only such reads, the context has all of them: then an earlier round with the same
 * context was for the same reads.
 */
function contextOf(reads: readonly ReadName[], self: ServerId): readonly ReadName[] {
  const own = reads.find(({ origin }) => origin === self);
  return own === undefined ? reads : [own];
}

/** Peer `from` has responded to a heartbeat with this context. */
export function acknowledgeReads(
  t: Transition,
  from: ServerId,
  context: readonly ReadName[],
): void {
  const { reads } = asLeader(t, "only a leader has a round of reads");
  if (reads.round === null || !isSameContext(reads.round.context, context)) return;
  const acknowledgedBy = withServer(reads.round.acknowledgedBy, from);
  updateLeader(t, { reads: { ...reads, round: { ...reads.round, acknowledgedBy } } });
  confirmReads(t);
}

/** Answers the reads of the round once a quorum of the configuration in force has responded. */
export function confirmReads(t: Transition): void {
  const { reads } = asLeader(t, "only a leader confirms reads");
  const { round } = reads;
  if (round === null) return;
  if (!isQuorumOf(t.state, [t.config.id, ...round.acknowledgedBy])) return;
  updateLeader(t, { reads: { ...reads, round: null, lease: round.givesLease } });
  for (const name of round.reads) answer(t, name, round.index);
  serveReads(t);
}

/** Answers a read of the leader's own client, or responds to the follower that asked. */
function answer(t: Transition, { origin, read }: ReadName, index: LogIndex): void {
  if (origin === t.config.id) t.effects.push({ kind: "read-ready", read, index });
  else sendEarly(t, { kind: "read-index-response", ...envelope(t, origin), read, index });
}

/** The leader has confirmed a read that this follower forwarded. */
export function handleReadIndexResponse(t: Transition, message: ReadIndexResponse): void {
  const { role } = t.state;
  const { read, index } = message;
  if (role.kind !== "follower" || !role.reads.includes(read)) {
    return ignore(t, "unknown-read", read);
  }
  update(t, { role: { ...role, reads: role.reads.filter((other) => other !== read) } });
  t.effects.push({ kind: "read-ready", read, index });
}

/**
 * Forwards all unanswered reads again, because messages may be lost. A follower waits as long as
 * its leader does between two heartbeats. So without losses, a read costs one request and one
 * answer.
 */
export function forwardReadsAgain(t: Transition): void {
  const { role, leaderId } = t.state;
  const reads = role.kind === "follower" ? role.reads : [];
  if (reads.length === 0) return ignore(t, "not-leader", "heartbeat timeout");
  assert(leaderId !== null, "reads wait for a leader that is known");
  for (const read of reads) forward(t, leaderId, read);
  resetTimer(t, "heartbeat");
}

function forward(t: Transition, leaderId: ServerId, read: string): void {
  sendEarly(t, { kind: "read-index-request", ...envelope(t, leaderId), read });
}

/**
 * Rejects the pending reads of this server's own clients, because it gives up `role`. Reads that
 * followers forwarded are left to them: they will notice that the leader is gone.
 */
export function abandonReads(t: Transition, role: Role): void {
  if (role.kind === "follower") {
    for (const read of role.reads) reject(t, "read", "leader-lost", { read });
  } else if (role.kind === "leader") {
    for (const { origin, read } of pendingOf(role.reads)) {
      if (origin === t.config.id) reject(t, "read", "leader-lost", { read });
    }
  }
}

/** All reads that the leader has not answered, in the order they were asked. */
function pendingOf({ round, waiting }: LeaderReads): readonly ReadName[] {
  return [...(round?.reads ?? []), ...waiting];
}

/** Whether the server that asks for `name` has as many reads pending here as it may have. */
function hasTooMany({ config }: Transition, reads: LeaderReads, name: ReadName): boolean {
  const others = pendingOf(reads).filter(({ origin }) => origin === name.origin);
  return others.length >= mostPending(config);
}

/** A host written before `maxPendingReads` existed does not set it, and has no limit. */
function mostPending({ maxPendingReads = Number.POSITIVE_INFINITY }: KernelConfig): number {
  return maxPendingReads;
}

function isPending(reads: LeaderReads, name: ReadName): boolean {
  return pendingOf(reads).some((other) => isSame(other, name));
}

function isSame(a: ReadName, b: ReadName): boolean {
  return a.origin === b.origin && a.read === b.read;
}

function isSameContext(a: readonly ReadName[], b: readonly ReadName[]): boolean {
  return a.length === b.length && a.every((name, at) => isSame(name, b[at] as ReadName));
}
