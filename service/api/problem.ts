/** The failures of the API as problem details (RFC 9457). Their codes are stable. */
import * as Cause from "effect/Cause";
import * as Schema from "effect/Schema";
import type { ServerId } from "../../kernel/index.ts";
import type { Refused, RequestError } from "../../shell/base/errors.ts";
import { withCommands } from "./advice.ts";
import type { Operation, ProblemDetails } from "./operations.ts";

// An import would read each export, and so load all of undici.
const { STATUS_CODES } = process.getBuiltinModule("node:http");

interface ProblemKind {
  readonly status: number;
  readonly meaning: string;
  /** Seconds until a retry makes sense; absent if it does not. */
  readonly retryAfter?: number;
}

/**
 * Every code, with its HTTP status. They all mean that nothing happened and nothing will, except
 * `outcome-unknown` and `internal`: then the request may have taken effect, or still may.
 */
export const PROBLEMS = {
  malformed: { status: 400, meaning: "The request is malformed" },
  "lease-unavailable": { status: 400, meaning: "The servers run without leases" },
  unauthorized: { status: 401, meaning: "A valid bearer token is needed" },
  forbidden: { status: 403, meaning: "The token's role does not allow this" },
  "not-found": { status: 404, meaning: "Not found" },
  "unknown-session": { status: 404, meaning: "The session was never opened" },
  "method-not-allowed": { status: 405, meaning: "The path does not take this method" },
  conflict: { status: 409, meaning: "The key is not as expected" },
  "stale-session": { status: 409, meaning: "The session has a later command already" },
  "change-in-progress": { status: 409, meaning: "Another change of the members is in progress" },
  unchanged: { status: 409, meaning: "These are the members already" },
  silent: { status: 409, meaning: "Servers that must agree have not answered lately" },
  "not-caught-up": { status: 409, meaning: "The learner lacks committed entries" },
  "already-leader": { status: 409, meaning: "The server is the leader already" },
  "not-a-voter": { status: 409, meaning: "The server is not a voter" },
  "session-expired": { status: 410, meaning: "The session expired" },
  "too-large": { status: 413, meaning: "The request or the command is too large" },
  "unsupported-media-type": { status: 415, meaning: "The body must be application/json" },
  "idempotency-key-reused": { status: 422, meaning: "Another write has used this Idempotency-Key" },
  "rate-limited": { status: 429, meaning: "Too many requests", retryAfter: 1 },
  // Not 421: fetch then asks the same server a second time by itself.
  "not-leader": { status: 503, meaning: "No leader can be reached from here", retryAfter: 1 },
  overloaded: { status: 503, meaning: "The server is overloaded", retryAfter: 1 },
  transferring: { status: 503, meaning: "Leadership is being handed over", retryAfter: 1 },
  "not-ready": { status: 503, meaning: "The server is not ready yet", retryAfter: 1 },
  "leader-lost": {
    status: 503,
    meaning: "The leader was lost before it answered",
    retryAfter: 1,
  },
  stopped: { status: 503, meaning: "The server takes no part in the cluster" },
  "timed-out": { status: 504, meaning: "The read was not answered in time" },
  "outcome-unknown": { status: 504, meaning: "The request may have taken effect, or still may" },
  "data-limit": { status: 507, meaning: "The data has reached its size limit" },
  internal: { status: 500, meaning: "The server has a bug" },
} as const satisfies Readonly<Record<string, ProblemKind>>;

export type ProblemCode = keyof typeof PROBLEMS;

/** The leader, as far as this server knows. */
export interface LeaderHint {
  readonly id: ServerId;
  /** The URL for clients; null if it is not known. */
  readonly url: string | null;
}

export class Problem extends Schema.TaggedError<Problem>()("Problem", {
  code: Schema.String as Schema.Schema<ProblemCode>,
  detail: Schema.String,
  /** Seconds until a retry makes sense, if not as for all problems of this code. */
  retryAfter: Schema.optionalKey(Schema.Number),
  /** For `method-not-allowed`: the value of the header `Allow`. */
  allow: Schema.optionalKey(Schema.String),
}) {}

const CODES = {
  NotLeader: "not-leader",
  OutcomeUnknown: "outcome-unknown",
  MachineFailed: "internal",
  Stopped: "stopped",
} as const;

/** The refusals of the kernel that have another code here. */
const REFUSALS: { readonly [R in Refused["reason"]]?: ProblemCode } = {
  "leader-contact": "not-ready",
  repeated: "overloaded",
  "timed-out": "outcome-unknown",
};

export function problemIn(
  cause: Cause.Cause<Problem | RequestError>,
  operation: Operation,
): Problem {
  const error = Cause.findErrorOption(cause);
  if (error._tag === "Some") return problemOf(error.value, operation);
  return new Problem({ code: "internal", detail: String(Cause.squash(cause)) });
}

export function problemOf(error: Problem | RequestError, { method }: Operation): Problem {
  switch (error._tag) {
    case "Problem":
      return error;
    case "Refused": {
      const { reason, message } = error;
      // The leader that was lost may have passed a change on: it may still happen.
      const isLostChange = reason === "leader-lost" && method !== "GET";
      const code = isLostChange ? "outcome-unknown" : (REFUSALS[reason] ?? reason);
      return new Problem({ code, detail: message });
    }
    default:
      return new Problem({ code: CODES[error._tag], detail: error.message });
  }
}

export function truncated(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length)}...` : text;
}

/** The maximum length of a detail, which may quote the request. */
const MAX_DETAIL = 1000;

/** A problem as the API shows it. Only `not-leader` has the field `leader`. */
export function problemDetails(
  problem: Problem,
  leader: LeaderHint | null,
): typeof ProblemDetails.Type {
  const { code } = problem;
  const detail = truncated(withCommands(problem.detail), MAX_DETAIL);
  const { status } = PROBLEMS[code];
  // With the type "about:blank", the title is the phrase of the status (RFC 9457, §4.2.1).
  const title = STATUS_CODES[status] as string;
  const hint = code === "not-leader" ? { leader } : {};
  return { type: "about:blank", status, title, detail, code, ...hint };
}
