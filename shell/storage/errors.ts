/** The errors of a storage. Each says what is wrong, where, and what an operator can do. */

import { SnapshotError } from "../../state-machine/state-machine.ts";
import { CodedError, type Diagnosis, type ErrorCode, isCode, tagged } from "../base/codes.ts";
import { messageOf } from "../base/error-message.ts";
import { JournalError, StorageError } from "../base/errors.ts";
import { localCauseOf } from "../machine/shared-failure.ts";
import { RESTORE } from "../participation/messages.ts";

/** What to do. A plain text has no code: it is for a wrong argument of a tool, for example. */
export type Advice = string | Diagnosis;

export const advise = (code: ErrorCode, message: string): Diagnosis => ({ code, message });

/** Throws a `StorageError`. `where` names the file, and the table and index if there is one. */
export function fail(where: string, what: string, advice: Advice): never {
  const { message, code }: Diagnosis = typeof advice === "string" ? { message: advice } : advice;
  throw new StorageError(tagged({ message: `${where}: ${what}; ${message}`, code }));
}

/** A machine's files, or an image of them, have failed a check. */
export class Damaged extends CodedError {
  constructor(where: string, finding: string, advice: string) {
    super("damaged-data", `${where}: the database is damaged (${finding}); ${advice}`);
  }
}

/** For a server whose durable state cannot be trusted, because it may have lost a vote. */
export const REPLACE: Diagnosis = advise(
  "damaged-data",
  "do not start this server from it: start it on an empty directory, and then have a member " +
    `of the cluster replace it, under the same name; ${RESTORE}`,
);
export const OTHER_RELEASE: Diagnosis = advise("wrong-release", "use the version that wrote it");
export const OTHER_PATH: Diagnosis = advise("wrong-directory", "check the path of the directory");

const IN_USE = advise("directory-in-use", "another process has it open: stop that one first");

/** For a lock that another has. */
export const inUse = (path: string): never => fail(path, "database is locked", IN_USE);

const THEN = "then start the server again";
const FAILING = advise("disk-error", `look at the disk and the system's log, ${THEN}`);
export const MAKE_ROOM: Diagnosis = advise("disk-error", `free some space on the disk, ${THEN}`);
const FORBIDDEN = advise("disk-error", "make the directory readable and writable for this user");
const NO_PATH = advise("wrong-directory", "check the path");
const NO_DIRECTORY = advise("wrong-directory", "give a directory, and not a file");

/** By SQLite's primary result code (`sqlite.org/rescode.html`), and by Node's code. */
const ADVICE: Readonly<Record<number | string, Diagnosis>> = {
  5: IN_USE,
  8: advise("disk-error", "make it writable for this user"),
  11: REPLACE,
  13: MAKE_ROOM,
  14: FORBIDDEN,
  26: REPLACE,
  EACCES: FORBIDDEN,
  EPERM: FORBIDDEN,
  EROFS: advise("disk-error", "make the file system writable"),
  ENOSPC: MAKE_ROOM,
  EDQUOT: MAKE_ROOM,
  EEXIST: NO_DIRECTORY,
  ENOENT: NO_PATH,
  ENOTDIR: NO_DIRECTORY,
  ELOOP: NO_PATH,
  ENAMETOOLONG: NO_PATH,
};

interface SystemError extends Error {
  readonly code?: string;
  readonly errcode?: number;
}

/** `what`, and what to do about that error of SQLite or the system. */
function withAdvice(what: string, error: unknown): Diagnosis {
  const { code = "", errcode } = error as SystemError;
  const advice = ADVICE[errcode === undefined ? code : errcode & 0xff] ?? FAILING;
  return { code: advice.code, message: `${what}; ${advice.message}` };
}

/** The message for such an error: location, cause and advice. */
export function describeError(where: string, error: unknown): Diagnosis {
  const { message, errcode } = error as SystemError;
  if (error instanceof CodedError) return { code: error.code, message };
  const number = errcode === undefined ? "" : ` (SQLite result ${errcode})`;
  return withAdvice(`${where}: ${message}${number}`, error);
}

/** For anything that is thrown, also by a machine. An unexpected error has no code. */
export function diagnose(error: unknown): Diagnosis {
  const message = messageOf(error);
  if (error instanceof StorageError || error instanceof JournalError || error instanceof CodedError)
    return { message, code: isCode(error.code) ? error.code : undefined };
  if (error instanceof SnapshotError) return { message, code: "wrong-machine" };
  const local = localCauseOf(error);
  return local === null ? { message } : withAdvice(message, local);
}

export function storageError(where: string, error: unknown): StorageError {
  if (error instanceof StorageError) return error;
  return new StorageError(tagged(describeError(where, error)));
}

/** Runs `work`, and turns its errors into a `StorageError` about `where`. */
export function withErrorContext<A>(where: string, work: () => A): A {
  try {
    return work();
  } catch (error) {
    throw storageError(where, error);
  }
}

export function asStorageError(error: unknown): StorageError {
  return error instanceof StorageError ? error : new StorageError(diagnose(error));
}
