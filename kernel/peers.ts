/**
 * What a leader remembers of each peer, and how much it may send before the peer answers.
 * Thesis §3.5 (nextIndex, matchIndex), §10.2.2 (pipelining). TLA+: matchIndex.
 */
import { assert } from "./assert.ts";
import { withRound } from "./catch-up.ts";
import { configurationOf } from "./configuration.ts";
import type { Event } from "./events.ts";
import { otherMembers } from "./quorum.ts";
import { leaderRole, type Peer } from "./state.ts";
import { asLeader, ignore, type Transition } from "./transition.ts";
import type { KernelConfig, LogIndex, ServerId } from "./types.ts";

/**
 * The peers of the configuration in force. Those in `known` stay as they are; the leader probes new
 * ones from `nextIndex` on.
 */
export function trackPeers(
  t: Transition,
  known: readonly Peer[],
  nextIndex: LogIndex,
): readonly Peer[] {
  const peers = [...otherMembers(configurationOf(t.state), t.config.id)].sort();
  return peers
    .map((id) => known.find((peer) => peer.id === id) ?? newPeer(id, nextIndex))
    .map((peer) => withRound(t.state, peer, peer.roundEnd ?? nextIndex));
}

function newPeer(id: ServerId, nextIndex: LogIndex): Peer {
  return { id, matchIndex: 0, nextIndex, mode: "probe", inFlight: [], silentFor: 2 };
}

/** The leader's peer `id`. Undefined if the server does not lead or has no such peer. */
export function peerOf(t: Transition, id: ServerId): Peer | undefined {
  return leaderRole(t.state)?.peers.find((peer) => peer.id === id);
}

/** How far a member has stored the leader's log, as far as the leader knows. */
export function matchIndexOf(t: Transition, member: ServerId): LogIndex {
  const peer = peerOf(t, member);
  assert(peer !== undefined, "a leader tracks every other member");
  return peer.matchIndex;
}

/**
 * The leader itself, and the peers that it has heard since its second-to-last election timeout. The
 * last timeout would be too strict: just after it, no peer has had the time to answer. A peer that
 * has become unreachable since its answer does not count.
 */
export function heardLately(t: Transition): readonly ServerId[] {
  const { peers } = asLeader(t, "only a leader knows who answered");
  const heard = peers.filter((peer) => peer.silentFor < 2 && !peer.isUnreachable);
  return [t.config.id, ...heard.map((peer) => peer.id)];
}

/** Replaces the peer that has the same name. */
export function setPeer(t: Transition, changed: Peer): void {
  const leader = asLeader(t, "only a leader tracks peers");
  assert(changed.matchIndex < changed.nextIndex, "matchIndex < nextIndex");
  const peers = leader.peers.map((peer) => (peer.id === changed.id ? changed : peer));
  t.state = { ...t.state, role: { ...leader, peers } };
}

/**
 * Marks the peer that sent a response as heard, and returns it. If this server does not lead or has
 * no such peer, reports the response as ignored and returns undefined.
 */
export function answeringPeer(t: Transition, id: ServerId): Peer | undefined {
  const peer = peerOf(t, id);
  if (peer === undefined) {
    ignore(t, leaderRole(t.state) === null ? "not-leader" : "unknown-peer", `answer of ${id}`);
    return undefined;
  }
  if (peer.silentFor === 0 && !peer.isUnreachable) return peer;
  const { isUnreachable: _, ...reachable } = peer;
  const heard: Peer = { ...reachable, silentFor: 0 };
  setPeer(t, heard);
  return heard;
}

/** Whether the leader must wait for an answer before it sends this peer more. */
export function isWindowFull({ maxInFlight, maxCharsInFlight }: KernelConfig, peer: Peer): boolean {
  const { mode, inFlight } = peer;
  if (mode === "snapshot") return true;
  if (inFlight.length >= (mode === "probe" ? 1 : maxInFlight)) return true;
  const chars = inFlight.reduce((sum, message) => sum + message.chars, 0);
  return inFlight.length > 0 && chars >= maxCharsInFlight;
}

/**
 * The connection to a peer broke, so all messages in flight count as lost. After pipelining, the
 * leader continues after `matchIndex`. A probe keeps its guess: `matchIndex` may still be 0, and
 * starting there would resend the whole log. For a snapshot, the host reports the outcome itself.
 */
export function onPeerUnreachable(
  t: Transition,
  { peer: id }: Extract<Event, { kind: "peer-unreachable" }>,
): void {
  const peer = peerOf(t, id);
  if (peer === undefined) return ignore(t, "unknown-peer", id);
  if (peer.mode === "snapshot") return ignore(t, "awaits-snapshot", id);
  const nextIndex = peer.mode === "probe" ? peer.nextIndex : peer.matchIndex + 1;
  setPeer(t, { ...peer, mode: "probe", nextIndex, inFlight: [], isUnreachable: true });
}
