/** Leadership transfer (thesis §3.10): before a leader stops, and when it cannot serve. */
import * as Effect from "effect/Effect";
import { baseIndex, configurationOf, type ServerId, type State } from "../../kernel/index.ts";
import { internals } from "../interfaces/internals.ts";
import type { PeerStatus, Server, Status } from "../interfaces/server.ts";

const TRANSFER_TIMEOUT = "2 seconds";
const SETTLE_TIMEOUT = "500 millis";

/** Between two transfers by a leader that cannot serve, in election timeouts. */
export const LONGEST_PAUSE = 256;

/** A successor may be unable to serve too. So a leader tries them in turn, and ever more rarely. */
export class TransferBackoff {
  #attempts = 0;

  /** The next target, and the election timeouts until the one after it. */
  next(able: readonly ServerId[]): { readonly to: ServerId; readonly timeouts: number } | null {
    const to = able[this.#attempts % able.length];
    if (to === undefined) return null;
    return { to, timeouts: Math.min(2 ** ++this.#attempts, LONGEST_PAUSE) };
  }
}

/** The other voters that answer and need no snapshot. None if this server does not lead. */
export function ableSuccessors(
  own: ServerId,
  state: State,
  hears: (peer: ServerId) => boolean,
): readonly ServerId[] {
  if (state.role.kind !== "leader") return [];
  const { voters } = configurationOf(state);
  return state.role.peers
    .filter(({ matchIndex }) => matchIndex >= baseIndex(state.log))
    .map(({ id }) => id)
    .filter((id) => id !== own && voters.includes(id) && hears(id));
}

/**
 * The voter that should lead next: the most up-to-date one that answers, or else the one that was
 * heard last. Null if this server is not the leader or the only voter.
 */
export function successorOf({ id, role, peers, configuration }: Status): ServerId | null {
  if (role !== "leader") return null;
  const others = peers.filter((peer) => peer.id !== id && configuration.voters.includes(peer.id));
  const replicates = ({ mode }: PeerStatus): number => (mode === "replicate" ? 1 : 0);
  // A frozen server keeps its connection, and in an idle cluster also its match index.
  const [best] = others.toSorted(
    (a, b) =>
      (a.silentMs ?? 0) - (b.silentMs ?? 0) ||
      replicates(b) - replicates(a) ||
      b.matchIndex - a.matchIndex,
  );
  return best?.id ?? null;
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
