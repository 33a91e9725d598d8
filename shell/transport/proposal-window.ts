/** The proposals that a follower has under way, and those that wait behind them. */
import * as Effect from "effect/Effect";
import { FifoSemaphore } from "../interfaces/fifo-semaphore.ts";
import type { RequestError } from "../interfaces/server.ts";

/** Far more under way would delay the leader's timers. */
const WINDOW = 2_000;
const MAX_OPEN = 100_000;
/** For both limits, a proposal counts once more for each so many characters. */
const CHARS = 2_000;

export class ProposalWindow {
  readonly #permits = new FifoSemaphore(WINDOW);
  /** When the last proposal ended that a leader may have taken. */
  #progressAt = -Infinity;

  get isFull(): boolean {
    return this.#permits.claimed >= MAX_OPEN;
  }

  get hasWaiters(): boolean {
    return this.#permits.hasWaiters;
  }

  /** Calls `propose` in its turn, with the time that it has waited since the last progress. */
  run<R>(
    command: string,
    propose: (stalledMs: number) => Effect.Effect<R, RequestError>,
  ): Effect.Effect<R, RequestError> {
    const queuedAt = performance.now();
    const proposed = Effect.suspend(() =>
      propose(performance.now() - Math.max(queuedAt, this.#progressAt)),
    );
    const noted = Effect.matchEffect(proposed, {
      onSuccess: (response) => {
        this.#progressAt = performance.now();
        return Effect.succeed(response);
      },
      onFailure: (error) => {
        const isRefusal = error._tag === "NotLeader" || error._tag === "Refused";
        if (!isRefusal) this.#progressAt = performance.now();
        return Effect.fail(error);
      },
    });
    return this.#permits.use(weightOf(command), noted);
  }

  /** Waits for the turn of `command`, but keeps no room: so the queue drains under any load. */
  pass(command: string): Effect.Effect<void> {
    return this.#permits.use(weightOf(command), Effect.void);
  }
}

function weightOf(command: string): number {
  return 1 + Math.floor(command.length / CHARS);
}
