/** The counters of a transport, and where it listens. */
import type { AddressInfo } from "node:net";
import * as Context from "effect/Context";
import type * as Effect from "effect/Effect";

/**
 * Counters since the start, by name:
 *
 * - `refused_*`: frames and messages that were refused, by reason
 * - `handshake_failures_*`: connections that failed, in either direction
 * - `dropped_*`: good messages for which there was no connection or no room
 * - `addresses_claimed`: addresses of peers that only the peer itself had given
 * - `inbound`, `outbound`: connections at this moment
 */
export type TransportCounters = Readonly<Record<string, number>>;

export class TransportStatus extends Context.Service<
  TransportStatus,
  {
    readonly counters: Effect.Effect<TransportCounters>;
    /** Where it listens; null if it does not listen yet. */
    readonly address: Effect.Effect<AddressInfo | null>;
  }
>()("quorate/shell/transport/status/TransportStatus") {}

export class Counts {
  private readonly byName = new Map<string, number>();

  add(name: string, by = 1): void {
    this.byName.set(name, (this.byName.get(name) ?? 0) + by);
  }

  all(): TransportCounters {
    return Object.fromEntries(this.byName);
  }
}
