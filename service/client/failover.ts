/**
 * Tells a server that is frozen or cut off from one that is slow. No timeout can, so the client
 * asks `/ready`, which every release answers after a round with a quorum: a server is bypassed only
 * while another is ready and it is not. Times are in milliseconds.
 */
import * as Clock from "effect/Clock";
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import { operations } from "../api/operations.ts";
import type { Endpoints } from "./endpoints.ts";
import type { Attempt } from "./outcome.ts";
import type { Send } from "./send.ts";

/** Unlike the wall clock, this time never steps. */
export const monotonicMillis = Effect.map(Clock.monotonicTimeNanos, (it) => Number(it) / 1e6);

const MIN_PATIENCE_MS = 100;
/** How much of the patience that a slow answer has earned is left after a quick one. */
const DECAY = 7 / 8;
/** The pause before a server that is not ready is asked again. */
const POLL_MS = 50;

/** Where a request goes. */
export interface Target {
  readonly url: string;
  /** It is a copy of a request that may be lost, although no server is known to have failed. */
  readonly presumesLoss?: boolean;
}

/** A request, and when it was sent. */
export interface Sent extends Target {
  readonly at: number;
}

interface Search {
  readonly fiber: Fiber.Fiber<string>;
  callers: number;
}

/** Whether the result of a probe of `url` ends a search. */
type Accepts = (probe: Attempt, url: string, now: number) => boolean;

/** A proxy that does not pass `/ready` on answers 403 or 404, which is no sign of a fault. */
const isReady = (probe: Attempt): boolean => probe.kind === "answer" && probe.status < 500;

export class Failover {
  readonly attemptTimeout: number;
  readonly #deadline: number;
  readonly #send: Send;
  readonly #endpoints: Endpoints;
  /** All calls that wait for the same servers share a search. */
  readonly #searches = new Map<string, Search>();
  /** By server: a follower's answer that has awaited an election earns a frozen leader nothing. */
  readonly #answers = new Map<string, { readonly at: number; readonly slowest: number }>();
  #nextCopyAt = -Infinity;
  /** Until then requests count as being lost, because a copy has just overtaken one. */
  #lossyUntil = -Infinity;

  constructor(send: Send, endpoints: Endpoints, attemptTimeout: number, deadline: number) {
    this.#send = send;
    this.#endpoints = endpoints;
    this.attemptTimeout = attemptTimeout;
    this.#deadline = deadline;
  }

  answered({ url, at, presumesLoss }: Sent, now: number): void {
    this.#answers.set(url, { at: now, slowest: Math.max(now - at, DECAY * this.#slowest(url)) });
    if (presumesLoss && now - at < this.attemptTimeout / 4) {
      this.#lossyUntil = now + 2 * this.attemptTimeout;
    }
  }

  hasJustAnswered(url: string, now: number): boolean {
    return now - (this.#answers.get(url)?.at ?? -Infinity) < this.#patienceWith(url);
  }

  /** Waits until the `open` requests of a call need a copy, and returns the server for it. */
  serverForCopy(open: readonly Sent[], tried: ReadonlySet<string>): Effect.Effect<Target> {
    const newest = open.at(-1) as Sent;
    return Effect.flatMap(Effect.sleep(this.#patienceWith(newest.url)), () => {
      const busy = open.map(({ url }) => url);
      const ifLost = Effect.map(this.#whenLost(newest, open.length), (now) => {
        return { url: this.#endpoints.pick(now, new Set([...busy, ...tried])), presumesLoss: true };
      });
      const substitute = this.#shared(`after ${busy}`, this.#substitute(newest.url, busy));
      return Effect.raceFirst(
        Effect.map(substitute, (url) => ({ url })),
        ifLost,
      );
    });
  }

  /**
   * `url`, or a server that is ready while `url` is not. If none is ready for a third of the
   * deadline, any that answers will do: a snapshot, for example, needs no quorum.
   */
  responsiveServer(url: string): Effect.Effect<string> {
    if (this.#endpoints.urls.length === 1) return Effect.succeed(url);
    const search = Effect.flatMap(monotonicMillis, (startedAt) =>
      this.#firstAccepted(url, [url], (probe, from, now) => {
        if (isReady(probe) || now - startedAt >= this.#deadline / 3) return true;
        // The call's own request then fails for certain, and reports why.
        return from === url && (probe.kind === "unsent" || probe.kind === "untrusted");
      }),
    );
    return this.#shared(`before ${url}`, search);
  }

  #slowest(url: string): number {
    return this.#answers.get(url)?.slowest ?? 0;
  }

