/** What an embedded server does before it stops. */
import * as Effect from "effect/Effect";
import * as Option from "effect/Option";
import { settleAndTransfer, successorOf } from "../driver/leadership-transfer.ts";
import type { Server } from "../interfaces/server.ts";
import { timingOf } from "../interfaces/timers.ts";
import type { ServerOptions } from "../runtime/make-server.ts";
import { PeerRequests } from "../transport/requests.ts";

/** How many heartbeat intervals a former leader stays at most. */
const MOST_INTERVALS = 5;
/** How long it then waits at most for its followers to read their answers. */
const DRAIN_TIMEOUT = "1 second";

/**
 * Transfers leadership. A server that takes forwarded proposals then stays until the followers know
 * the next leader, and have their answers: a broken connection would leave their outcomes unknown.
 */
export const stepDown = Effect.fnUntraced(function* <S, R>(
  server: Server<S, R>,
  { forwardProposals, timing }: Pick<ServerOptions<S, R>, "forwardProposals" | "timing">,
): Effect.fn.Return<void> {
  const hasSuccessor = successorOf(yield* server.status) !== null;
  yield* settleAndTransfer(server);
  if (!hasSuccessor || forwardProposals !== true) return;
  for (let left = MOST_INTERVALS; left > 0; left--) {
    const [{ role }, counters] = [yield* server.status, yield* server.counters];
    if (role !== "follower") return;
    yield* Effect.sleep(timingOf(timing).heartbeatInterval);
    if (counters["requests_pending"] === 0) break;
  }
  const drain = Option.getOrUndefined(yield* Effect.serviceOption(PeerRequests))?.drain;
  if (drain !== undefined) yield* Effect.timeoutOption(drain, DRAIN_TIMEOUT);
});
