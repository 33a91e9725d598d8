/**
 * Refuses each part of a request that its route would not read. Such a part may be a condition, and
 * without it the write would replace what its sender meant to protect.
 */
import type { IncomingMessage } from "node:http";
import type { ApiRequest } from "./handler.ts";
import { type Operation, operations } from "./operations.ts";
import { Problem, truncated } from "./problem.ts";

/** `If-Match` and its kin (RFC 9110, §13.1), `If` of WebDAV, and the write of a part (§14.5). */
const RESTRICTS_A_WRITE = /^(if|if-.*|content-range)$/;
const CONDITIONS =
  "the only conditions are expected and expectedRevision, in the body of a PUT of a key";

/** Probes and links add their own parameters to these, which take no input and change nothing. */
const IGNORES_QUERY: ReadonlySet<Operation> = new Set(Object.values(operations.system));

const malformed = (detail: string): Problem => new Problem({ code: "malformed", detail });

function noSuchField(place: string, name: string): Problem {
  const advice = name.startsWith("expected") ? `; ${CONDITIONS}` : "";
  return malformed(`${place}: ${JSON.stringify(truncated(name, 40))}: no such field${advice}`);
}

/** A read may have conditions: browsers and caches send them, and accept the whole answer. */
export function checkHeaders({ method }: Operation, request: IncomingMessage): Problem | null {
  if (method === "GET") return null;
  const names = [...Object.keys(request.headers), ...Object.keys(request.trailers)];
  const name = names.find((it) => RESTRICTS_A_WRITE.test(it));
  if (name === undefined) return null;
  return malformed(`${truncated(name, 40)}: no write takes this header; ${CONDITIONS}`);
}

/** The parts of a request that a follower forwards. */
export type Fields = Pick<ApiRequest, "query" | "body" | "idempotencyKey">;

/** The problem with the first field that `operation` would not read; null if there is none. */
export function checkFields(operation: Operation, request: Fields): Problem | null {
  return (
    checkQuery(operation, request.query) ??
    checkBody(operation, request.body) ??
    (request.idempotencyKey === undefined ? null : checkSession(operation))
  );
}

function checkQuery(operation: Operation, query: URLSearchParams): Problem | null {
  if (query.size === 0 || IGNORES_QUERY.has(operation)) return null;
  for (const name of query.keys()) {
    if (!Object.hasOwn(operation.query?.fields ?? {}, name)) return noSuchField("query", name);
    if (query.getAll(name).length > 1) return malformed(`query: ${name} comes twice`);
  }
  return null;
}

/** Nothing that is nested gets further than this, except a batch, which `limited` checks. */
function checkBody(operation: Operation, body: unknown): Problem | null {
  if (typeof body !== "object" || body === null || Array.isArray(body)) {
    return malformed("body: expected an object");
  }
  for (const [name, value] of Object.entries(body)) {
    if (!Object.hasOwn(operation.body?.fields ?? {}, name)) return noSuchField("body", name);
    if (typeof value === "object" && value !== null && operation !== operations.keys.batch) {
      return malformed(`${name}: expected a single value, got a list or an object`);
    }
  }
  return null;
}

/** The sender of an `Idempotency-Key` takes its request for one that is safe to send again. */
function checkSession(operation: Operation): Problem | null {
  if (operation.inSession || operation.method === "GET") return null;
  return malformed(
    operation === operations.keys.batch
      ? "Idempotency-Key: a batch takes none; give each command an idempotencyKey"
      : "Idempotency-Key: only a write of a key takes one",
  );
}
