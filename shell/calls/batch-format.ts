/**
 * A batch of attempts between two servers. The request has two lists, `headers` and `commands`, and
 * the answer is the list of their replies, in the same order.
 */
import { serialize } from "node:v8";
import type { ServerId } from "../../kernel/index.ts";
import { parsedJson } from "../base/error-message.ts";
import type { Result } from "../base/task.ts";
import {
  cloneIn,
  decodedAnswer,
  type EncodedAnswer,
  failureAnswer,
  unsendable,
} from "./answer-format.ts";
import { isExactAsJson } from "./plain-response.ts";

/** Names among the `LeaderCalls`. */
export const CALLS = { batch: "attempts", kept: "kept-reply" } as const;

/**
 * Only a session gets the two words. `applied`: the command has run, and the caller must take the
 * outcome from its own machine.
 */
export type Reply<R> = { readonly response: R } | "applied" | "expired";

/** The ticket for a reply that needs a request of its own. */
type Kept = { readonly kept: string };

/** A text is a response as JSON, which is far cheaper than the bytes of a cloned reply. */
export type Encoded = string | Uint8Array | EncodedAnswer | Kept;

/** More would save little, and a call waits for the last reply of its batch. */
const MAX_ATTEMPTS = 128;
const MAX_REQUEST_BYTES = 1 << 20;
const MAX_ANSWER_BYTES = 1 << 23;
/** Enough for a header in the request, and for a ticket in the answer. */
const ATTEMPT_BYTES = 128;
/** JSON writes a control character as `\u0000`. */
const BYTES_PER_CHAR = 6;

/** Divides `attempts` into requests that the transport can carry. A large command goes alone. */
export function batchesOf<A extends { readonly command: string }>(
  attempts: readonly A[],
  maxMessageBytes: number,
): readonly (readonly A[])[] {
  const batches: A[][] = [];
  let batch: A[] = [];
  let room = 0;
  for (const attempt of attempts) {
    const bytes = ATTEMPT_BYTES + BYTES_PER_CHAR * attempt.command.length;
    if (bytes > room || batch.length === MAX_ATTEMPTS) {
      batch = [];
      batches.push(batch);
      room = Math.min(MAX_REQUEST_BYTES, maxMessageBytes / 2);
    }
    batch.push(attempt);
    room -= bytes;
  }
  return batches;
}

/** The bytes that the replies to a batch may have together. The other half is for tickets. */
export function roomOfAnswer(maxMessageBytes: number): number {
  return Math.min(MAX_ANSWER_BYTES, maxMessageBytes / 2);
}

/** An upper bound. An answer is a structured clone in base64. A character may take two bytes. */
export function bytesOf(reply: Encoded): number {
  if (ArrayBuffer.isView(reply)) return (reply.length * 4) / 3;
  return 3 * (typeof reply === "string" ? reply : JSON.stringify(reply)).length;
}

export function encodeReply(result: Result<Reply<unknown>>): Encoded {
  if ("error" in result) return failureAnswer(result.error);
  const reply = result.value;
  try {
    const isJson = typeof reply === "object" && isExactAsJson(reply.response);
    return isJson ? JSON.stringify(reply.response) : serialize(reply);
  } catch (error) {
    return unsendable(error);
  }
}

export function isKept(encoded: unknown): encoded is Kept {
  return typeof encoded === "object" && typeof Object(encoded).kept === "string";
}

/** Anything that `encodeReply` cannot have made leaves the outcome unknown. */
export function replyOf<R>(encoded: unknown, from: ServerId): Result<Reply<R>> {
  // A copy, because bytes in a response would keep the whole answer in memory.
  if (ArrayBuffer.isView(encoded)) return cloneIn(Buffer.from(encoded as Uint8Array), from);
  const response = typeof encoded === "string" ? parsedJson(encoded) : undefined;
  if (response !== undefined) return { value: { response: response as R } };
  return decodedAnswer({ failure: Object(encoded).failure }, from);
}
