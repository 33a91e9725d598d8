/** Requests on keys wait for the next leader, so that a deploy fails none. */

import * as Effect from "effect/Effect";
import { effectOf } from "../../shell/api/effect-server.ts";
import { wait } from "../../shell/base/clock.ts";
import type { RequestError } from "../../shell/base/errors.ts";
import { NotLeader, Refused } from "../../shell/base/errors.ts";
import { nameOf } from "../../shell/base/names.ts";
import type { Route } from "../../shell/base/status.ts";
import { hasNewLeader } from "../../shell/calls/call.ts";
import { handoverPause } from "../../shell/calls/handover.ts";
import { type Result, type Results, resultOf } from "./batch.ts";
import type { Answer, ApiContext, ApiRequest } from "./handler.ts";
import { operations } from "./operations.ts";
import { Problem, type ProblemCode, problemOf } from "./problem.ts";

/** The codes that a handover causes, in the shell's terms. Each means that nothing has happened. */
const CAUSES = new Map<string, RequestError>([
  ["transferring", new Refused({ reason: "transferring", leaderId: null, detail: "" })],
  ["not-leader", new NotLeader({ leaderId: null })],
]);

/** The leader did not get the request. If it still leads, the client should soon hear where. */
export class Unreached extends Problem {}

function causeOf(error: Problem | RequestError, { leaderId }: Route): RequestError | null {
  if (error instanceof Unreached) return new NotLeader({ leaderId: nameOf(leaderId) });
  return error instanceof Problem ? (CAUSES.get(error.code) ?? null) : error;
}

/** Leaves time for the last attempt, so that a certain refusal does not become a timeout. */
export function patienceOf({ handoverMs }: ApiContext, { progressAfter }: ApiRequest): number {
  return Math.min(handoverMs, progressAfter / 2);
}

/** Repeats a write while it is refused because leadership changes hands. */
export function writeAcrossLeaderChange<A>(
  context: ApiContext,
  request: ApiRequest,
  attempt: (route: Route) => Answer<A>,
): Answer<A> {
  const { server } = context;
  const attemptsWithin = (leftMs: number): Answer<A> => {
    const route = server.route();
    return Effect.catch(attempt(route), (error) => {
      const cause = causeOf(error, route);
      const ms = cause && handoverPause(server, route, cause, leftMs);
      if (ms === null) return Effect.fail(error);
      const paused = effectOf<number, never>((answer) =>
        wait(server.clock, ms, hasNewLeader(server, route), (value) => answer({ value })),
      );
      return Effect.flatMap(paused, (waitedMs) => attemptsWithin(leftMs - waitedMs));
    });
  };
  return Effect.suspend(() => attemptsWithin(patienceOf(context, request)));
}

/** Repeats only the commands of a batch that were refused: the others may have taken effect. */
export function patientBatch(
  context: ApiContext,
  request: ApiRequest,
  attempt: (route: Route, request: ApiRequest) => Answer<Results>,
): Answer<Results> {
  const commands = request.body["commands"] as readonly unknown[];
  const results: Result[] = [];
  /** The positions of the commands that have no final result. */
  let open = [...commands.keys()];
  const record = (answer: Results): Answer<Results> => {
    for (const [nth, at] of open.entries()) results[at] = answer.results[nth] as Result;
    open = open.filter((at) => isRefused(results[at] as Result));
    const refusal = results.find(isRefused);
    if (refusal === undefined) return Effect.succeed({ results });
    return Effect.fail(new Problem({ code: refusal.code as ProblemCode, detail: refusal.detail }));
  };
  const answered = writeAcrossLeaderChange(context, request, (route) => {
    const body = { commands: open.map((at) => commands[at]) };
    return Effect.flatMap(attempt(route, { ...request, body }), record);
  });
  return Effect.catch(answered, (error) => {
    if (results.length === 0) return Effect.fail(error);
    const result = resultOf(context, problemOf(error, operations.keys.batch));
    for (const at of open) results[at] = result;
    return Effect.succeed({ results });
  });
}

function isRefused(result: Result): result is Extract<Result, { code: string }> {
  return "code" in result && CAUSES.has(result.code);
}
