/**
 * How a follower sends a request to its leader, and how requests outlast a change of leader (thesis
 * §3.10): for the server's own calls, the option `forwardProposals`, and the API of the service.
 */

import { deserialize, serialize } from "node:v8";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Fiber from "effect/Fiber";
import { identity } from "effect/Function";
import * as Option from "effect/Option";
import * as Schema from "effect/Schema";
import { isMember, type ServerId } from "../../kernel/index.ts";
import { afterAttempt } from "../../state-machine/retry-rule.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { Expired, type InnerServer, makeOverloaded, type Route } from "../interfaces/internals.ts";
import {
  MachineFailed,
  NotLeader,
  OutcomeUnknown,
  Refused,
  type RequestError,
  type Server,
  type Status,
} from "../interfaces/server.ts";
import { TransportError } from "../interfaces/services.ts";
import { tagOfMessage } from "../participation/codes.ts";
import { nameOf } from "../participation/names.ts";
import { type AnswerPeer, CALL, isCall } from "../transport/request-handler.ts";
import { Dismissed, NotServed, PeerRequests, QueueFull } from "../transport/requests.ts";
import type { CallQueue } from "./call-queue.ts";
import { endingOf } from "./endings.ts";

const Proposal = Schema.Struct({ propose: Schema.String });
const Failure = Schema.Union([NotLeader, Refused, MachineFailed, OutcomeUnknown]);
/** A response is a structured clone in base64, because JSON would change many values silently. */
const Answer = Schema.Union([
  Schema.Struct({ response: Schema.String }),
  Schema.Struct({ failure: Failure }),
]);

const isProposal = Schema.is(Proposal);
// The type of `Refused.reason` hides that its schema needs no services.
const codec = Answer as unknown as Schema.Codec<typeof Answer.Type, unknown>;
const encodeAnswer = Schema.encodeSync(codec);
const decodeAnswer = Schema.decodeUnknownSync(codec);

/** The usual answer is spared the cost of the schema. */
function isResponse(answer: unknown): answer is { readonly response: string } {
  return typeof Object(answer).response === "string";
}

/**
 * The same server, which forwards proposals and answers those of other members. Throws RangeError
 * if the transport does not provide `PeerRequests`. `fits` says whether it can carry a command.
 * A proposal or a read waits up to `handoverMs` for the next leader.
 */
export function forwardingProposals<S, R>(
  server: InnerServer<S, R>,
  queue: CallQueue,
  fits: (command: string) => boolean = () => true,
  handoverMs = 0,
  calls?: LeaderCalls,
): Effect.Effect<InnerServer<S, R>> {
  return Effect.map(Effect.serviceOption(PeerRequests), (found) => {
    if (Option.isNone(found)) {
      throw new RangeError("forwardProposals: the transport does not provide PeerRequests");
    }
    const peers = found.value;
    peers.serve((peer, request) => {
      if (calls !== undefined && isCall(request)) return calls.answer(peer, request);
      return answerTo(server.inner.route, peer, (leaderId) => {
        if (isProposal(request)) return server.propose(request.propose);
        const detail = "it is no proposal";
        return Effect.fail(new Refused({ reason: "malformed", leaderId, detail }));
      });
    });
    const overloaded = makeOverloaded();
    const attempt = (command: string, route: Route): Effect.Effect<R, RequestError> => {
      if (queue.stage === "closed") return queue.stopping;
      const leaderId = leaderToAsk(route);
      if (leaderId === null) return server.inner.proposeQueued(command);
      return askLeader(server.inner.route, peers, leaderId, { propose: command }).pipe(
        Effect.catchTag("TransportError", (error) => notTaken(error, leaderId, overloaded)),
        Effect.flatMap((answer) => outcomeOf<R>(answer, leaderId)),
      );
    };
    const queued = (command: string, route: Route): Effect.Effect<R, RequestError> =>
      queue.run("forwarded", command, route, (stalledMs) =>
        retryAcrossLeaderChange(
          server,
          (it) => attempt(command, it),
          handoverMs - stalledMs,
          identity,
        ),
      );
    /** A leader needs no window. If it has just lost its place, the proposal joins the queue. */
    const asLeader = (command: string, route: Route): Effect.Effect<R, RequestError> =>
      Effect.catchIf(server.propose(command), isForNextLeader, () => queued(command, route));
    const propose: Server<S, R>["propose"] = (command) =>
      Effect.flatMap(server.inner.route, (route) => {
        if (queue.stage !== "open") return queue.stopping;
        // This server refuses what is no text or too large, and says why.
        if (typeof command !== "string" || !fits(command)) return server.propose(command);
        if (route.leaderId !== route.id) return queued(command, route);
        if (!queue.hasWaiters) return asLeader(command, route);
        // A new leader must not overtake what it has queued as a follower. It keeps no room in the
        // window, so the queue drains under any load.
        const turn = queue.run("forwarded", command, route, () => Effect.void);
        return Effect.flatMap(turn, () => asLeader(command, route));
      });
    return { ...server, propose, read: readAcrossLeaderChange(server, handoverMs) };
  });
}

