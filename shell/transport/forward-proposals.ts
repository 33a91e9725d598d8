/** The option `forwardProposals`: a follower sends a proposal to its leader, which answers it. */
import { deserialize, serialize } from "node:v8";
import * as Effect from "effect/Effect";
import { identity } from "effect/Function";
import * as Option from "effect/Option";
import * as Schema from "effect/Schema";
import { isMember, type ServerId } from "../../kernel/index.ts";
import { messageOf } from "../interfaces/error-message.ts";
import { internals, type Route, routeOf } from "../interfaces/internals.ts";
import { makeOverloaded } from "../interfaces/overloaded.ts";
import {
  MachineFailed,
  NotLeader,
  OutcomeUnknown,
  Refused,
  type RequestError,
  type Server,
} from "../interfaces/server.ts";
import { askLeader, leaderToAsk } from "./forwarder.ts";
import { outlastingHandover, readOutlastingHandover } from "./handover.ts";
import { ProposalWindow } from "./proposal-window.ts";
import { PeerRequests, QueueFull } from "./requests.ts";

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

/**
 * The same server, which forwards proposals and answers those of other members. Throws RangeError
 * if the transport does not provide `PeerRequests`. `fits` says whether it can carry a command.
 * A proposal or a read waits up to `handoverMs` for the next leader.
 */
export function forwardingProposals<S, R>(
  server: Server<S, R>,
  fits: (command: string) => boolean = () => true,
  handoverMs = 0,
): Effect.Effect<Server<S, R>> {
  return Effect.map(Effect.serviceOption(PeerRequests), (found) => {
    if (Option.isNone(found)) {
      throw new RangeError("forwardProposals: the transport does not provide PeerRequests");
    }
    const peers = found.value;
    peers.serve((peer, request) => Effect.map(answerTo(server, peer, request), encodeAnswer));
    const overloaded = makeOverloaded();
    const window = new ProposalWindow();
    const attempt = (command: string, route: Route): Effect.Effect<R, RequestError> => {
      const leaderId = leaderToAsk(route);
      // This server refuses what is no text or too large, and says why.
      if (leaderId === null || typeof command !== "string" || !fits(command))
        return server.propose(command);
      return askLeader(routeOf(server), peers, leaderId, { propose: command }).pipe(
        // It was not sent, so nothing happened.
        Effect.catchTag("TransportError", (error) =>
          error instanceof QueueFull
            ? overloaded(leaderId)
            : Effect.fail<RequestError>(new NotLeader({ leaderId })),
        ),
        Effect.flatMap((answer) => outcomeOf<R>(answer, leaderId)),
      );
    };
    const queued = (command: string, { leaderId }: Route): Effect.Effect<R, RequestError> => {
      if (window.isFull) return overloaded(leaderId);
      return window.run(command, (stalledMs) =>
        outlastingHandover(server, (it) => attempt(command, it), handoverMs - stalledMs, identity),
      );
    };
    /** A leader needs no window. If it has just lost its place, the proposal joins the queue. */
    const asLeader = (command: string, route: Route): Effect.Effect<R, RequestError> =>
      Effect.catchIf(server.propose(command), isForNextLeader, () => queued(command, route));
    const propose: Server<S, R>["propose"] = (command) =>
      Effect.flatMap(routeOf(server), (route) => {
        if (typeof command !== "string") return server.propose(command);
        if (route.leaderId !== route.id) return queued(command, route);
        if (!window.hasWaiters) return asLeader(command, route);
        if (window.isFull) return overloaded(route.leaderId);
        // A new leader must not overtake what it has queued as a follower.
        return Effect.flatMap(window.pass(command), () => asLeader(command, route));
      });
    const read = readOutlastingHandover(server, handoverMs);
    const own = internals.get(server.read);
    if (own !== undefined) internals.set(read, own);
    return { ...server, propose, read };
  });
}

function isForNextLeader(error: RequestError): boolean {
  return (
    error._tag === "NotLeader" || (error._tag === "Refused" && error.reason === "transferring")
  );
}

/** `server` never forwards a proposal again: if it does not lead, it says so. */
function answerTo<S, R>(
  server: Server<S, R>,
  peer: ServerId,
  request: unknown,
): Effect.Effect<typeof Answer.Type> {
  const proposed = Effect.flatMap(routeOf(server), ({ configuration, leaderId }) => {
    // A server that was removed still has its certificate.
    if (!isMember(configuration, peer)) return Effect.fail(new NotLeader({ leaderId }));
    if (isProposal(request)) return server.propose(request.propose);
    return Effect.fail(new Refused({ reason: "malformed", leaderId, detail: "it is no proposal" }));
  });
  return Effect.match(proposed, {
    onSuccess: (response) => {
      try {
        return { response: serialize(response).toString("base64") };
      } catch (error) {
        const why = messageOf(error);
        const message = `the command is applied, but its response cannot be sent: ${why}`;
        return { failure: new OutcomeUnknown({ message }) };
      }
    },
    // To the caller, `Stopped` would mean that its own server has stopped.
    onFailure: (error) => ({
      failure: error._tag === "Stopped" ? new NotLeader({ leaderId: null }) : error,
    }),
  });
}

function outcomeOf<R>(answer: unknown, leaderId: ServerId): Effect.Effect<R, RequestError> {
  try {
    const read = decodeAnswer(answer);
    if ("failure" in read) return Effect.fail(read.failure);
    return Effect.succeed(deserialize(Buffer.from(read.response, "base64")) as R);
  } catch (error) {
    const message = `${leaderId} answered something else: ${messageOf(error)}`;
    return Effect.fail(new OutcomeUnknown({ message }));
  }
}
