/** When a server last heard each peer, so that leadership goes to one that answers. */
import type { ServerId } from "../../kernel/index.ts";
import type { PeerStatus } from "../interfaces/server.ts";
import type { Timing } from "../interfaces/timers.ts";

/** A healthy peer answers each heartbeat. One may be late. */
const HEARTBEATS = 2;

export class LastHeard {
  readonly #times = new Map<ServerId, number>();
  readonly #usualMs: number;
  readonly #startedAt: number;

  constructor({ heartbeatInterval }: Timing, now: number) {
    this.#usualMs = HEARTBEATS * heartbeatInterval;
    this.#startedAt = now;
  }

  heard(peer: ServerId, now: number): void {
    this.#times.set(peer, now);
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
