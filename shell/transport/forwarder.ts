/** How a follower asks its leader: for the proposals of embedders, and for the service's API. */
import * as Effect from "effect/Effect";
import type * as Fiber from "effect/Fiber";
import type { ServerId } from "../../kernel/index.ts";
import type { Route } from "../interfaces/internals.ts";
import { OutcomeUnknown } from "../interfaces/server.ts";
import { TransportError } from "../interfaces/services.ts";
import { NotServed, type PeerRequests } from "./requests.ts";

/** How often a server with waiting requests checks who leads. */
const POLL_MS = 25;
/** After a transfer of leadership, the answers of the old leader may still be on their way. */
const GRACE_MS = 500;
/** While no leader is known, the old one may well be alive. */
const LEADERLESS_MS = 5000;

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
  return Effect.raceFirst(asked, watched(route, peers, leaderId));
}

/** One poll for all requests to a leader: thousands of polls would leave no time for answers. */
interface Watch {
  readonly poll: Fiber.Fiber<never, OutcomeUnknown>;
  readonly waiting: Set<(lost: Effect.Effect<never, OutcomeUnknown>) => void>;
}

/** By the `PeerRequests` of a server, and by the leader. */
const watches = new WeakMap<object, Map<ServerId, Watch>>();

/** As `whenLost`, by a poll that lasts while any request waits. */
function watched(
  route: Effect.Effect<Route>,
  peers: object,
  leaderId: ServerId,
): Effect.Effect<never, OutcomeUnknown> {
  const own = watches.get(peers) ?? new Map<ServerId, Watch>();
  watches.set(peers, own);
  return Effect.withFiber(({ context }) =>
    Effect.callback<never, OutcomeUnknown>((resume) => {
      const { poll, waiting } =
        own.get(leaderId) ??
        begin(own, leaderId, Effect.runForkWith(context)(whenLost(route, leaderId)));
      waiting.add(resume);
      return Effect.sync(() => {
        waiting.delete(resume);
        if (waiting.size === 0) poll.interruptUnsafe();
      });
    }),
  );
}

function begin(own: Map<ServerId, Watch>, leaderId: ServerId, poll: Watch["poll"]): Watch {
  const watch: Watch = { poll, waiting: new Set() };
  own.set(leaderId, watch);
  poll.addObserver((exit) => {
    own.delete(leaderId);
    for (const resume of watch.waiting) resume(exit);
  });
  return watch;
}

const whenLost = Effect.fnUntraced(function* (route: Effect.Effect<Route>, asked: ServerId) {
  let replacedMs = 0;
  let leaderlessMs = 0;
  while (replacedMs < GRACE_MS && leaderlessMs < LEADERLESS_MS) {
    yield* Effect.sleep(POLL_MS);
    const { leaderId, role, silentLeader } = yield* route;
    if (role === "stopped") {
      return yield* new OutcomeUnknown({ message: `the server stopped before ${asked} answered` });
    }
    if (silentLeader === asked) break;
    if (leaderId === asked) {
      replacedMs = 0;
      leaderlessMs = 0;
    } else if (leaderId === null) leaderlessMs += POLL_MS;
    else replacedMs += POLL_MS;
  }
  return yield* new OutcomeUnknown({ message: `the leader ${asked} was lost before it answered` });
});
