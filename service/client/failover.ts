/**
 * Tells a server that is frozen or cut off from one that is slow. No timeout can, so the client
 * asks `/ready`, which a server answers after a round with a quorum: a server is bypassed only
 * while another is in a better state. Times are in milliseconds.
 */
import * as Clock from "effect/Clock";
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import { operations } from "../api/operations.ts";
import type { Endpoints } from "./endpoints.ts";
import { type Attempt, verdictOf } from "./outcome.ts";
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

/**
 * How long a search waits for a better server before it takes `url`, given the result of its probe.
 * Null if the search does not take it, and asks it again.
 */
type Grace = (probe: Attempt, url: string) => number | null;

/** A proxy that does not pass `/ready` on answers 403 or 404, which is no sign of a fault. */
const isReady = (probe: Attempt): boolean => probe.kind === "answer" && probe.status < 500;
const onlyReady: Grace = (probe) => (isReady(probe) ? 0 : null);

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
  /** Open requests from before this time count as lost: a copy sent then overtook its original. */
  #lostBefore = -Infinity;

  constructor(send: Send, endpoints: Endpoints, attemptTimeout: number, deadline: number) {
    this.#send = send;
    this.#endpoints = endpoints;
    this.attemptTimeout = attemptTimeout;
    this.#deadline = deadline;
  }

  answered({ url, at, presumesLoss }: Sent, hasOvertaken: boolean, now: number): void {
    this.#answers.set(url, { at: now, slowest: Math.max(now - at, DECAY * this.#slowest(url)) });
    if (presumesLoss && hasOvertaken) this.#lostBefore = Math.max(this.#lostBefore, at);
  }

  hasJustAnswered(url: string, now: number): boolean {
    return now - (this.#answers.get(url)?.at ?? -Infinity) < this.patienceWith(url);
  }

  /** Waits until the `open` requests of a call, which are late, need a copy. Gives its server. */
  serverForCopy(open: readonly Sent[], tried: ReadonlySet<string>): Effect.Effect<Target> {
    const busy = open.map(({ url }) => url);
    const ifLost = Effect.map(this.#whenLost(open), (now) => {
      return { url: this.#endpoints.pick(now, new Set([...busy, ...tried])), presumesLoss: true };
    });
    const substitute = this.#shared(`after ${busy}`, this.#substitute(busy.at(-1) as string, busy));
    return Effect.raceFirst(
      Effect.map(substitute, (url) => ({ url })),
      ifLost,
    );
  }

  /** `url`, unless it stays silent or another server is in a better state. */
  responsiveServer(url: string, needsQuorum: boolean): Effect.Effect<string> {
    if (this.#endpoints.urls.length === 1) return Effect.succeed(url);
    const search = Effect.suspend(() => this.#responsive(url, needsQuorum));
    return this.#shared(`before ${url} ${needsQuorum}`, search);
  }

  #responsive(first: string, needsQuorum: boolean): Effect.Effect<string> {
    const limit = this.#deadline / 4;
    const headStart = Math.min(this.patienceWith(first), limit / 2);
    let hasHeardOther = false;
    const grace: Grace = (probe, url) => {
      if (isReady(probe)) return 0;
      const isDown = probe.kind === "unsent" || probe.kind === "untrusted";
      // If it is down, the call's own request fails for certain, and reports why.
      if (url === first) return isDown ? 0 : 2 * headStart;
      if (isDown) return null;
      hasHeardOther = true;
      // A proxy has failed the probe, and the server behind it may be dead.
      if (verdictOf(probe).kind === "unknown") return limit;
      // A follower that is not ready may forward the request to a frozen leader.
      return needsQuorum ? null : 2 * headStart;
    };
    // Servers that are all silent may be far away, and the request needs the rest of the deadline.
    const ifSilent = Effect.flatMap(Effect.delay(monotonicMillis, limit), (now) => {
      if (hasHeardOther) return Effect.never;
      // In case it is frozen, the next call begins elsewhere.
      this.#endpoints.failed(first, now);
      return Effect.succeed(first);
    });
    return Effect.raceFirst(this.#firstAccepted(first, [first], headStart, grace), ifSilent);
  }

  #slowest(url: string): number {
    return this.#answers.get(url)?.slowest ?? 0;
  }

  /** After so long an answer is late. A bypass takes twice this, and must leave the call time. */
  patienceWith(url: string): number {
    const earned = Math.max(MIN_PATIENCE_MS, 2 * this.#slowest(url));
    return Math.min(earned, this.attemptTimeout / 2, this.#deadline / 6);
  }

  /**
   * A request can be lost although its server is ready: on a dead connection, or behind a load
   * balancer. Mostly it is only slow, so copies are rationed until one overtakes its original.
   */
  #whenLost(open: readonly Sent[]): Effect.Effect<number> {
    const { attemptTimeout } = this;
    const oldest = open[0] as Sent;
    const newest = open.at(-1) as Sent;
    return Effect.flatMap(monotonicMillis, (now) => {
      // Even under loss, a call has at most one copy for each `attemptTimeout` that it has waited.
      const hasWaited = now >= oldest.at + open.length * attemptTimeout;
      if (hasWaited && newest.at < this.#lostBefore) return Effect.succeed(now);
      const dueAt = newest.at + Math.max(attemptTimeout, 2 * this.#slowest(newest.url));
      if (now < Math.max(dueAt, this.#nextCopyAt)) {
        return Effect.flatMap(Effect.sleep(POLL_MS), () => this.#whenLost(open));
      }
      this.#nextCopyAt = now + attemptTimeout / 4;
      return Effect.succeed(now);
    });
  }

  /** Waits until a server that is not `busy` is ready while `late` is not. */
  #substitute(late: string, busy: readonly string[]): Effect.Effect<string> {
    if (this.#endpoints.urls.every((url) => busy.includes(url))) return Effect.never;
    const found = this.#firstAccepted(late, busy, this.patienceWith(late), onlyReady);
    return Effect.flatMap(found, (ready) => {
      if (ready !== late) return Effect.succeed(ready);
      const pause = Effect.sleep(this.patienceWith(late));
      return Effect.flatMap(pause, () => this.#substitute(late, busy));
    });
  }

  /** Probes `first`, and after a head start the servers that are not `busy`. */
  #firstAccepted(
    first: string,
    busy: readonly string[],
    headStart: number,
    grace: Grace,
  ): Effect.Effect<string> {
    const others = this.#endpoints.urls
      .filter((url) => !busy.includes(url))
      .map((url) => Effect.delay(this.#whenAccepted(url, grace), headStart));
    const found = Effect.raceAllFirst([this.#whenAccepted(first, grace), ...others]);
    return Effect.zipWith(found, monotonicMillis, (url, now) => {
      if (url !== first) this.#endpoints.avoid(first, now);
      return url;
    });
  }

  #whenAccepted(url: string, grace: Grace): Effect.Effect<string> {
    const { method, path } = operations.system.ready;
    const probing = Effect.suspend(() => this.#send(url, { method, path }));
    return Effect.flatMap(probing, (probe) => {
      const wait = grace(probe, url);
      if (wait === 0) return Effect.succeed(url);
      if (wait !== null) return Effect.as(Effect.sleep(wait), url);
      return Effect.flatMap(Effect.sleep(POLL_MS), () => this.#whenAccepted(url, grace));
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
