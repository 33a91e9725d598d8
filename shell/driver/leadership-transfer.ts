/** Leadership transfer (thesis §3.10): before a leader stops, and when it cannot serve. */
import * as Effect from "effect/Effect";
import type { ServerId } from "../../kernel/index.ts";
import { internals } from "../interfaces/internals.ts";
import type { PeerStatus, Server, Status } from "../interfaces/server.ts";

const TRANSFER_TIMEOUT = "2 seconds";
const SETTLE_TIMEOUT = "500 millis";

/** Between two transfers by a leader that cannot serve, in election timeouts. */
export const LONGEST_PAUSE = 256;

/** A successor may be unable to serve too. So a leader tries them in turn, and ever more rarely. */
export class TransferBackoff {
  readonly #tried = new Set<ServerId>();
  #attempts = 0;

  /** The best of `able` whose turn it is, and the election timeouts until the next attempt. */
  next(able: readonly ServerId[]): { readonly to: ServerId; readonly timeouts: number } | null {
    if (able.every((id) => this.#tried.has(id))) this.#tried.clear();
    const to = able.find((id) => !this.#tried.has(id));
    if (to === undefined) return null;
    this.#tried.add(to);
    return { to, timeouts: Math.min(2 ** ++this.#attempts, LONGEST_PAUSE) };
  }
}

/**
 * The other voters of a leader, the best successor first: it is sound, answers, and has applied
 * most. A successor serves nobody until it has applied its whole log.
 */
export function successorsOf({ id, role, peers, configuration }: Status): readonly PeerStatus[] {
  if (role !== "leader") return [];
  const others = peers.filter((peer) => peer.id !== id && configuration.voters.includes(peer.id));
  // A frozen server keeps its connection, and in an idle cluster also its match index.
  return others.sort(
    (a, b) =>
      Number(a.hasDiverged ?? false) - Number(b.hasDiverged ?? false) ||
      (a.silentMs ?? 0) - (b.silentMs ?? 0) ||
      Number(b.mode === "replicate") - Number(a.mode === "replicate") ||
      (b.appliedIndex ?? 0) - (a.appliedIndex ?? 0) ||
      b.matchIndex - a.matchIndex,
  );
}

/** The voter that should lead next. Null if this server is not the leader or the only voter. */
export function successorOf(status: Status): ServerId | null {
  return successorsOf(status)[0]?.id ?? null;
}

/**
 * Transfers leadership to the best other voter, if this server leads and there is one. Ends when
 * that server leads, when it is certain that it does not, or after two seconds. Never fails.
 */
export function transferLeadership<S, R>(server: Server<S, R>): Effect.Effect<void> {
  return Effect.gen(function* () {
    const successor = successorOf(yield* server.status);
    if (successor !== null) yield* server.transfer(successor);
  }).pipe(Effect.timeoutOption(TRANSFER_TIMEOUT), Effect.ignore);
}

/** For a server that will stop: it first puts the outcomes of its last commands into the log. */
export function settleAndTransfer<S, R>(server: Server<S, R>): Effect.Effect<void> {
  const settle = internals.get(server.read)?.settle ?? Effect.void;
  return Effect.andThen(Effect.timeoutOption(settle, SETTLE_TIMEOUT), transferLeadership(server));
}