  /** After so long an answer is late. A bypass takes twice this, and must leave the call time. */
  #patienceWith(url: string): number {
    const earned = Math.max(MIN_PATIENCE_MS, 2 * this.#slowest(url));
    return Math.min(earned, this.attemptTimeout / 2, this.#deadline / 6);
  }

  /**
   * A request can be lost although its server is ready: on a dead connection, or behind a load
   * balancer. Mostly it is only slow, so copies are rationed until one shows that they help.
   */
  #whenLost(newest: Sent, copies: number): Effect.Effect<number> {
    return Effect.flatMap(monotonicMillis, (now) => {
      const isLossy = now < this.#lossyUntil;
      const timeout = this.attemptTimeout * (isLossy ? 1 : 2 ** (copies - 1));
      const dueAt = newest.at + Math.max(timeout, 2 * this.#slowest(newest.url));
      if (now < dueAt || (!isLossy && now < this.#nextCopyAt)) {
        return Effect.flatMap(Effect.sleep(POLL_MS), () => this.#whenLost(newest, copies));
      }
      this.#nextCopyAt = now + this.attemptTimeout / 4;
      return Effect.succeed(now);
    });
  }

  /** Waits until a server that is not `busy` is ready while `late` is not. */
  #substitute(late: string, busy: readonly string[]): Effect.Effect<string> {
    if (this.#endpoints.urls.every((url) => busy.includes(url))) return Effect.never;
    return Effect.flatMap(this.#firstAccepted(late, busy, isReady), (ready) => {
      if (ready !== late) return Effect.succeed(ready);
      const pause = Effect.sleep(this.#patienceWith(late));
      return Effect.flatMap(pause, () => this.#substitute(late, busy));
    });
  }

  /** Probes `first`, and after a head start the servers that are not `busy`. */
  #firstAccepted(first: string, busy: readonly string[], accepts: Accepts): Effect.Effect<string> {
    const headStart = this.#patienceWith(first);
    const others = this.#endpoints.urls
      .filter((url) => !busy.includes(url))
      .map((url) => Effect.delay(this.#whenAccepted(url, accepts), headStart));
    const found = Effect.raceAllFirst([this.#whenAccepted(first, accepts), ...others]);
    return Effect.zipWith(found, monotonicMillis, (url, now) => {
      if (url !== first) this.#endpoints.avoid(first, now);
      return url;
    });
  }

  #whenAccepted(url: string, accepts: Accepts): Effect.Effect<string> {
    const { method, path } = operations.system.ready;
    const probing = Effect.suspend(() => this.#send(url, { method, path }));
    return Effect.flatMap(Effect.zip(probing, monotonicMillis), ([probe, now]) => {
      if (accepts(probe, url, now)) return Effect.succeed(url);
      return Effect.flatMap(Effect.sleep(POLL_MS), () => this.#whenAccepted(url, accepts));
    });
  }

  /** Runs `find` once for all callers with this `key`, until the last has left. */
  #shared(key: string, find: Effect.Effect<string>): Effect.Effect<string> {
    const join = Effect.map(Effect.context<never>(), (context) => {
      const search = this.#searches.get(key) ?? {
        fiber: Effect.runForkWith(context)(find),
        callers: 0,
      };
      this.#searches.set(key, search);
      search.callers++;
      return search;
    });
    const leave = (search: Search): Effect.Effect<void> => {
      if (--search.callers > 0) return Effect.void;
      this.#searches.delete(key);
      return Fiber.interrupt(search.fiber);
    };
    return Effect.acquireUseRelease(join, ({ fiber }) => Fiber.join(fiber), leave);
  }
}
