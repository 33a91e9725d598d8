/** How reads and forwarded proposals outlast a transfer of leadership (thesis §3.10). */
import * as Effect from "effect/Effect";
import { Expired } from "../interfaces/expired.ts";
import { type Route, routeOf } from "../interfaces/internals.ts";
import { NotLeader, type RequestError, type Server, type Status } from "../interfaces/server.ts";
import { RoutePoll } from "./route-poll.ts";

const POLL_MS = 10;
/** An attempt costs far more than a poll, and thousands may wait during an election. */
const RETRY_MS = 100;

const poll = new RoutePoll(POLL_MS);

/** Whether a proposal that began at `before` certainly had no effect, and a leader may be near. */
function isHandover(error: RequestError, before: Route, now: Status): boolean {
  if (error._tag === "Refused") return error.reason === "transferring";
  if (error._tag !== "NotLeader") return false;
  // An early election may end soon. Any other pre-candidate has waited for a timeout already.
  if (now.role === "pre-candidate" && !before.expectsLeader) return false;
  if (now.removedAt !== null || now.lastIndex === 0) return false;
  if (now.leaderId === null || now.leaderId !== before.leaderId) return true;
  return now.term !== before.term || error.leaderId !== before.leaderId;
}

/**
 * Repeats `attempt` while leadership changes hands, with pauses of `ms` in all. `causeOf` gives the
 * server's error that a failure stands for, if any.
 */
export function outlastingHandover<S, R, A, E>(
  server: Server<S, R>,
  attempt: (route: Route) => Effect.Effect<A, E>,
  ms: number,
  causeOf: (error: E, route: Route) => RequestError | null,
): Effect.Effect<A, E> {
  return Effect.flatMap(routeOf(server), (before) =>
    Effect.catch(attempt(before), (error) => {
      const cause = causeOf(error, before);
      if (ms <= 0 || cause === null) return Effect.fail(error);
      return Effect.flatMap(server.status, (now) => {
        if (!isHandover(cause, before, now)) return Effect.fail(error);
        return Effect.flatMap(pause(routeOf(server), before, Math.min(ms, RETRY_MS)), (paused) =>
          outlastingHandover(server, attempt, ms - paused, causeOf),
        );
      });
    }),
  );
}

const NO_LEADER = new NotLeader({ leaderId: null });

function isOrphaned(error: RequestError): boolean {
  return error._tag === "Refused" && error.reason === "leader-lost" && !(error instanceof Expired);
}

/** A linearizable read. Unlike a write, it may also be repeated if its leader was lost. */
export function readOutlastingHandover<S, R>(
  server: Server<S, R>,
  ms: number,
): Server<S, R>["read"] {
  return outlastingHandover(
    server,
    () => server.read,
    ms,
    (error) => (isOrphaned(error) ? NO_LEADER : error),
  );
}

/** Waits for another leader than that of `before`, at most `ms`. Returns how long it has waited. */
function pause(route: Effect.Effect<Route>, before: Route, ms: number): Effect.Effect<number> {
  let paused = 0;
  return poll.until(route, ({ leaderId, term }) => {
    paused += POLL_MS;
    const isNew = leaderId !== null && (leaderId !== before.leaderId || term !== before.term);
    return isNew || paused >= ms ? paused : null;
  });
}
