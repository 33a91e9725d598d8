/** Runs the schema of commands on a value, and gives the text that the log stores for it. */

import { isOfEffect3 } from "./effect-3.ts";
import { plainText } from "./json.ts";
import { callbacksOf } from "./schema-parts.ts";
import { silenceIfPromise } from "./unhandled-rejection.ts";

/** A schema of Zod, Valibot, ArkType, Effect and others: see standardschema.dev. */
export interface CommandSchema<I, O> {
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => SchemaResult<O> | Promise<SchemaResult<O>>;
    readonly types?: { readonly input: I; readonly output: O } | undefined;
  };
}

export type SchemaResult<O> =
  { readonly value: O; readonly issues?: undefined } | { readonly issues: readonly SchemaIssue[] };

export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

export function assertSchema(schema: unknown): void {
  if ("~standard" in Object(schema)) return;
  throw new TypeError(
    isOfEffect3(schema)
      ? "command: it is a schema of Effect 3. Give Schema.standardSchemaV1(schema)"
      : 'command: expected "bytes" or a Standard Schema, such as Schema.toStandardSchemaV1(schema)',
  );
}

/** The schema has answered with a promise, which may reject with what a check has thrown. */
class LateAnswer extends TypeError {
  readonly answer: PromiseLike<unknown>;

  constructor(answer: PromiseLike<unknown>) {
    super("the schema of commands answers too late: it is async, or one of its checks has thrown");
    this.answer = answer;
  }
}

/** The reason for a refusal, after running a schema has thrown `error`. It never rejects. */
export async function causeOf(error: unknown): Promise<unknown> {
  try {
    if (error instanceof LateAnswer) await error.answer;
    return error;
  } catch (thrown) {
    return thrown;
  }
}

export function resultOf<O>(schema: CommandSchema<unknown, O>, command: unknown): SchemaResult<O> {
  const result = answerOfZod(schema, command) ?? schema["~standard"].validate(command);
  if (silenceIfPromise(result)) throw new LateAnswer(result as PromiseLike<unknown>);
  return result as SchemaResult<O>;
}

/**
 * Zod's `validate` drops the first promise that a callback returns, and its rejection would end the
 * process. So this does what `safeParseAsync` does, but without its `await`. It gives undefined if
 * `validate` is safe to call, which is faster, and words the issues.
 */
function answerOfZod(schema: object, command: unknown): unknown {
  const internals = Reflect.get(schema, "_zod");
  if (typeof internals?.run !== "function" || callbacksOf(schema).length === 0) return undefined;
  const answer = internals.run({ value: command, issues: [] }, { async: true });
  if (answer instanceof Promise) return answer;
  return answer.issues.length === 0 ? { value: answer.value } : undefined;
}

const ONLY_JSON =
  "The log stores a command as JSON, which has no Date, bigint, Map or class. " +
  "Send a number, a text or a list, such as `date.getTime()`, and convert it in `apply`";

/** Throws TypeError if the schema has refused the command, or if its output is no JSON. */
export function textOfResult(result: SchemaResult<unknown>): string {
  if (result.issues !== undefined) {
    throw new TypeError(`the command: ${result.issues.map(issueText).join("; ")}`);
  }
  try {
    return plainText(result.value, "undefined-fields");
  } catch (error) {
    throw error instanceof TypeError ? new TypeError(`${error.message}. ${ONLY_JSON}`) : error;
  }
}

export function encoded(schema: CommandSchema<unknown, unknown>, command: unknown): string {
  return textOfResult(resultOf(schema, command));
}

export function pathOf({ path = [] }: SchemaIssue): readonly string[] {
  return Array.from(path, (it) => String(typeof it === "object" ? it.key : it));
}

function issueText(issue: SchemaIssue): string {
  const names = pathOf(issue);
  return names.length === 0 ? issue.message : `${names.join(".")}: ${issue.message}`;
}
