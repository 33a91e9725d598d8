/**
 * Classifies the errors of a state machine as deterministic, or as local to one server. A
 * deterministic error must only fail its command. If it stopped the server, it would stop all
 * servers, and each of them again when it replays its log after a restart.
 */

import { RepeatedFailure } from "../../state-machine/session-failures.ts";
import { messageOf } from "../base/error-message.ts";
import { StrictRefusal } from "./strictness.ts";

/** Node's messages for exhausted memory or stack. */
const EXHAUSTED =
  /^(Maximum call stack size exceeded|Array buffer allocation failed|WebAssembly\b.*memory.*)$/is;

/** The results of SQLite that depend only on a command and the data. Any other is local. */
const SHARED_RESULTS = new Set(
  Object.values({
    // Node's own errors have no result, or that of the last call.
    OK: 0,
    ROW: 100,
    DONE: 101,
    ERROR: 1,
    ABORT: 4,
    LOCKED: 6,
    SCHEMA: 17,
    TOOBIG: 18,
    CONSTRAINT: 19,
    MISMATCH: 20,
    MISUSE: 21,
    AUTH: 23,
    RANGE: 25,
  }),
);
/** A virtual table, such as a full-text index, contradicts its content: commands can do that. */
const INCONSISTENT_TABLE = 267;
/**
 * These errors have the result code of a lock, but the command's own statement holds that lock, so
 * they occur on every server.
 */
const OWN_STATEMENTS = /statements in progress|due to active statements/;

function isLocalToSqlite(error: Error): boolean {
  const { code, errcode = 0 } = error as { code?: string; errcode?: number };
  // The machine has used a statement that it kept while a snapshot was installed. Only this server
  // has installed that snapshot.
  if (code === "ERR_INVALID_STATE") return /finalized|database is not open/.test(error.message);
  if (code !== "ERR_SQLITE_ERROR" || errcode === INCONSISTENT_TABLE) return false;
  return !SHARED_RESULTS.has(errcode & 0xff) && !OWN_STATEMENTS.test(error.message);
}

/** Whether an error may be local to this server: a failed system call or disk. */
export function isLocal(error: unknown): boolean {
  return localCauseOf(error) !== null;
}

/** The first of `error` and its causes that may be local; null if none is. */
export function localCauseOf(error: unknown): Error | null {
  return findCause(error, (cause) => "syscall" in cause || isLocalToSqlite(cause));
}

/**
 * Whether the error is a lack of stack or memory. A command can cause that, but not on all servers
 * alike, so only a leader decides the outcome of such a command.
 */
export function isExhaustion(error: unknown): boolean {
  return (
    findCause(error, (it) => it instanceof RangeError && EXHAUSTED.test(messageOf(it))) !== null
  );
}

export function isStrictRefusal(error: unknown): boolean {
  return findCause(error, (it) => it instanceof StrictRefusal) !== null;
}

export function isRepeatedFailure(error: unknown): error is RepeatedFailure {
  return findCause(error, (it) => it === error && it instanceof RepeatedFailure) !== null;
}

function findCause(error: unknown, matches: (cause: Error) => boolean): Error | null {
  try {
    let cause: unknown = error;
    for (let depth = 0; depth < 10 && cause instanceof Error; depth++, cause = cause.cause) {
      if (matches(cause)) return cause;
    }
  } catch {
    // An error whose getters throw does so on every server.
  }
  return null;
}
