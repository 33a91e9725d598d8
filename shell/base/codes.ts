/** The codes of server messages. The place that finds a problem names its code. */

import { nameOf } from "./names.ts";

/** What an operator does, to the server that gives the message unless the name says otherwise. */
export type WayOut =
  | "wait"
  | "restart"
  | "start-others"
  | "add-member"
  /** Empty its directory, and start it with `join`: only if it never took part. */
  | "join"
  /** Empty the directories of the servers that differ, and give all the same `members`. */
  | "same-members"
  | "same-backup"
  | "same-timeout"
  /** Start all servers on new directories, if the cluster never held data. */
  | "empty-all"
  /** Start it with its own, latest data. */
  | "own-directory"
  /** An empty directory, under any name. Without a majority, it means `restore`. */
  | "replace"
  | "restore"
  /** Stop the stray copy, or the other process. */
  | "stop-copy"
  /** Follow the message of the peer that this one names. */
  | "ask-peer"
  | "right-code"
  /** Once the cause of the failed snapshot is gone. */
  | "take-snapshot"
  /** Run the later release, on the server that lacks it. */
  | "upgrade"
  /** Then start the server again. */
  | "mend-disk"
  /** The server goes on by itself then. */
  | "make-room"
  | "check-clients"
  | "stop-and-delete";

/**
 * What the paragraph of each code in `docs/errors.md` tells an operator: the first that applies.
 * Programs match on a code, so it never changes.
 */
export const WAYS_OUT = {
  "cannot-start": [],
  "conflicting-logs": ["stop-copy", "replace"],
  "damaged-data": ["replace"],
  "directory-in-use": ["stop-copy", "own-directory"],
  "disk-error": ["mend-disk"],
  "disk-hangs": ["wait", "mend-disk"],
  "low-space": ["make-room"],
  "no-snapshot": ["take-snapshot"],
  "not-a-member": ["add-member", "own-directory"],
  "old-copy": ["stop-copy", "own-directory", "replace"],
  "refused-peer": ["stop-copy", "ask-peer"],
  removed: ["stop-and-delete"],
  "revoked-success": ["check-clients", "restart", "replace"],
  "server-failed": [],
  "settings-differ": ["same-members", "same-backup", "same-timeout"],
  "states-differ": ["right-code", "replace"],
  "waiting-for-members": ["start-others", "own-directory", "restore"],
  "wrong-directory": ["own-directory", "join", "empty-all", "replace"],
  "wrong-machine": ["right-code", "restart", "replace"],
  "wrong-release": ["upgrade"],
} as const satisfies Record<string, readonly WayOut[]>;

/** Why a server stops, refuses to start or raises an alarm. A later release may add codes. */
export type ErrorCode = keyof typeof WAYS_OUT;

/** A message for the operator, and its code if it has one. */
export interface Diagnosis {
  readonly message: string;
  readonly code?: ErrorCode | undefined;
}

/** Carries a code through functions that also throw a user's errors, whose `code` is not ours. */
export class CodedError extends Error {
  readonly code: ErrorCode;

  constructor(code: ErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

export function isCode(value: unknown): value is ErrorCode {
  return typeof value === "string" && Object.hasOwn(WAYS_OUT, value);
}

const TAGS = new RegExp(` \\[(?:${Object.keys(WAYS_OUT).join("|")})\\]`, "g");

/** The message for users: it has names for ids, and ends with its code, but has no other. */
export function tagged(found: Diagnosis, otherwise?: ErrorCode): Diagnosis {
  const { code = otherwise } = found;
  const message = nameOf(found.message);
  if (code === undefined) return { message };
  return { message: `${message.replace(TAGS, "")} [${code}]`, code };
}

/** The same problem, with `context` before its message. */
export function within(context: string, { message, code }: Diagnosis): Diagnosis {
  return { message: `${context}: ${message}`, code };
}

/** The code that `tagged` has put at the end of a text, for lists of texts such as `alarms`. */
export function tagOfMessage(message: string): ErrorCode | undefined {
  const tag = / \[([a-z-]+)\]$/.exec(message)?.[1];
  return isCode(tag) ? tag : undefined;
}
