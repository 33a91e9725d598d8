/** The errors of a storage. Each says what is wrong, where, and what an operator can do. */

import { StorageError } from "../interfaces/services.ts";
import { withCode } from "../participation/codes.ts";
import { RESTORE } from "../participation/messages.ts";

/** Throws a `StorageError`. `where` names the file, and the table and index if there is one. */
export function fail(where: string, what: string, advice: string): never {
  throw new StorageError({ message: withCode(`${where}: ${what}; ${advice}`) });
}

/** A machine's files, or an image of them, have failed a check. */
export class Damaged extends Error {
  constructor(where: string, finding: string, advice: string) {
    super(`${where}: the database is damaged (${finding}); ${advice}`);
  }
}

/** For a server whose durable state cannot be trusted, because it may have lost a vote. */
export const REPLACE: string =
  "do not start this server from it: remove the server from its cluster, " +
  `and add a new one with a new name and an empty directory; ${RESTORE}`;

/** What to do, by SQLite's primary result code: `sqlite.org/rescode.html`. */
const ADVICE: Readonly<Record<number, string>> = {
  5: "another process has it open: stop that one first",
  8: "make it writable for this user",
  10: "look at the disk and the system's log, then start the server again",
  11: REPLACE,
  13: "free some space on the disk, then start the server again",
  14: "make the directory readable and writable for this user",
  26: REPLACE,
};

const CODES: Readonly<Record<string, string>> = {
  EACCES: "make the directory readable and writable for this user",
  EPERM: "make the directory readable and writable for this user",
  EROFS: "make the file system writable",
  ENOSPC: "free some space on the disk, then start the server again",
  EDQUOT: "free some space on the disk, then start the server again",
  EEXIST: "give a directory, and not a file",
  ENOENT: "check the path",
  ENOTDIR: "check the path",
};

interface SystemError extends Error {
  readonly code?: string;
  readonly errcode?: number;
}

/** What to do about an error of SQLite or the system. */
export function adviceFor(error: unknown): string {
  const { code, errcode } = error as SystemError;
  const advice = errcode === undefined ? CODES[code ?? ""] : ADVICE[errcode & 0xff];
  return advice ?? "look at the disk and the system's log, then start the server again";
}

/** The message for such an error: location, cause and advice. */
export function describeError(where: string, error: unknown): string {
  const { message, errcode } = error as SystemError;
  const number = errcode === undefined ? "" : ` (SQLite result ${errcode})`;
  return withCode(`${where}: ${message}${number}; ${adviceFor(error)}`);
}

export function storageError(where: string, error: unknown): StorageError {
  if (error instanceof StorageError) return error;
  return new StorageError({ message: describeError(where, error) });
}

/** Runs `work`, and turns its errors into a `StorageError` about `where`. */
export function withErrorContext<A>(where: string, work: () => A): A {
  try {
    return work();
  } catch (error) {
    throw storageError(where, error);
  }
}
