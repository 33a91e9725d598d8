/** When a server last heard each peer, so that leadership goes to one that answers. */
import type { ServerId, State } from "../../kernel/index.ts";
import type { PeerStatus } from "../interfaces/server.ts";
import type { Timing } from "../interfaces/timers.ts";

/** A healthy peer answers each heartbeat. One may be late. */
const HEARTBEATS = 2;

export class LastHeard {
  readonly #times = new Map<ServerId, number>();
  readonly #usualMs: number;
  readonly #startedAt: number;
  readonly #electionTimeout: number;
  /** The last leader that this server has followed, unless it has led since. */
  #followed: ServerId | null = null;
  #silentLeader: ServerId | undefined;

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
    this.#silentLeader = isSilent ? last : undefined;
  }

  /** As `Route.silentLeader`. */
  get silentLeader(): ServerId | undefined {
    return this.#silentLeader;
  }

  /** As `Route.expectsLeader`. */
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
