/**
 * Forwards what only the leader can do. A follower first checks token, role and limits, and then
 * asks the leader. So clients may use any server, as they do behind a load balancer.
 */
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Result from "effect/Result";
import * as Schema from "effect/Schema";
import { Finite, String as Text, Unknown } from "effect/Schema";
import { isMember } from "../../kernel/index.ts";
import { effectOf } from "../../shell/api/effect-server.ts";
import type { RequestError } from "../../shell/base/errors.ts";
import { nameOf } from "../../shell/base/names.ts";
import type { Route } from "../../shell/base/status.ts";
import { askLeader, leaderToAsk } from "../../shell/calls/forwarding.ts";
import type { AnswerPeer } from "../../shell/interfaces/link.ts";
import { limited } from "./batch.ts";
import type { ClientQuota } from "./client-quota.ts";
import { checkFields } from "./fields.ts";
import {
  type Answer,
  type ApiContext,
  type ApiRequest,
  type Handler,
  leaderHint,
} from "./handler.ts";
import { patientBatch, Unreached, writeAcrossLeaderChange } from "./handover.ts";
import { type AnswerTo, type Operation, operations } from "./operations.ts";
import { PROBLEMS, Problem, type ProblemCode, problemIn } from "./problem.ts";

/** An operation with its name, as `keys.put`, and what carries it out on the leader. */
export interface Named {
  readonly name: string;
  readonly operation: Operation;
  readonly handler: Handler<Operation>;
}

/** A request that a follower forwards. Times are in milliseconds from now. */
const Forwarded = Schema.Struct({
  name: Text,
  params: Schema.Record(Text, Text),
  query: Text,
  body: Schema.Record(Text, Unknown),
  idempotencyKey: Schema.optionalKey(Text),
  /** The wire name of `ApiRequest.progressAfter`. */
  patience: Finite,
  timeout: Finite,
});

const Answered = Schema.Union([
  Schema.Struct({ value: Unknown }),
  Schema.Struct({
    code: Schema.Literals(Object.keys(PROBLEMS) as ProblemCode[]),
    detail: Text,
    retryAfter: Schema.optionalKey(Finite),
  }),
]);

const readForwarded = Schema.decodeUnknownResult(Forwarded);
const readAnswered = Schema.decodeUnknownResult(Answered);

/** The same operation on any server: one that follows a leader asks it. */
export function forwarding(named: Named): Handler<Operation> {
  const { operation, handler } = named;
  return (context, request) => {
    const { server, peers } = context;
    if (peers === null) return handler(context, request);
    const attempt = (route: Route, asked = request) => askOnce(named, context, peers, route, asked);
    // A change of the members has several steps, and a transfer is a handover itself.
    if (operation.role === "admin") return Effect.suspend(() => attempt(server.route()));
    if (operation !== operations.keys.batch)
      return writeAcrossLeaderChange(context, request, attempt);
    const ofBatch = attempt as (route: Route, asked: ApiRequest) => Answer<never>;
    return patientBatch(context, request, ofBatch) as Answer<never>;
  };
}

function askOnce(
  { name, handler }: Named,
  context: ApiContext,
  peers: NonNullable<ApiContext["peers"]>,
  route: Route,
  request: ApiRequest,
): Answer<AnswerTo<Operation>> {
  const { server } = context;
  const leaderId = leaderToAsk(route);
  if (leaderId === null) {
    request.atLeader?.(null);
    return handler(context, request);
  }
  const { query, idempotencyKey, atLeader, progressAfter: patience, ...rest } = request;
  atLeader?.(leaderHint(context, nameOf(leaderId))?.url ?? null);
  const key = idempotencyKey === undefined ? {} : { idempotencyKey };
  const asked: typeof Forwarded.Type = { name, query: `${query}`, patience, ...rest, ...key };
  return effectOf(askLeader(server, peers, leaderId, asked)).pipe(
    // It was not sent, so nothing happened.
    Effect.catchTag("TransportError", ({ message }) => {
      const detail = `${leaderId} leads, but does not take requests from ${route.id}: ${message}`;
      return Effect.fail(new Unreached({ code: "not-leader", detail: nameOf(detail) }));
    }),
    Effect.flatMap((answer) => outcomeOf(answer, leaderId)),
  );
}

/** The timeout of a direct request to a peer. */
const TIMEOUT_MS = 1000;

