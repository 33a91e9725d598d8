/** How a follower asks its leader: for the proposals of embedders, and for the service's API. */
import * as Effect from "effect/Effect";
import type { ServerId } from "../../kernel/index.ts";
import type { Route } from "../interfaces/internals.ts";
import { OutcomeUnknown } from "../interfaces/server.ts";
import { TransportError } from "../interfaces/services.ts";
import { Dismissed, NotServed, type PeerRequests } from "./requests.ts";
import { RoutePoll } from "./route-poll.ts";

/** How often a server with waiting requests checks who leads. */
const POLL_MS = 25;
/** After a transfer of leadership, the answers of the old leader may still be on their way. */
const GRACE_MS = 500;
/** While no leader is known, the old one may well be alive. */
const LEADERLESS_MS = 5000;

const poll = new RoutePoll(POLL_MS);

/** The server that a request should go to; null if this one should answer or refuse it. */
export function leaderToAsk({ id, leaderId, trouble }: Route): ServerId | null {
  return leaderId === id || trouble !== undefined ? null : leaderId;
}

/**
 * Asks `leaderId` once. Fails with `TransportError` if the request was not taken. A frozen leader
 * keeps its connections, so the outcome is also unknown once this server has lost that leader.
 */
export function askLeader(
  route: Effect.Effect<Route>,
  peers: typeof PeerRequests.Service,
  leaderId: ServerId,
  request: unknown,
): Effect.Effect<unknown, TransportError | OutcomeUnknown> {
  const asked = Effect.mapError(peers.ask(leaderId, request), (error) =>
    error instanceof NotServed ? new TransportError({ message: error.message }) : error,
  );
  const lost = Effect.suspend(() => whenLost(route, leaderId));
  return Effect.tapError(Effect.raceFirst(asked, lost), (error) =>
    error instanceof Dismissed ? whenReplaced(route, leaderId) : Effect.void,
  );
}

/** A busy follower may learn that its leader stops before it learns of the next. */
function whenReplaced(route: Effect.Effect<Route>, asked: ServerId): Effect.Effect<true> {
  let waitedMs = 0;
  return poll.until(route, ({ leaderId }) => {
    waitedMs += POLL_MS;
    return leaderId !== asked || waitedMs >= GRACE_MS ? true : null;
  });
}

function whenLost(
  route: Effect.Effect<Route>,
  asked: ServerId,
): Effect.Effect<never, OutcomeUnknown> {
  let replacedMs = 0;
  let leaderlessMs = 0;
  const lost = poll.until(route, ({ leaderId, role, silentLeader }) => {
    if (role === "stopped") return `the server stopped before ${asked} answered`;
    if (leaderId === asked) {
      replacedMs = 0;
      leaderlessMs = 0;
    } else if (leaderId === null) leaderlessMs += POLL_MS;
    else replacedMs += POLL_MS;
    const mayAnswer = replacedMs < GRACE_MS && leaderlessMs < LEADERLESS_MS;
    if (mayAnswer && silentLeader !== asked) return null;
    return `the leader ${asked} was lost before it answered`;
  });
  return Effect.flatMap(lost, (message) => Effect.fail(new OutcomeUnknown({ message })));
}
