/**
 * Tells a server that is frozen or cut off from one that is slow. No timeout can, and a client that
 * repeats slow requests feeds an overload. So the client asks `/ready`, which every release answers
 * after a round with a quorum: a server is bypassed only while another is ready and it is not.
 */
import * as Clock from "effect/Clock";
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import { operations } from "../api/operations.ts";
import type { Endpoints } from "./endpoints.ts";
import type { Send } from "./send.ts";

const MIN_PATIENCE_MS = 100;
/** How much of the patience that a slow answer has earned is left after a quick one. */
const DECAY = 7 / 8;
/** The pause before a server that is not ready is asked again. */
const POLL_MS = 50;

interface Search {
  readonly fiber: Fiber.Fiber<string>;
  callers: number;
}

export class Failover {
  readonly #send: Send;
  readonly #endpoints: Endpoints;
  /** By the server that is late. All calls that wait for it share one. */
  readonly #searches = new Map<string, Search>();
  /** By server: a follower's answer that has awaited an election earns a frozen leader nothing. */
  readonly #patience = new Map<string, number>();

  constructor(send: Send, endpoints: Endpoints) {
    this.#send = send;
    this.#endpoints = endpoints;
  }

  /** Milliseconds after which an answer is late: twice the time of the slowest recent ones. */
  patienceWith(url: string): number {
    return this.#patience.get(url) ?? MIN_PATIENCE_MS;
  }

  answeredAfter(url: string, ms: number): void {
    this.#patience.set(url, Math.max(MIN_PATIENCE_MS, 2 * ms, DECAY * this.patienceWith(url)));
  }

  /** Waits until another server is ready while `late` is not, and returns its URL. */
  substituteFor(late: string): Effect.Effect<string> {
    const leave = (search: Search): Effect.Effect<void> => {
      if (--search.callers > 0) return Effect.void;
      this.#searches.delete(late);
      return Fiber.interrupt(search.fiber);
    };
    return Effect.acquireUseRelease(this.#join(late), ({ fiber }) => Fiber.join(fiber), leave);
  }

  #join(late: string): Effect.Effect<Search> {
    return Effect.map(Effect.context<never>(), (context) => {
      let search = this.#searches.get(late);
      if (search === undefined) {
        search = { fiber: Effect.runForkWith(context)(this.#search(late)), callers: 0 };
        this.#searches.set(late, search);
      }
      search.callers++;
      return search;
    });
  }

  #search(late: string): Effect.Effect<string> {
    const others = this.#endpoints.urls.filter((url) => url !== late);
    if (others.length === 0) return Effect.never;
    const patience = this.patienceWith(late);
    const anyOther = Effect.raceAll(others.map((url) => this.#whenReady(url)));
    const first = Effect.raceFirst(this.#whenReady(late), Effect.delay(anyOther, patience));
    return Effect.flatMap(first, (ready) => {
      if (ready === late) {
        return Effect.flatMap(Effect.sleep(patience), () => this.#search(late));
      }
      return Effect.map(Clock.currentTimeMillis, (now) => {
        this.#endpoints.avoid(late, now);
        return ready;
      });
    });
  }

  #whenReady(url: string): Effect.Effect<string> {
    const { method, path } = operations.system.ready;
    return Effect.flatMap(this.#send(url, { method, path }), (attempt) => {
      if (attempt.kind === "answer" && attempt.status === 200) return Effect.succeed(url);
      return Effect.flatMap(Effect.sleep(POLL_MS), () => this.#whenReady(url));
    });
  }
}
