/** `POST /v1/batch`: independent writes in one request. Each has its own session and outcome. */

import * as Effect from "effect/Effect";
import {
  type Answer,
  type ApiContext,
  type ApiRequest,
  explained,
  type Handler,
} from "./handler.ts";
import { type AnswerTo, MAX_BATCH, type Operation, operations } from "./operations.ts";
import { Problem, problemDetails, problemOf } from "./problem.ts";
import { type Proposal, proposalOf, putOperation, type Written, writtenIn } from "./writes.ts";

export type Results = AnswerTo<typeof operations.keys.batch>;
export type Result = Results["results"][number];
type Fields = Readonly<Record<string, unknown>>;

const isSingle = (value: unknown): boolean => typeof value !== "object" || value === null;

const isFlat = (it: unknown): boolean =>
  !isSingle(it) && !Array.isArray(it) && Object.values(it as object).every(isSingle);

/** The commands of a body. A problem unless they are a list of objects that nest nothing. */
function commandsIn({ commands }: Fields): readonly Fields[] | Problem {
  const malformed = (detail: string): Problem => new Problem({ code: "malformed", detail });
  if (!Array.isArray(commands) || commands.length === 0) {
    return malformed(`commands: expected a list of 1 to ${MAX_BATCH}`);
  }
  if (commands.length > MAX_BATCH) {
    const detail = `commands: ${commands.length}, expected at most ${MAX_BATCH}`;
    return new Problem({ code: "too-large", detail });
  }
  const at = commands.findIndex((it) => !isFlat(it));
  return at < 0 ? commands : malformed(`commands[${at}]: expected an object of single values`);
}

function proposalIn(context: ApiContext, given: Fields): Proposal | Problem {
  const { op, idempotencyKey, ...fields } = given;
  if (op !== "put" && op !== "delete" && op !== "increment") {
    return new Problem({ code: "malformed", detail: "op: expected put, delete or increment" });
  }
  const command = { op: op === "put" ? putOperation(fields) : op, ...fields };
  return proposalOf(command, idempotencyKey, context.keyValueLimits);
}

export function resultOf(context: ApiContext, outcome: Written | Problem): Result {
  if (outcome instanceof Problem) return problemDetails(...explained(context, outcome));
  return { status: 200, ...outcome };
}

/** Proposes all commands, and answers when each has its outcome. */
export function batch(context: ApiContext, request: ApiRequest): Answer<Results> {
  const commands = commandsIn(request.body);
  if (commands instanceof Problem) return Effect.fail(commands);
  const { server, dataLimit } = context;
  const answered = Effect.callback<readonly (Written | Problem)[]>((resume) => {
    const outcomes = new Array<Written | Problem>(commands.length);
    let open = commands.length;
    const settle = (at: number, outcome: Written | Problem): void => {
      outcomes[at] = outcome;
      if (--open === 0) resume(Effect.succeed(outcomes));
    };
    for (const [at, command] of commands.entries()) {
      const proposal = proposalIn(context, command);
      if (proposal instanceof Problem) {
        settle(at, proposal);
        continue;
      }
      dataLimit.submit(server, proposal, (outcome) => {
        if ("value" in outcome) settle(at, writtenIn(outcome.value));
        else settle(at, problemOf(outcome.error, operations.keys.batch));
      });
    }
  });
  const whenReady = dataLimit.whenReady(server, answered);
  return Effect.map(whenReady, (all) => ({ results: all.map((it) => resultOf(context, it)) }));
}

/**
 * The handler of a batch, under limits that count commands. The request has paid for its first
 * command, and `admit` is asked for each further one. After a refusal the rest is refused too.
 */
export function limited(
  handler: Handler<Operation>,
  admit: () => Problem | null,
): Handler<Operation> {
  return (context, request) => {
    const commands = commandsIn(request.body);
    if (commands instanceof Problem) return Effect.fail(commands);
    for (let count = 1; count < commands.length; count++) {
      const refusal = admit();
      if (refusal === null) continue;
      const rest = new Array<Result>(commands.length - count).fill(resultOf(context, refusal));
      const body = { commands: commands.slice(0, count) };
      return Effect.map(handler(context, { ...request, body }), (answer) => {
        const { results } = answer as unknown as Results;
        return { results: [...results, ...rest] } as unknown as AnswerTo<Operation>;
      });
    }
    return handler(context, request);
  };
}
