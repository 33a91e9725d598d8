/** The reads of snapshots for peers. The transport cannot time them: it has not been called yet. */
import * as Effect from "effect/Effect";
import type { ServerId } from "../../kernel/index.ts";

export class PeerReads {
  /** A peer appears once for each read. */
  readonly #peers: ServerId[] = [];

  has(peer: ServerId): boolean {
    return this.#peers.includes(peer);
  }

  track<A, E, R>(peer: ServerId, read: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    return Effect.acquireUseRelease(
      Effect.sync(() => this.#peers.push(peer)),
      () => read,
      () => Effect.sync(() => this.#peers.splice(this.#peers.indexOf(peer), 1)),
    );
  }
}
