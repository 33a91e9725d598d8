/** How forwarded proposals outlast a transfer of leadership (thesis §3.10). */
import * as Effect from "effect/Effect";
import { type Route, routeOf } from "../interfaces/internals.ts";
import type { RequestError, Server, Status } from "../interfaces/server.ts";

const POLL_MS = 10;

/** Whether a proposal that began at `before` certainly had no effect, and a leader may be near. */
function isHandover(error: RequestError, before: Route, now: Status): boolean {
  if (error._tag === "Refused") return error.reason === "transferring";
  if (error._tag !== "NotLeader") return false;
  // An early election may end soon. Any other pre-candidate has waited for a timeout already.
  if (now.role === "pre-candidate" && !before.expectsLeader) return false;
  if (now.removedAt !== null || now.lastIndex === 0) return false;
  return now.leaderId === null || now.term !== before.term || error.leaderId !== before.leaderId;
}

/** Repeats `attempt` while leadership changes hands, with pauses of `ms` in all. */
export function outlastingHandover<S, R>(
  server: Server<S, R>,
  attempt: (route: Route) => Effect.Effect<R, RequestError>,
  ms: number,
): Effect.Effect<R, RequestError> {
  return Effect.flatMap(routeOf(server), (before) =>
    Effect.catch(attempt(before), (error) =>
      Effect.flatMap(server.status, (now) =>
        ms > 0 && isHandover(error, before, now)
          ? Effect.delay(outlastingHandover(server, attempt, ms - POLL_MS), POLL_MS)
          : Effect.fail(error),
      ),
    ),
  );
}
