/**
 * The errors of a server. Every request ends in one of three ways: it succeeded; it failed, and
 * nothing happened or will happen; or the outcome is unknown.
 */
import * as Schema from "effect/Schema";
import type { RejectReason, ServerId, State } from "../../kernel/index.ts";
import type { ErrorCode } from "./codes.ts";
import { nameOf } from "./names.ts";

/** Unchecked, because a storage may pass on the error of a library, whose code can be a number. */
const Code = Schema.Unknown as unknown as Schema.Codec<ErrorCode>;

export const diagnosisFields = {
  message: Schema.String,
  /** Names the cause and its remedy, if the server has a problem. Match on it, not on the text. */
  code: Schema.optional(Code),
};

export const socketFields = {
  ...diagnosisFields,
  /** Node's code for the error of a socket, such as `EADDRINUSE`. */
  systemCode: Schema.optional(Schema.String),
};

/** Nothing happened: this server is not the leader. `leaderId` is, as far as it knows. */
export class NotLeader extends Schema.TaggedError<NotLeader>()("NotLeader", {
  leaderId: Schema.NullOr(Schema.String),
  /** Why this server will not find a leader, if it knows that. */
  detail: Schema.optionalKey(Schema.String),
  code: diagnosisFields.code,
}) {
  override get message(): string {
    if (this.leaderId !== null) return `not the leader: ask ${this.leaderId}`;
    return this.detail ?? "no leader is known here: most servers must run and reach each other";
  }
}

const REFUSALS: Readonly<Record<Exclude<RejectReason, "not-leader">, string>> = {
  malformed: "the request is malformed",
  "too-large": "the command is too large",
  overloaded: "too many requests wait already: try again later",
  transferring: "leadership is being handed over: try again later",
  "not-ready": "the server is not ready yet: try again later",
  "change-in-progress": "another change of the members is in progress: try again later",
  unchanged: "these are the members already",
  silent: "servers that must agree have not answered lately",
  "not-caught-up": "the learner lacks committed entries: try again later",
  "already-leader": "the server is the leader already",
  "not-a-voter": "the server is not a voter",
  "leader-contact": "there is a leader",
  "timed-out": "the request timed out",
  "leader-lost": "the leader was lost",
  repeated: "a read of that name is pending already",
};

/** Nothing happened: the kernel refused, for this reason. */
export class Refused extends Schema.TaggedError<Refused>()("Refused", {
  reason: Schema.String as Schema.Schema<Exclude<RejectReason, "not-leader">>,
  leaderId: Schema.NullOr(Schema.String),
  /** What is wrong, where the reason does not say it all. */
  detail: Schema.optionalKey(Schema.String),
}) {
  override get message(): string {
    const { reason, detail } = this;
    // Only the detail knows what is too large: a command or a snapshot.
    if (reason === "too-large" && detail !== undefined) return detail;
    // Such a learner may have all entries, and a later try may not help.
    if (reason === "not-caught-up" && detail !== undefined) return detail;
    return detail === undefined ? REFUSALS[reason] : `${REFUSALS[reason]}: ${detail}`;
  }
}

// `console.error` shows only the fields of these errors, and their message is a getter.
for (const { prototype } of [NotLeader, Refused]) {
  Object.defineProperty(prototype, Symbol.for("nodejs.util.inspect.custom"), {
    value(this: Error): object {
      return { ...this, message: this.message };
    },
  });
}

/**
 * The state machine threw, and that failure is committed. The state is as it was before, unless
 * `apply` had changed it in place. The same command may succeed if it is proposed again.
 */
export class MachineFailed extends Schema.TaggedError<MachineFailed>()("MachineFailed", {
  message: Schema.String,
}) {}

/** The request may have taken effect, may do so later, or never will. */
export class OutcomeUnknown extends Schema.TaggedError<OutcomeUnknown>()(
  "OutcomeUnknown",
  diagnosisFields,
) {}

/** Nothing happened: the server has stopped, for the reason that the message gives. */
export class Stopped extends Schema.TaggedError<Stopped>()("Stopped", diagnosisFields) {}

export type RequestError = NotLeader | Refused | MachineFailed | OutcomeUnknown | Stopped;

export function isRequestError(error: unknown): error is RequestError {
  return [NotLeader, Refused, MachineFailed, OutcomeUnknown, Stopped].some(
    (it) => error instanceof it,
  );
}

/** The error for a request that never reached the kernel. */
export function refused(
  reason: Refused["reason"],
  { leaderId }: Pick<State, "leaderId">,
  detail?: string,
): { readonly error: Refused } {
  const more = detail && { detail: nameOf(detail) };
  return { error: new Refused({ reason, leaderId: nameOf(leaderId), ...more }) };
}

/** Refusals that share their error: making one costs more than serving the request would. */
export function makeOverloaded(): (leaderId: ServerId | null) => { readonly error: Refused } {
  let error: Refused | null = null;
  return (leader) => {
    const leaderId = nameOf(leader);
    if (error?.leaderId !== leaderId) error = new Refused({ reason: "overloaded", leaderId });
    return { error };
  };
}

/** The request has waited out its time limit, and each repetition would too. */
export class Expired extends Refused {}

/**
 * The storage cannot be read, written or trusted. The message says what is wrong, where, and what
 * to do. After one failure every later call fails too: a write that failed may have happened, and
 * a retry would hide that.
 */
export class StorageError extends Schema.TaggedError<StorageError>()(
  "StorageError",
  diagnosisFields,
) {}

/**
 * The journal cannot be written. The message says what is wrong, where, and what to do. The server
 * stops, because nobody could audit what it does then.
 */
export class JournalError extends Schema.TaggedError<JournalError>()(
  "JournalError",
  diagnosisFields,
) {}

/** The transport cannot start, or could not transfer a snapshot. */
export class TransportError extends Schema.TaggedError<TransportError>()(
  "TransportError",
  socketFields,
) {}
