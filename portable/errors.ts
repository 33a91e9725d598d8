/** How a request can fail. The names are those of `quorate/shell`. */
import type { RejectReason } from "../kernel/index.ts";
import { isObject } from "../state-machine/state-parts.ts";

/** Nothing happened: this server is not the leader. `leaderId` is the leader that it knows. */
export class NotLeader extends Error {
  override readonly name = "NotLeader";
  readonly leaderId: string | null;

  constructor(leaderId: string | null) {
    super(leaderId === null ? "no leader is known here" : `not the leader: ask ${leaderId}`);
    this.leaderId = leaderId;
  }
}

/** Nothing happened, for this reason. */
export class Refused extends Error {
  override readonly name = "Refused";
  readonly reason: RejectReason;

  constructor(reason: RejectReason, detail?: string) {
    super(`the request is refused as ${reason}${detail ? `: ${detail}` : ""}`);
    this.reason = reason;
  }
}

/** Nothing happened: the server has stopped, for the reason that the message gives. */
export class Stopped extends Error {
  override readonly name = "Stopped";
}

/** The request may have taken effect, may do so later, or never will. */
export class OutcomeUnknown extends Error {
  override readonly name = "OutcomeUnknown";
}

/** Runs `work`. If it throws, the error begins with `what`. */
export function explained<A>(what: string, work: () => A): A {
  try {
    return work();
  } catch (cause) {
    throw new Error(`${what}: ${messageOf(cause)}`, { cause });
  }
}

export function messageOf(error: unknown): string {
  return isObject(error) ? `${(error as Error).message}` : String(error);
}

/** The start of the alarm for a snapshot that was refused or has thrown. */
export const KEEPS_LOG = "this server can take no snapshot, and must keep its whole log";
/** The starts of the alarms for a founder that waits, and for a letter with a wrong stamp. */
export const FIRST_START = "the first start needs all founders";
export const WRONG_STORE = "a server is refused";
/** The start of each alarm of the seals. */
export const WRONG_STATE = "a state is wrong";
