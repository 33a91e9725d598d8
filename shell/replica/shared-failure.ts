/**
 * Classifies errors of a state machine as deterministic or local. A deterministic one must not stop
 * the server: it would stop all servers, and each again after its restart.
 */

import { messageOf } from "../interfaces/error-message.ts";

/** Node's messages for exhausted memory or stack. */
const EXHAUSTED =
  /^(Maximum call stack size exceeded|Array buffer allocation failed|WebAssembly\b.*memory.*)$/is;

/** SQLite's result codes for a lock, memory, the disk and a damaged file. */
const LOCAL_RESULTS = new Set([5, 7, 10, 11, 13, 14, 15, 26]);
/** A virtual table, such as a full-text index, contradicts its content: commands can do that. */
const INCONSISTENT_TABLE = 267;
/** These have the code of a lock, but the command's own statement holds it. */
const OWN_STATEMENTS = /statements in progress|due to active statements/;

function isLocalToSqlite(error: Error): boolean {
  const { code, errcode = 0 } = error as { code?: string; errcode?: number };
  // A statement that was kept across an install, which only this server has had.
  if (code === "ERR_INVALID_STATE") return /finalized|database is not open/.test(error.message);
  if (code !== "ERR_SQLITE_ERROR" || errcode === INCONSISTENT_TABLE) return false;
  return LOCAL_RESULTS.has(errcode & 0xff) && !OWN_STATEMENTS.test(error.message);
}

/** Whether an error may be local to this server: a failed system call or disk. */
export function isLocal(error: unknown): boolean {
  return localCauseOf(error) !== null;
}

/** The first of `error` and its causes that may be local; null if none is. */
export function localCauseOf(error: unknown): Error | null {
  return findCause(error, (cause) => "syscall" in cause || isLocalToSqlite(cause));
}

/** A command can cause this, but not on all servers alike. So only a leader decides its outcome. */
export function isExhaustion(error: unknown): boolean {
  return (
    findCause(error, (it) => it instanceof RangeError && EXHAUSTED.test(messageOf(it))) !== null
  );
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