function isForNextLeader(error: RequestError): boolean {
  return (
    error._tag === "NotLeader" || (error._tag === "Refused" && error.reason === "transferring")
  );
}

type Call = (argument: unknown) => Effect.Effect<unknown, RequestError>;

/** What a server does for the other members while it leads, by name. */
export class LeaderCalls {
  readonly #route: Effect.Effect<Route>;
  readonly #peers: typeof PeerRequests.Service | undefined;
  readonly #calls = new Map<unknown, Call>();
  readonly #overloaded = makeOverloaded();

  constructor(route: Effect.Effect<Route>, peers: typeof PeerRequests.Service | undefined) {
    this.#route = route;
    this.#peers = peers;
    peers?.serveCalls?.(this.answer);
  }

  /**
   * Gives a function that asks the leader once to `run` with an argument, which must be JSON. This
   * server runs it itself if it leads or can ask nobody, so `run` must refuse at a follower.
   */
  define<B>(
    name: string,
    run: (argument: unknown) => Effect.Effect<B, RequestError>,
  ): (argument: unknown) => Effect.Effect<B, RequestError> {
    this.#calls.set(name, run);
    return (argument) =>
      Effect.flatMap(this.#route, (route) => {
        const leaderId = leaderToAsk(route);
        if (leaderId === null || this.#peers === undefined) return run(argument);
        return askLeader(this.#route, this.#peers, leaderId, { [CALL]: name, argument }).pipe(
          Effect.catchTag("TransportError", (error) =>
            error instanceof Unanswered
              ? unknownTo(leaderId, name)
              : notTaken(error, leaderId, this.#overloaded),
          ),
          Effect.flatMap((answer) => {
            // Null stands for an answer that was too large.
            if (answer !== null && !isCall(answer)) return unknownTo(leaderId, name);
            return outcomeOf<B>(answer?.[CALL], leaderId);
          }),
        );
      });
  }

  readonly answer: AnswerPeer = (peer, request) => {
    const { [CALL]: name, argument } = request as Readonly<Record<string, unknown>>;
    const run = (id: ServerId) => this.#calls.get(name)?.(argument) ?? unknownTo(id, name);
    return Effect.map(answerTo(this.#route, peer, run), (answer) => ({ [CALL]: answer }));
  };
}

function unknownTo(leader: ServerId, name: unknown): Effect.Effect<never, Refused> {
  const leaderId = nameOf(leader);
  const detail = `the leader ${leaderId} does not answer the call "${name}": upgrade it`;
  return Effect.fail(new Refused({ reason: "malformed", leaderId, detail }));
}

/** The request was not sent or not taken, so nothing happened. */
function notTaken(
  error: TransportError,
  leaderId: ServerId,
  overloaded: ReturnType<typeof makeOverloaded>,
): Effect.Effect<never, RequestError> {
  if (error instanceof QueueFull) return overloaded(leaderId);
  return Effect.fail(new NotLeader({ leaderId: nameOf(leaderId) }));
}

/** A request is never forwarded again: a server that does not lead says so. */
function answerTo(
  route: Effect.Effect<Route>,
  peer: ServerId,
  run: (id: ServerId) => Effect.Effect<unknown, RequestError>,
): Effect.Effect<unknown> {
  const outcome = Effect.flatMap(route, ({ id, configuration, leaderId }) =>
    // A server that was removed still has its certificate.
    isMember(configuration, peer)
      ? run(nameOf(id))
      : Effect.fail(new NotLeader({ leaderId: nameOf(leaderId) })),
  );
  const answer: Effect.Effect<typeof Answer.Type> = Effect.match(outcome, {
    onSuccess: (response) => {
      try {
        return { response: serialize(response).toString("base64") };
      } catch (error) {
        const why = messageOf(error);
        const message = `the command is applied, but its response cannot be sent: ${why}`;
        return { failure: new OutcomeUnknown({ message }) };
      }
    },
    onFailure: (error) => {
      // The caller must not conclude that its own server has stopped or was removed.
      const isOwn = error._tag === "Stopped" || (error._tag === "NotLeader" && error.code);
      return { failure: isOwn ? NO_LEADER : error };
    },
  });
  return Effect.map(answer, (it) => (isResponse(it) ? it : encodeAnswer(it)));
}

function outcomeOf<R>(answer: unknown, leaderId: ServerId): Effect.Effect<R, RequestError> {
  try {
    const read = isResponse(answer) ? answer : decodeAnswer(answer);
    if ("response" in read)
      return Effect.succeed(deserialize(Buffer.from(read.response, "base64")) as R);
    if (read.failure._tag !== "OutcomeUnknown") return Effect.fail(read.failure);
    // A leader of 0.4.0 sends its code only at the end of the message.
    const { message, code = tagOfMessage(message) } = read.failure;
    return Effect.fail(new OutcomeUnknown({ message, code }));
  } catch (error) {
    const message = `${leaderId} answered something else: ${messageOf(error)}`;
    return Effect.fail(new OutcomeUnknown({ message }));
  }
}

type Waiter = (route: Exit.Exit<Route>) => void;

interface Poll {
  readonly fiber: Fiber.Fiber<never>;
  readonly waiters: Set<Waiter>;
}

/** All who wait for a change of leader share a poll: a timer for each would starve the server. */
export class RoutePoll {
  readonly #ms: number;
  readonly #polls = new WeakMap<object, Poll>();

  constructor(ms: number) {
    this.#ms = ms;
  }

  /** Gives `check` the route at each tick, until its result is not null. */
  until<A>(route: Effect.Effect<Route>, check: (now: Route) => A | null): Effect.Effect<A> {
    return Effect.flip(this.unless(route, check, Effect.never));
  }

  /** `effect`, unless `check` gives an error first. `Effect.race` would cost a second fiber. */
  unless<A, E, F>(
    route: Effect.Effect<Route>,
    check: (now: Route) => F | null,
    effect: Effect.Effect<A, E>,
  ): Effect.Effect<A, E | F> {
    return Effect.withFiber(({ context }) =>
      Effect.callback<A, E | F>((resume) => {
        const fork = Effect.runForkWith(context);
        const fiber = fork(effect);
        const interrupt = Fiber.interrupt(fiber);
        const poll = this.#polls.get(route) ?? this.#begin(route, fork);
        const waiter: Waiter = (now) => {
          const error = Exit.map(now, check);
          if (Exit.isSuccess(error) && error.value === null) return;
          resume(Effect.andThen(interrupt, Effect.flip(error as Exit.Exit<F>)));
        };
        poll.waiters.add(waiter);
        fiber.addObserver((exit) => {
          poll.waiters.delete(waiter);
          if (poll.waiters.size === 0) {
            this.#polls.delete(route);
            poll.fiber.interruptUnsafe();
          }
          resume(exit);
        });
        return interrupt;
      }),
    );
  }

  #begin(route: Effect.Effect<Route>, fork: (it: Effect.Effect<never>) => Poll["fiber"]): Poll {
    const waiters = new Set<Waiter>();
    const tick = Effect.map(Effect.exit(Effect.delay(route, this.#ms)), (now) => {
      // A copy, because who is woken may wait again at once.
      for (const waiter of [...waiters]) waiter(now);
    });
    const poll = { waiters, fiber: fork(Effect.forever(tick, { disableYield: true })) };
    this.#polls.set(route, poll);
    return poll;
  }
}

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

/** The leader answers no requests of this kind. */
class Unanswered extends TransportError {}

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
  const asked = Effect.suspend(() =>
    poll.unless(route, lossOf(leaderId), peers.ask(leaderId, request)),
  );
  return Effect.catch(asked, (error) => {
    if (error instanceof NotServed) return Effect.fail(new Unanswered({ message: error.message }));
    const wait = error instanceof Dismissed ? whenReplaced(route, leaderId) : Effect.void;
    return Effect.andThen(wait, Effect.fail<TransportError | OutcomeUnknown>(error));
  });
}

/** A busy follower may learn that its leader stops before it learns of the next. */
function whenReplaced(route: Effect.Effect<Route>, asked: ServerId): Effect.Effect<true> {
  let waitedMs = 0;
  return poll.until(route, ({ leaderId }) => {
    waitedMs += POLL_MS;
    return leaderId !== asked || waitedMs >= GRACE_MS ? true : null;
  });
}

/** The check, for each tick of the poll, whether the leader `asked` can no longer answer. */
function lossOf(asked: ServerId): (now: Route) => OutcomeUnknown | null {
  let replacedMs = 0;
  let leaderlessMs = 0;
  return ({ leaderId, role, silentLeader }) => {
    if (role === "stopped")
      return new OutcomeUnknown({ message: `the server stopped before ${nameOf(asked)} answered` });
    if (leaderId === asked) {
      replacedMs = 0;
      leaderlessMs = 0;
    } else if (leaderId === null) leaderlessMs += POLL_MS;
    else replacedMs += POLL_MS;
    const mayAnswer = replacedMs < GRACE_MS && leaderlessMs < LEADERLESS_MS;
    if (mayAnswer && silentLeader !== asked) return null;
    const message = `the leader ${nameOf(asked)} was lost before it answered`;
    return new OutcomeUnknown({ message });
  };
}

const HANDOVER_POLL_MS = 10;
/** An attempt costs far more than a poll, and thousands may wait during an election. */
export const RETRY_MS = 100;

const handoverPoll = new RoutePoll(HANDOVER_POLL_MS);

/** Whether a proposal that began at `before` certainly had no effect, and a leader may be near. */
function isHandover(error: RequestError, before: Route, now: Status): boolean {
  if (error._tag === "Refused") return error.reason === "transferring";
  if (error._tag !== "NotLeader") return false;
  // An early election may end soon. Any other pre-candidate has waited for a timeout already.
  if (now.role === "pre-candidate" && !before.expectsLeader) return false;
  if (now.lastIndex === 0) return false;
  const asked = nameOf(before.leaderId);
  if (now.leaderId === null || now.leaderId !== asked) return true;
  return now.term !== before.term || error.leaderId !== asked;
}

/**
 * Repeats `attempt` while leadership changes hands, with pauses of `ms` in all. `causeOf` gives the
 * server's error that a failure stands for, if any.
 */
export function retryAcrossLeaderChange<S, R, A, E>(
  server: InnerServer<S, R>,
  attempt: (route: Route) => Effect.Effect<A, E>,
  ms: number,
  causeOf: (error: E, route: Route) => RequestError | null,
): Effect.Effect<A, E> {
  return Effect.flatMap(server.inner.route, (before) =>
    Effect.catch(attempt(before), (error) => {
      const cause = causeOf(error, before);
      if (cause === null) return Effect.fail(error);
      return Effect.flatMap(server.status, (now) => {
        const hasTime = ms > 0 && isHandover(cause, before, now);
        const isRemoved = now.removedAt !== null;
        const call = { isInDoubt: false, isIdempotent: false, hasTime, isRemoved };
        if (afterAttempt(call, endingOf(cause)).action !== "retry") return Effect.fail(error);
        return Effect.flatMap(pause(server.inner.route, before, Math.min(ms, RETRY_MS)), (paused) =>
          retryAcrossLeaderChange(server, attempt, ms - paused, causeOf),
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
export function readAcrossLeaderChange<S, R>(
  server: InnerServer<S, R>,
  ms: number,
): Server<S, R>["read"] {
  return retryAcrossLeaderChange(
    server,
    () => server.read,
    ms,
    (error) => (isOrphaned(error) ? NO_LEADER : error),
  );
}

/** Waits for another leader than that of `before`, at most `ms`. Returns how long it has waited. */
export function pause(
  route: Effect.Effect<Route>,
  before: Route,
  ms: number,
): Effect.Effect<number> {
  let paused = 0;
  return handoverPoll.until(route, ({ leaderId, term }) => {
    paused += HANDOVER_POLL_MS;
    const isNew = leaderId !== null && (leaderId !== before.leaderId || term !== before.term);
    return isNew || paused >= ms ? paused : null;
  });
}
