/** The arguments and the answers of calls, as a report shows them. */
import { messageOf } from "../../shell/base/error-message.ts";
import { shown } from "../format.ts";

export type Outcome = { readonly value: unknown } | { readonly error: unknown };

const MAX_BODY_CHARS = 120;

/** A `Response` may be of another realm, or of a library. */
function isA<T>(name: string, value: unknown): value is T {
  return typeof value === "object" && Reflect.get(Object(value), Symbol.toStringTag) === name;
}

/** Calls no getter: those of Chai's assertions assert. */
export function fieldOf(value: unknown, name: string): unknown {
  return Object.getOwnPropertyDescriptor(Object(value), name)?.value;
}

/** The status of a `Response`, or of a result of Fastify's `inject`. */
function statusOf(value: unknown): number | undefined {
  if (isA<Response>("Response", value)) return value.status;
  const [statusCode, body] = [fieldOf(value, "statusCode"), fieldOf(value, "body")];
  return typeof statusCode === "number" && typeof body === "string" ? statusCode : undefined;
}

/** An error, or a response with the status of one. */
export function isFailure(outcome: Outcome): boolean {
  if ("error" in outcome) return true;
  const { value } = outcome;
  const isAnswer = (fieldOf(value, "body") ?? fieldOf(value, "error")) !== undefined;
  return Number(statusOf(value) ?? (isAnswer && fieldOf(value, "status"))) >= 400;
}

/** `value`, but the body of a streamed `Response` breaks off once `signal` aborts. */
export function breakable(value: unknown, signal: AbortSignal | undefined): unknown {
  if (signal === undefined || !isA<Response>("Response", value)) return value;
  const { headers } = value;
  // A response of a text has a type. To pipe those too would slow a run down.
  const type = headers.get("content-type") ?? "stream";
  const isStreamed = headers.has("transfer-encoding") || /stream|ndjson/.test(type);
  if (!isStreamed || value.body === null || value.body.locked) return value;
  return new Response(value.body.pipeThrough(new TransformStream(), { signal }), value);
}

function responseText(status: number, body: unknown): string {
  if (typeof body !== "string" || body === "") return `Response ${status}`;
  const rest = body.length > MAX_BODY_CHARS ? " ..." : "";
  return `Response ${status} ${shown(body.slice(0, MAX_BODY_CHARS))}${rest}`;
}

function valueText(value: unknown): string {
  if (isA<Request>("Request", value)) return `Request ${value.method} ${value.url}`;
  const status = statusOf(value);
  if (status !== undefined) return responseText(status, fieldOf(value, "body"));
  return shown(value).replace(/AbortSignal \{[^}]*\}/, "AbortSignal");
}

export function callText(name: string, given: readonly unknown[]): string {
  return `${name}(${given.map(valueText).join(", ")})`;
}

export function outcomeText(outcome: Outcome, show: typeof valueText = valueText): string {
  if ("value" in outcome) return outcome.value === undefined ? "done" : show(outcome.value);
  const { error } = outcome;
  return error instanceof Error ? `${error.name}: ${error.message}` : messageOf(error);
}

/** As `outcomeText`, with the start of a `Response`'s body once that has arrived. */
export function textWithBody(outcome: Outcome): () => string {
  let text = outcomeText(outcome);
  const readStart = async (response: Response): Promise<void> => {
    // Only the first part, because a stream may never end.
    const first = await response.clone().body?.getReader().read();
    text = responseText(response.status, new TextDecoder().decode(first?.value));
  };
  // If the body is used up or breaks, that is for the caller to find.
  if ("value" in outcome && isA<Response>("Response", outcome.value))
    readStart(outcome.value).catch(() => {});
  return () => text;
}

/** Equal for texts that differ only in ids and numbers. */
export function shapeOf(text: string): string {
  return text.replace(/(?<!Response )\b[\da-f-]{8,}|(?<!Response \d*)\d+/g, "");
}
