/**
 * When a server stops waiting for the outcome of a request. The time runs only while the request
 * cannot get closer to an answer, so a slow cluster that makes progress fails none.
 */
import {
  configurationOf,
  type Event,
  isQuorum,
  type LogIndex,
  type ServerId,
  type State,
} from "../../kernel/index.ts";
import type { Timing } from "../interfaces/timers.ts";
import type { ServerRequest } from "./requests.ts";

/** Each limit is so many election timeouts, and at least so many milliseconds. */
const LIMITS = {
  contact: { timeouts: 10, leastMs: 5_000, what: "had no contact with a leader or a quorum" },
  progress: { timeouts: 150, leastMs: 60_000, what: "could apply no entry" },
  snapshot: { timeouts: 1_500, leastMs: 600_000, what: "has not finished its snapshot" },
} as const;

export interface Expiry {
  readonly limit: keyof typeof LIMITS;
  readonly message: string;
}

/** What the driver knows at one moment. */
export interface Observation {
  readonly state: State;
  readonly appliedIndex: LogIndex;
  /** Whether `peer` was heard in the last two election timeouts. */
  readonly hears: (peer: ServerId) => boolean;
  readonly isReadingFor?: ((peer: ServerId) => boolean) | undefined;
}

/** All times are those of an `AwakeClock`. */
export class RequestTimeouts {
  readonly #id: ServerId;
  readonly #timing: Timing;
  #observedAt = Number.NEGATIVE_INFINITY;
  #contactAt = 0;
  #progressAt = 0;
  #position = "";
  /** The peers whose latest snapshot transfer failed. Another attempt is no progress. */
  readonly #refusing = new Set<ServerId>();

  constructor(id: ServerId, timing: Timing) {
    this.#id = id;
    this.#timing = timing;
  }

  /** Whether it is time for `observe`: once in a heartbeat interval. */
  isDue(now: number): boolean {
    return now - this.#observedAt >= this.#timing.heartbeatInterval;
  }

  observe(seen: Observation, now: number): void {
    this.#observedAt = now;
    if (this.#hasContact(seen)) this.#contactAt = now;
    const position = positionOf(seen);
    if (position !== this.#position || this.#sendsSnapshot(seen)) this.#progressAt = now;
    this.#position = position;
  }

  noteTransfer(event: Event): void {
    if (event.kind === "snapshot-sent") this.#refusing.delete(event.peer);
    if (event.kind === "snapshot-failed") this.#refusing.add(event.peer);
  }

  /** Why a request that was taken at `since` waits no longer; null if it does. */
  expiry(kind: ServerRequest<never, never>["kind"], since: number): Expiry | null {
    const exceeded = (limit: Expiry["limit"], from: number): Expiry | null => {
      const { timeouts, leastMs, what } = LIMITS[limit];
      const ms = Math.max(leastMs, timeouts * this.#timing.electionTimeout);
      if (this.#observedAt - Math.max(since, from) < ms) return null;
      return { limit, message: `${this.#id} ${what} for ${ms} ms` };
    };
    if (kind === "take-snapshot") return exceeded("snapshot", since);
    return exceeded("contact", this.#contactAt) ?? exceeded("progress", this.#progressAt);
  }

  /** Without `checkQuorum`, a leader that is cut off goes on leading. */
  #hasContact({ state, hears }: Observation): boolean {
    const { role, leaderId } = state;
    if (role.kind !== "leader") return leaderId !== null && hears(leaderId);
    const heard = role.peers.map(({ id }) => id).filter(hears);
    return isQuorum(configurationOf(state), [...new Set([this.#id, ...heard])]);
  }

  /** A quorum may need that peer. The transport ends a transfer that stalls, once it has begun. */
  #sendsSnapshot({ state: { role }, isReadingFor }: Observation): boolean {
    if (role.kind !== "leader") return false;
    return role.peers.some(
      ({ id, mode }) => mode === "snapshot" && !this.#refusing.has(id) && !isReadingFor?.(id),
    );
  }
}

/** Changes when an entry is applied, or a peer gets closer to the next entry to commit. */
function positionOf({ state: { role, commitIndex }, appliedIndex }: Observation): string {
  const peers = role.kind === "leader" ? role.peers : [];
  const matched = peers.map(({ matchIndex }) => Math.min(matchIndex, commitIndex + 1));
  return `${appliedIndex} ${matched.reduce((sum, index) => sum + index, 0)}`;
}
