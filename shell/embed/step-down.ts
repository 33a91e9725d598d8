/** Before a server stops, it ends its calls, and transfers leadership (thesis §3.10). */

import * as Effect from "effect/Effect";
import type { ServerId } from "../../kernel/index.ts";
import { successorsOf } from "../driver/health.ts";
import type { InnerServer } from "../interfaces/internals.ts";
import type { Server, Status } from "../interfaces/server.ts";
import { timingOf } from "../interfaces/timers.ts";
import type { ServerOptions } from "../runtime/make-server.ts";

const TRANSFER_TIMEOUT = "2 seconds";
const SETTLE_TIMEOUT = "500 millis";
/** The same if it must take a snapshot, because no majority has its state. */
const SNAPSHOT_TIMEOUT = "30 seconds";
/** How many heartbeat intervals a former leader stays at most. */
const MOST_INTERVALS = 5;
/** How long it then waits at most for its followers to read their answers. */
const DRAIN_TIMEOUT = "1 second";

/**
 * After the transfer, a server that takes forwarded proposals stays until the followers know the
 * next leader, and have their answers: a broken connection would leave their outcomes unknown.
 */
export const stepDown = Effect.fnUntraced(function* <S, R>(
  server: InnerServer<S, R>,
  { forwardProposals, timing }: Pick<ServerOptions<S, R>, "forwardProposals" | "timing">,
): Effect.fn.Return<void> {
  yield* server.inner.drain;
  const hasSuccessor = successorOf(yield* server.status) !== null;
  // It first puts the outcomes of its last commands into the log.
  const patience = server.inner.mayHoldOnlyCopy() ? SNAPSHOT_TIMEOUT : SETTLE_TIMEOUT;
  yield* Effect.timeoutOption(server.inner.settle, patience);
  yield* transferLeadership(server);
  if (!hasSuccessor || forwardProposals !== true) return;
  for (let left = MOST_INTERVALS; left > 0; left--) {
    const [{ role }, counters] = [yield* server.status, yield* server.counters];
    if (role !== "follower") return;
    yield* Effect.sleep(timingOf(timing).heartbeatInterval);
    if (counters["requests_pending"] === 0) break;
  }
  // A transport that drains would dismiss the requests for them.
  yield* Effect.timeoutOption(server.inner.handedOut ?? Effect.void, DRAIN_TIMEOUT);
  yield* Effect.timeoutOption(server.inner.dismissPeers, DRAIN_TIMEOUT);
});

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
