/** The one queue of a server for the calls of sessions and for forwarded proposals. */

import type { Condition } from "../base/clock.ts";
import { holdsWithin, News } from "../base/clock.ts";
import type { Diagnosis } from "../base/codes.ts";
import { makeOverloaded, refused, Stopped } from "../base/errors.ts";
import { FifoSemaphore } from "../base/fifo-semaphore.ts";
import type { Result } from "../base/task.ts";
import type { Call, CallHost } from "./call.ts";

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
const DRAIN_MS = 2000;

/** The server's count of requests, so that one limit and one metric cover all. */
interface Room {
  queued: number;
  readonly isFull: boolean;
}

export interface QueueHost extends CallHost {
  readonly room: Room;
  readonly electionTimeout: number;
  /** Why the server takes no requests; null if it does. */
  readonly problem: () => Diagnosis | null;
}

type Kind = "session" | "forwarded";

/** Whether a leader has taken the call. A session gives up only after all its patience. */
function isProgress(kind: Kind, result: Result<unknown> | null): boolean {
  if (result === null || "value" in result) return result !== null;
  const tag = result.error._tag;
  return tag === "MachineFailed" || (tag === "OutcomeUnknown" && kind !== "session");
}

export class CallQueue {
  /** `draining` takes no new call. `closed` sends only those that may have taken effect. */
  stage: "open" | "draining" | "closed" = "open";
  readonly #host: QueueHost;
  readonly #turnMs: number;
  readonly #window = new FifoSemaphore(WINDOW);
  readonly #overloaded = makeOverloaded();
  readonly #isEmpty: Condition = { news: new News(), holds: () => this.#host.room.queued === 0 };
  #chars = 0;
  /** When the last call ended that a leader had taken. */
  #progressAt = -Infinity;

  constructor(host: QueueHost) {
    this.#host = host;
    this.#turnMs = Math.max(TURN.leastMs, TURN.timeouts * host.electionTimeout);
  }

  get hasWaiters(): boolean {
    return this.#window.hasWaiters;
  }

  /** Refuses `call` for the `stage`. A server that has a problem names that instead. */
  refuse<A>(call: Call<A>): void {
    endInNextTurn(call, () => {
      const { message = "the server is being shut down", code } = this.#host.problem() ?? {};
      return { error: new Stopped({ message, code }) };
    });
  }

  /** Refuses `call`, or keeps a place for it until it ends. Its turn brings its first attempt. */
  enter<A>(kind: Kind, command: string, call: Call<A>): void {
    const { room, route, clock } = this.#host;
    if (this.stage !== "open") return this.refuse(call);
    if (room.isFull || this.#chars >= MAX_CHARS)
      return endInNextTurn(call, () => this.#overloaded(route().leaderId));
    room.queued++;
    this.#chars += command.length;
    // With half of the window, the sessions of eight busy servers fit in the table.
    const claim = this.#window.claim(weightOf(command) * (kind === "session" ? 2 : 1));
    call.addFinalizer((result) => {
      if (this.hasWaiters && isProgress(kind, result)) this.#progressAt = clock.now();
      this.#window.release(claim);
      this.#chars -= command.length;
      if (--room.queued === 0) this.#isEmpty.news.tell();
    });
    if (claim.isTaken) return call.attempt();
    const queuedAt = clock.now();
    claim.wake = () => {
      const now = clock.now();
      call.waitedMs = now - Math.max(queuedAt, this.#progressAt);
      if (now - queuedAt < this.#turnMs) return call.attempt();
      call.end(
        refused("timed-out", route(), `it has waited ${this.#turnMs} ms behind other calls`),
      );
    };
  }

  /** Ends when the queue is empty, or after both stages. The second leaves few calls in doubt. */
  async drain(): Promise<void> {
    this.stage = "draining";
    await holdsWithin(this.#host.clock, DRAIN_MS, this.#isEmpty);
    this.stage = "closed";
    await holdsWithin(this.#host.clock, DRAIN_MS, this.#isEmpty);
  }
}

/** If a refusal came at once, a caller that retries at once would block the event loop. */
function endInNextTurn<A>(call: Call<A>, refusal: () => Result<never>): void {
  setImmediate(() => call.end(refusal()));
}

export function weightOf(command: string | Uint8Array): number {
  return 1 + Math.floor(command.length / CHARS);
}
