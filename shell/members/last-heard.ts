/** Which peers a server has heard, and when. */

import type { Timing } from "../../host/index.ts";
import type { ServerId, State } from "../../kernel/index.ts";
import type { PeerStatus } from "../base/status.ts";

/**
 * A peer is reported as silent after so many heartbeat intervals. A healthy peer answers each
 * heartbeat, but one answer may be late.
 */
const HEARTBEATS = 2;

/** When a server last heard each peer, so that leadership goes to one that answers. */
export class LastHeard {
  readonly #times = new Map<ServerId, number>();
  readonly #usualMs: number;
  readonly #startedAt: number;
  readonly #electionTimeout: number;
  /** The last leader that this server has followed, unless it has led since. */
  #followed: ServerId | null = null;
  /**
   * The leader that this server followed before the present one, if it had been silent for an
   * election timeout when it was replaced.
   */
  silentLeader: ServerId | undefined;

  constructor({ heartbeatInterval, electionTimeout }: Timing, now: number) {
    this.#electionTimeout = electionTimeout;
    this.#usualMs = HEARTBEATS * heartbeatInterval;
    this.#startedAt = now;
  }

  heard(peer: ServerId, now: number): void {
    this.#times.set(peer, now);
  }

  stepped({ leaderId, role }: State, now: number): void {
    const last = this.#followed;
    const followed = role.kind === "leader" ? null : (leaderId ?? last);
    if (followed === last) return;
    this.#followed = followed;
    const isSilent = last !== null && this.silentMs(last, now) >= this.#electionTimeout;
    this.silentLeader = isSilent ? last : undefined;
  }

  /**
   * Whether this server has heard the last leader that it followed less than an election timeout
   * ago. If it has followed none, or has led since, the time counts from the server's start.
   */
  expectsLeader(now: number): boolean {
    const last = this.#followed;
    const silentMs = last === null ? now - this.#startedAt : this.silentMs(last, now);
    return silentMs < this.#electionTimeout;
  }

  silentMs(peer: ServerId, now: number): number {
    return now - (this.#times.get(peer) ?? this.#startedAt);
  }

  /** The same peers, with `silentMs` for each that has missed heartbeats. */
  annotate(peers: readonly PeerStatus[], now: number): readonly PeerStatus[] {
    return peers.map((peer) => {
      const silentMs = Math.round(this.silentMs(peer.id, now));
      return silentMs > this.#usualMs ? { ...peer, silentMs } : peer;
    });
  }
}