/** A peer's own answer to an operation without parameters; null if it gives none. */
export function askPeer(
  peers: ApiContext["peers"],
  id: string,
  name: string,
  body: Readonly<Record<string, unknown>> = {},
): Effect.Effect<unknown | null> {
  if (peers === null) return Effect.succeed(null);
  const times = { patience: TIMEOUT_MS, timeout: TIMEOUT_MS };
  const asked: typeof Forwarded.Type = { name, params: {}, query: "", body, ...times };
  return effectOf(peers.ask(id, asked)).pipe(
    Effect.flatMap((answer) => outcomeOf(answer, id)),
    Effect.timeout(TIMEOUT_MS),
    Effect.orElseSucceed(() => null),
  );
}

function outcomeOf(answer: unknown, leader: string): Effect.Effect<AnswerTo<Operation>, Problem> {
  const read = readAnswered(answer);
  if (Result.isFailure(read)) {
    const detail = `${nameOf(leader)} answered something else: ${read.failure.message}`;
    return Effect.fail(new Problem({ code: "outcome-unknown", detail }));
  }
  const answered = read.success;
  if ("code" in answered) return Effect.fail(new Problem(answered));
  // Answers of this form are JSON, and go to the client as they are.
  return Effect.succeed(answered.value as AnswerTo<Operation>);
}

/**
 * Serves forwarded requests. They are never forwarded again: a server that does not lead refuses
 * them. `waiting` limits the concurrent requests on keys.
 */
export function answerForwarded(
  context: ApiContext,
  named: (name: string) => Named | undefined,
  waiting: ClientQuota,
): AnswerPeer {
  const refusal = (code: ProblemCode, detail: string): Effect.Effect<typeof Answered.Type> =>
    Effect.succeed({ code, detail: nameOf(detail) });
  const answerOf = (peer: string, asked: unknown): Effect.Effect<typeof Answered.Type> =>
    Effect.suspend(() => {
      const { id, leaderId, configuration } = context.server.route();
      const read = readForwarded(asked);
      if (Result.isFailure(read)) return refusal("malformed", read.failure.message);
      const { name } = read.success;
      const known = named(name);
      if (known === undefined) return refusal("not-found", `${id} has no operation ${name}`);
      // A server that was removed still has its certificate.
      if (!isMember(configuration, peer)) {
        return refusal("not-leader", `${peer} is not a member: ask another server`);
      }
      const { byLeader, role: needed } = known.operation;
      if (!byLeader) return answered(context, known, read.success);
      if (leaderId !== id) return refusal("not-leader", `${id} does not lead any more`);
      // Operators can always change a cluster.
      if (needed === "admin") return answered(context, known, read.success);
      const detail = `too many requests wait at ${nameOf(id)}`;
      if (!waiting.take(peer, 1)) return refusal("overloaded", detail);
      let cost = 1;
      const admit = (): Problem | null => {
        if (!waiting.take(peer, 1)) return new Problem({ code: "overloaded", detail });
        cost++;
        return null;
      };
      const isBatch = known.operation === operations.keys.batch;
      const handler = isBatch ? limited(known.handler, admit) : known.handler;
      const free = Effect.sync(() => waiting.release(peer, cost));
      return Effect.ensuring(answered(context, { ...known, handler }, read.success), free);
    });
  return (peer, asked, reply) => void Effect.runFork(Effect.map(answerOf(peer, asked), reply));
}

function answered(
  context: ApiContext,
  { handler, operation }: Named,
  { query, patience, ...rest }: typeof Forwarded.Type,
): Effect.Effect<typeof Answered.Type> {
  const request: ApiRequest = {
    idempotencyKey: undefined,
    ...rest,
    progressAfter: patience,
    query: new URLSearchParams(query),
  };
  // The follower may run another release, which checks less or knows more fields.
  const unread = checkFields(operation, request);
  return Effect.exit(unread === null ? handler(context, request) : Effect.fail(unread)).pipe(
    Effect.map((exit) => answerTo(exit, operation)),
    Effect.timeoutOrElse({ duration: rest.timeout, orElse: () => Effect.succeed(late) }),
  );
}

const late: typeof Answered.Type = { code: "outcome-unknown", detail: "not answered in time" };

function answerTo(
  exit: Exit.Exit<unknown, Problem | RequestError>,
  operation: Operation,
): typeof Answered.Type {
  if (Exit.isSuccess(exit)) return { value: exit.value };
  const { code, detail, retryAfter } = problemIn(exit.cause, operation);
  return { code, detail, ...(retryAfter === undefined ? {} : { retryAfter }) };
}
