/**
 * A write that is proposed or forwarded cannot be taken back, and delays all later ones. So each
 * address has only a few megabytes under way. Its other large writes wait here, where they delay
 * nobody else, and can still be dropped or shed.
 */
import * as Effect from "effect/Effect";
import { FifoSemaphore } from "../../shell/base/fifo-semaphore.ts";
import type { Answer } from "./handler.ts";
import { LoadShedder } from "./load-shedder.ts";
import { withPermits } from "./permits.ts";
import { Problem } from "./problem.ts";

const WINDOW_BYTES = 1 << 22;

interface Window {
  readonly permits: FifoSemaphore;
  /** Its own, because this wait says nothing of the server or of other clients. */
  readonly shedder: LoadShedder;
}

export class LargeWrites {
  readonly #windows = new Map<string, Window>();

  run<A>(client: string, bytes: number, write: (waitedMs: number) => Answer<A>): Answer<A> {
    return Effect.suspend(() => {
      const window = this.#windows.get(client) ?? {
        permits: new FifoSemaphore(WINDOW_BYTES),
        shedder: new LoadShedder(),
      };
      this.#windows.set(client, window);
      const queuedAt = performance.now();
      const begin = Effect.suspend(() => {
        const waitedMs = Math.floor(performance.now() - queuedAt);
        // The proposal stays if its client leaves, so it keeps its room until it ends.
        if (!window.shedder.sheds(waitedMs)) return Effect.uninterruptible(write(waitedMs));
        const detail = "too many large writes wait already";
        return Effect.fail(new Problem({ code: "overloaded", detail }));
      });
      const forget = Effect.sync(() => {
        if (this.#windows.get(client)?.permits.claimed === 0) this.#windows.delete(client);
      });
      return withPermits(window.permits, bytes, begin).pipe(
        Effect.onInterrupt(() => Effect.sync(() => window.shedder.abandoned())),
        Effect.ensuring(forget),
      );
    });
  }
}
