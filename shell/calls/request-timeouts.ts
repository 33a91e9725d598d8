/** When a server stops waiting for the outcome of a request. */

import type { Timing } from "../../host/index.ts";
import type { LogIndex, ServerId, State } from "../../kernel/index.ts";
import { configurationOf, isQuorum } from "../../kernel/index.ts";
import { nameOf } from "../base/names.ts";
import type { PeerStatus } from "../base/status.ts";
import type { View } from "../base/view.ts";
import type { ServerRequest } from "./requests.ts";

/** Each limit is so many election timeouts, and at least so many milliseconds. */
const LIMITS = {
  contact: { timeouts: 10, leastMs: 5_000, what: "had no contact with a leader or a quorum" },
  progress: { timeouts: 150, leastMs: 60_000, what: "could apply no entry" },
  snapshot: { timeouts: 1_500, leastMs: 600_000, what: "has not finished its snapshot" },
} as const;

interface Expiry {
  readonly limit: keyof typeof LIMITS;
  readonly message: string;
}

export interface TimeoutsHost {
  readonly core: View;
  readonly timing: Timing;
  readonly awake: { readonly now: number };
  /** Whether `peer` was heard lately. */
  readonly hears: (peer: ServerId) => boolean;
  /** Whether a snapshot is on its way to this peer. */
  readonly isSendingTo: (peer: Pick<PeerStatus, "id" | "mode">) => boolean;
}

/**
 * The time, that of an `AwakeClock`, runs only while a request cannot get closer to an answer. So
 * no request fails merely because the cluster is slow.
 */
export class RequestTimeouts {
  readonly #host: TimeoutsHost;
  #observedAt = Number.NEGATIVE_INFINITY;
  #contactAt = 0;
  #progressAt = 0;
  #position = "";

  constructor(host: TimeoutsHost) {
    this.#host = host;
  }

  /** Looks for contact and progress, once in a heartbeat interval. Returns whether it has. */
  observe(appliedIndex: LogIndex): boolean {
    const { core, awake, timing } = this.#host;
    if (awake.now - this.#observedAt < timing.heartbeatInterval) return false;
    this.#observedAt = awake.now;
    if (this.#hasContact()) this.#contactAt = awake.now;
    const position = positionOf(core.state, appliedIndex);
    if (position !== this.#position || this.#sendsSnapshot()) this.#progressAt = awake.now;
    this.#position = position;
    return true;
  }

  /** Why a request that was taken at `since` waits no longer; null if it does. */
  expiry(kind: ServerRequest<never, never>["kind"], since: number): Expiry | null {
    const { core, timing } = this.#host;
    const exceeded = (limit: Expiry["limit"], from: number): Expiry | null => {
      const { timeouts, leastMs, what } = LIMITS[limit];
      const ms = Math.max(leastMs, timeouts * timing.electionTimeout);
      if (this.#observedAt - Math.max(since, from) < ms) return null;
      return { limit, message: `${nameOf(core.config.id)} ${what} for ${ms} ms` };
    };
    if (kind === "take-snapshot") return exceeded("snapshot", since);
    return exceeded("contact", this.#contactAt) ?? exceeded("progress", this.#progressAt);
  }

  /**
   * Whether this server hears its leader or, as the leader, a quorum. Being the leader is not
   * enough: without `checkQuorum`, a leader that is cut off goes on leading.
   */
  #hasContact(): boolean {
    const { core, hears } = this.#host;
    const { state, config } = core;
    const { role, leaderId } = state;
    if (role.kind !== "leader") return leaderId !== null && hears(leaderId);
    const heard = role.peers.map(({ id }) => id).filter(hears);
    return isQuorum(configurationOf(state), [...new Set([config.id, ...heard])]);
  }

  /**
   * Whether this leader is sending a snapshot. That counts as progress, because a quorum may need
   * that peer. It cannot count for ever: the transport ends a transfer that stalls, once it has
   * begun.
   */
  #sendsSnapshot(): boolean {
    const { role } = this.#host.core.state;
    return role.kind === "leader" && role.peers.some(this.#host.isSendingTo);
  }
}

/** Changes when an entry is applied, or a peer gets closer to the next entry to commit. */
function positionOf({ role, commitIndex }: State, appliedIndex: LogIndex): string {
  const peers = role.kind === "leader" ? role.peers : [];
  const matched = peers.map(({ matchIndex }) => Math.min(matchIndex, commitIndex + 1));
  return `${appliedIndex} ${matched.reduce((sum, index) => sum + index, 0)}`;
}
