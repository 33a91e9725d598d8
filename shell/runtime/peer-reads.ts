/** The reads of snapshots for peers. The transport cannot time them: it has not been called yet. */
import * as Effect from "effect/Effect";
import type { ServerId } from "../../kernel/index.ts";

export class PeerReads {
  /** Only the latest read for a peer counts: one of an abandoned transfer may still hang. */
  readonly #latest = new Map<ServerId, symbol>();

  has(peer: ServerId): boolean {
    return this.#latest.has(peer);
  }

  track<A, E, R>(peer: ServerId, read: Effect.Effect<A, E, R>): Effect.Effect<A, E, R> {
    const own = Symbol();
    const begin = Effect.sync(() => this.#latest.set(peer, own));
    const end = Effect.sync(() => {
      if (this.#latest.get(peer) === own) this.#latest.delete(peer);
    });
    return Effect.andThen(begin, Effect.ensuring(read, end));
  }
}
