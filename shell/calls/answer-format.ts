/** How a leader's response or failure travels to the server that has asked. */
import { deserialize, serialize } from "node:v8";
import * as Schema from "effect/Schema";
import type { ServerId } from "../../kernel/index.ts";
import { messageOf } from "../base/error-message.ts";
import type { RequestError } from "../base/errors.ts";
import { MachineFailed, NotLeader, OutcomeUnknown, Refused } from "../base/errors.ts";
import type { Result } from "../base/task.ts";

export type EncodedAnswer = { readonly response: string } | { readonly failure: unknown };

export const NO_LEADER: NotLeader = new NotLeader({ leaderId: null });

const Failure = Schema.Union([NotLeader, Refused, MachineFailed, OutcomeUnknown]);
/** A response is a structured clone in base64, because JSON would change many values silently. */
const AnswerSchema = Schema.Union([
  Schema.Struct({ response: Schema.String }),
  Schema.Struct({ failure: Failure }),
]);

// The type of `Refused.reason` hides that its schema needs no services.
const codec = AnswerSchema as unknown as Schema.Codec<typeof AnswerSchema.Type, EncodedAnswer>;
const encodeAnswer = Schema.encodeSync(codec);
const decodeAnswer = Schema.decodeUnknownSync(codec);

/** The usual answer is spared the cost of the schema. */
function isResponse(answer: unknown): answer is { readonly response: string } {
  return typeof Object(answer).response === "string";
}

export function encodedAnswer(result: Result<unknown>): EncodedAnswer {
  if ("error" in result) return failureAnswer(result.error);
  try {
    return { response: serialize(result.value).toString("base64") };
  } catch (error) {
    return unsendable(error);
  }
}

export function unsendable(error: unknown): EncodedAnswer {
  const message = `the command is applied, but its response cannot be sent: ${messageOf(error)}`;
  return failureAnswer(new OutcomeUnknown({ message }));
}

export function failureAnswer(error: RequestError): EncodedAnswer {
  // The caller must not conclude that its own server has stopped or was removed.
  const isOwn = error._tag === "Stopped" || (error._tag === "NotLeader" && error.code);
  return encodeAnswer({ failure: isOwn ? NO_LEADER : error });
}

export function decodedAnswer<R>(answer: unknown, leaderId: ServerId): Result<R> {
  try {
    const read = isResponse(answer) ? answer : decodeAnswer(answer);
    if ("response" in read) return cloneIn(Buffer.from(read.response, "base64"), leaderId);
    return { error: read.failure };
  } catch (error) {
    return unreadable(error, leaderId);
  }
}

export function cloneIn<R>(bytes: Uint8Array, leaderId: ServerId): Result<R> {
  try {
    return { value: deserialize(bytes) as R };
  } catch (error) {
    return unreadable(error, leaderId);
  }
}

function unreadable(error: unknown, leaderId: ServerId): Result<never> {
  const message = `${leaderId} answered something else: ${messageOf(error)}`;
  return { error: new OutcomeUnknown({ message }) };
}
