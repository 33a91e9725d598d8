/** Reads the body of a request, which must be JSON of limited length. */
import type { IncomingMessage, ServerResponse } from "node:http";
import { jsonErrorText } from "../../lib/text/secrets.ts";
import { Problem } from "./problem.ts";

const JSON_TYPE = "application/json";

export function hasBody({ headers }: IncomingMessage): boolean {
  const length = headers["content-length"];
  return headers["transfer-encoding"] !== undefined || (length !== undefined && length !== "0");
}

/** The bytes of a request's body; infinite if it does not say. */
export function bodyBytes(request: IncomingMessage): number {
  if (!hasBody(request)) return 0;
  return Number(request.headers["content-length"] ?? Infinity);
}

/** Whether the client still sends a body. With "Expect" it waits until the server wants it. */
export function isSending(request: IncomingMessage): boolean {
  return hasBody(request) && !request.complete && request.headers.expect === undefined;
}

/**
 * Reads a body of at most `maxBytes`. Calls `use` with the parsed JSON, with undefined if there is
 * no body, or with the problem. If the connection breaks, it never calls `use`.
 */
export function readBody(
  request: IncomingMessage,
  response: ServerResponse,
  maxBytes: number,
  schedule: (task: () => void) => void,
  use: (body: unknown, bytes?: number) => void,
): void {
  if (!hasBody(request)) return use(undefined);
  const { headers } = request;
  // Made only if needed, because an error with its stack takes a tenth of a request's time.
  const tooLarge = (): Problem =>
    new Problem({ code: "too-large", detail: `body: more than ${maxBytes} bytes` });
  if (Number(headers["content-length"]) > maxBytes) return use(tooLarge());
  const given = headers["content-type"];
  const type = given === JSON_TYPE ? given : given?.split(";", 1)[0]?.trim().toLowerCase();
  // This also prevents CSRF: JSON needs a CORS preflight.
  if (type !== JSON_TYPE) {
    const detail = `content-type: expected application/json, got ${type ?? "none"}`;
    return use(new Problem({ code: "unsupported-media-type", detail }));
  }
  if (headers.expect !== undefined) response.writeContinue();
  const chunks: Buffer[] = [];
  let bytes = 0;
  let isOver = false;
  request.on("data", (chunk: Buffer) => {
    bytes += chunk.length;
    if (isOver) return;
    if (bytes <= maxBytes) return void chunks.push(chunk);
    isOver = true;
    use(tooLarge());
  });
  const parse = (): void =>
    use(parsed(chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks)), bytes);
  // A body that is here already is part of the work that has just got its time.
  const isHere = request.complete;
  request.on("end", () => {
    if (isOver) return;
    if (isHere) parse();
    else schedule(parse);
  });
}

const utf8 = new TextDecoder("utf-8", { fatal: true });

function parsed(bytes: Buffer): unknown {
  try {
    const text = utf8.decode(bytes);
    const value: unknown = JSON.parse(text);
    // Of two fields with one name, such as two conditions, the parser drops the first.
    if (fieldsInValue(value) === fieldsInText(text)) return value;
    return new Problem({ code: "malformed", detail: "body: the name of a field comes twice" });
  } catch (error) {
    return new Problem({ code: "malformed", detail: `body: ${jsonErrorText(error)}` });
  }
}

/** In valid JSON, each colon outside a string belongs to one field. */
function fieldsInText(json: string): number {
  let count = 0;
  for (let at = 0; at < json.length; at++) {
    if (json[at] === ":") count++;
    else if (json[at] === '"') at = endOfString(json, at);
  }
  return count;
}

function endOfString(json: string, start: number): number {
  for (let end = json.indexOf('"', start + 1); ; end = json.indexOf('"', end + 1)) {
    let backslashes = 0;
    while (json[end - backslashes - 1] === "\\") backslashes++;
    if (backslashes % 2 === 0) return end;
  }
}

/** Without recursion, because a body can be nested deeper than the stack. */
function fieldsInValue(value: unknown): number {
  let count = 0;
  for (const open = [value]; open.length > 0;) {
    const next = open.pop();
    if (typeof next !== "object" || next === null) continue;
    const children = Object.values(next);
    if (!Array.isArray(next)) count += children.length;
    for (const child of children) if (typeof child === "object") open.push(child);
  }
  return count;
}
