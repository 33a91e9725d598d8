/** The one queue of a server for the calls of sessions and for forwarded proposals. */
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Option from "effect/Option";
import { refused } from "../driver/requests.ts";
import { FifoSemaphore } from "../interfaces/fifo-semaphore.ts";
import { makeOverloaded, type Route } from "../interfaces/internals.ts";
import { type RequestError, Stopped } from "../interfaces/server.ts";
import type { Diagnosis } from "../participation/codes.ts";

/** Far more under way would delay the leader's timers. */
const WINDOW = 2_000;
/** The limit on open calls, unless `maxRequests` gives another. */
export const MAX_OPEN = 100_000;
/** In the window, a command counts once more for each so many characters. */
const CHARS = 2_000;
const MAX_CHARS = MAX_OPEN * CHARS;
/** A call waits for its turn so many election timeouts, and at least so many milliseconds. */
const TURN = { timeouts: 150, leastMs: 60_000 };
/** The time for each of the two stages of `drain`. */
const DRAIN_TIMEOUT = "2 seconds";

/** A refusal waits for it. Otherwise a caller that retries at once would block the event loop. */
const nextTurn = Effect.callback<void>((resume) => void setImmediate(() => resume(Effect.void)));

/** The server's count of requests, so that one limit and one metric cover all. */
interface Room {
  queued: number;
  readonly isFull: boolean;
}

export class CallQueue {
  /** `draining` takes no new call. `closed` sends only those that may have taken effect. */
  stage: "open" | "draining" | "closed" = "open";
  /** Refuses a call for the `stage`. A server that has a problem names that instead. */
  readonly stopping: Effect.Effect<never, Stopped>;
  readonly #room: Room;
  readonly #turnMs: number;
  readonly #window = new FifoSemaphore(WINDOW);
  readonly #overloaded = makeOverloaded();
  #chars = 0;
  /** When the last call ended that a leader had taken. */
  #progressAt = -Infinity;
  #onEmpty: (() => void) | null = null;

  constructor(room: Room, electionTimeout: number, problem?: () => Diagnosis | null) {
    this.stopping = Effect.flatMap(nextTurn, () => {
      const { message = "the server is being shut down", code } = problem?.() ?? {};
      return Effect.fail(new Stopped({ message, code }));
    });
    this.#room = room;
    this.#turnMs = Math.max(TURN.leastMs, TURN.timeouts * electionTimeout);
  }

  get hasWaiters(): boolean {
    return this.#window.hasWaiters;
  }

  /** Calls `send` in its turn, with the time that it has waited since the last progress. */
  run<R>(
    kind: "session" | "forwarded",
    command: string,
    route: Route,
    send: (stalledMs: number) => Effect.Effect<R, RequestError>,
  ): Effect.Effect<R, RequestError> {
    const enter = Effect.suspend((): Effect.Effect<number, RequestError> => {
      if (this.stage !== "open") return this.stopping;
      if (this.#room.isFull || this.#chars >= MAX_CHARS)
        return Effect.andThen(nextTurn, this.#overloaded(route.leaderId));
      this.#room.queued++;
      this.#chars += command.length;
      return Effect.succeed(performance.now());
    });
    const inTurn = (queuedAt: number): Effect.Effect<R, RequestError> =>
      Effect.suspend(() => {
        const now = performance.now();
        if (now - queuedAt < this.#turnMs) return send(now - Math.max(queuedAt, this.#progressAt));
        return refused("timed-out", route, `it has waited ${this.#turnMs} ms behind other calls`);
      });
    // With half of the window, the sessions of eight busy servers fit in the table.
    const weight = weightOf(command) * (kind === "session" ? 2 : 1);
    return Effect.acquireUseRelease(
      enter,
      (queuedAt) => this.#window.use(weight, inTurn(queuedAt)),
      (_, exit) =>
        Effect.sync(() => {
          const tag = Option.getOrUndefined(Exit.findErrorOption(exit))?._tag;
          // A session gives up only after all its patience.
          const isTaken =
            tag === "MachineFailed" || (tag === "OutcomeUnknown" && kind !== "session");
          if (isTaken || Exit.isSuccess(exit)) this.#progressAt = performance.now();
          this.#chars -= command.length;
          if (--this.#room.queued === 0) this.#onEmpty?.();
        }),
    );
  }

  /** Ends when the queue is empty, or after both stages. The second leaves few calls in doubt. */
  readonly drain: Effect.Effect<void> = Effect.andThen(
    this.#empty("draining"),
    this.#empty("closed"),
  );

  #empty(stage: CallQueue["stage"]): Effect.Effect<void> {
    const emptied = Effect.callback<void>((resume) => {
      this.stage = stage;
      this.#onEmpty = () => resume(Effect.void);
      if (this.#room.queued === 0) this.#onEmpty();
    });
    return Effect.asVoid(Effect.timeoutOption(emptied, DRAIN_TIMEOUT));
  }
}

export function weightOf(command: string | Uint8Array): number {
  return 1 + Math.floor(command.length / CHARS);
}
