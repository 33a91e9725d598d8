/** The outcomes of a call, and how the result of each attempt contributes to them. */
import * as Schema from "effect/Schema";

/** Set if the deadline has passed although a server was reached, so a longer one may help. */
const isLate = Schema.optionalKey(Schema.Boolean);

/**
 * The request had no effect, and will have none. `code` is one of the API's problems, `deadline` if
 * no server accepted the request in time, or `untrusted` if no server has a certificate to trust.
 */
export class Failed extends Schema.TaggedError<Failed>()("Failed", {
  code: Schema.String,
  message: Schema.String,
  isLate,
}) {}

/** The request may have taken effect, may do so later, or never will. */
export class Unknown extends Schema.TaggedError<Unknown>()("Unknown", {
  message: Schema.String,
  isLate,
}) {}

/** Whether a request may be sent again if the outcome of one attempt is unknown. */
export type Repeat =
  /** Sending it twice does no harm: retry. */
  | "harmless"
  /** It has a number in a session, so it takes effect only once: retry. */
  | "once"
  /** It could take effect twice: the outcome of the call is unknown. */
  | "harmful";

export type Attempt =
  | {
      readonly kind: "answer";
      readonly status: number;
      readonly body: unknown;
      /** The URL of the leader, if the server forwarded the request to it. */
      readonly leader?: string;
    }
  /** There was no connection, so nothing was sent. */
  | { readonly kind: "unsent"; readonly detail: string }
  /** The server's certificate is not trusted, so nothing was sent, and nothing ever will be. */
  | { readonly kind: "untrusted"; readonly detail: string }
  /** The request may have been sent, but no answer came. */
  | { readonly kind: "broken"; readonly detail: string };

export type Verdict =
  | { readonly kind: "success"; readonly body: unknown }
  /** The command had no effect, for this reason. */
  | { readonly kind: "refused"; readonly code: string; readonly detail: string }
  /** Nothing happened, but a later attempt or another server may succeed. */
  | {
      readonly kind: "again";
      readonly code: string;
      readonly detail: string;
      /** The leader's URL, if the server knew it. */
      readonly leader: string | null;
    }
  /** The request may have taken effect. */
  | { readonly kind: "unknown"; readonly detail: string };

/** Problems that are worth a retry. */
const TRANSIENT: ReadonlySet<string> = new Set([
  "not-leader",
  "rate-limited",
  "overloaded",
  "transferring",
  "not-ready",
  "leader-lost",
  "stopped",
  "timed-out",
]);

/** The verdict on an attempt. In doubt it is unknown. */
export function verdictOf(attempt: Attempt): Verdict {
  if (attempt.kind === "untrusted" || attempt.kind === "unsent") {
    const code = attempt.kind === "unsent" ? "unreachable" : "untrusted";
    return { kind: "again", code, detail: attempt.detail, leader: null };
  }
  if (attempt.kind === "broken") return { kind: "unknown", detail: attempt.detail };
  const { status, body } = attempt;
  if (status >= 200 && status < 300) return { kind: "success", body };
  const { code, detail, leader: hint } = Object(body) as Record<string, unknown>;
  // A proxy or another program answered, so the outcome is unknown.
  if (typeof code !== "string" || typeof detail !== "string")
    return { kind: "unknown", detail: `status ${status} without a problem` };
  if (code === "outcome-unknown" || code === "internal") return { kind: "unknown", detail };
  if (!TRANSIENT.has(code)) return { kind: "refused", code, detail };
  const { url } = Object(hint) as { url?: unknown };
  return { kind: "again", code, detail, leader: typeof url === "string" ? url : null };
}
