/** A replicated SQLite database: a `StoredMachine` around the program's `apply(db, command)`. */

import { existsSync } from "node:fs";
import { dirname } from "node:path";
import type { DatabaseSync } from "node:sqlite";
import type { LogIndex } from "../../kernel/index.ts";
import { assertSchema, type CommandSchema } from "../../state-machine/command-schema.ts";
import {
  type Json,
  type JsonLike,
  parseSessionCommand,
  type SessionOptions,
  type SessionResponse,
  type SessionStore,
  type StoredBytesMachine,
  type StoredMachine,
  storedSessions,
} from "../../state-machine/index.ts";
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import { inheritSource, sourceOf } from "../../state-machine/source.ts";
import { scratchCopies } from "../../state-machine/stored-machine.ts";
import { markedText, SCHEMA } from "../../state-machine/text-commands.ts";
import { checked, type StoredTypedMachine } from "../../state-machine/typed-machine.ts";
import { silenceIfPromise } from "../../state-machine/unhandled-rejection.ts";
import { DIGEST_SCHEME, digestRange } from "./sqlite-digest.ts";
import { SqliteFile } from "./sqlite-file.ts";
import { capture, checkImage, install } from "./sqlite-image.ts";

export interface SqliteMachineOptions<R, C = string> {
  /** The database. It and its folder are made if they do not exist. Nothing else may write it. */
  readonly file: string;
  /** SQL that is run once, when the database is made. It must be the same on all servers. */
  readonly schema?: string;
  /**
   * Runs in a transaction, which it must not end. If it throws, that is rolled back, and the caller
   * gets `MachineFailed`. Use `db` only during the call.
   */
  readonly apply: (db: DatabaseSync, command: C, index: LogIndex, version: number) => R;
  /**
   * Whether a command may rebuild tables. Foreign keys are then off, so that `DROP TABLE` deletes
   * no rows elsewhere, and are checked at its end. The answer must be the same on all servers.
   */
  readonly isMigration?: (command: C, version: number) => boolean;
  /**
   * Returns what is wrong with a command, or null if nothing is. The leader calls this before it
   * proposes the command, and refuses a bad one. `apply` may still get a bad command that an older
   * version let in.
   */
  readonly check?: (command: C) => string | null;
  /**
   * A whole number, which you raise when `apply` is to behave otherwise. It comes into force once
   * all members have it, and `apply` is given the version in force. Keep the behaviour of lower
   * versions, because the log is replayed.
   */
  readonly version?: number;
  /**
   * Runs in a transaction, before the first new command of a cluster that was restored from a
   * backup. Clients may hold numbers, such as fencing tokens, that were issued after the backup.
   * Raise such counters above `floor`, the time of the restore in microseconds since 1970.
   */
  readonly afterRestore?: (db: DatabaseSync, floor: number) => void;
}

type TypedOptions<R, I, O> = SqliteMachineOptions<R, O> & { readonly command: CommandSchema<I, O> };

interface Encoding<I> {
  /** The text of a command. Throws TypeError if the schema refuses it, and says what is wrong. */
  encode(command: I): string;
}

const OPTIONS = {
  command: 0,
  file: 0,
  schema: 0,
  apply: 0,
  isMigration: 0,
  check: 0,
  version: 0,
  afterRestore: 0,
  sessions: 0,
};

/** With commands that are bytes. Sessions need text. */
export function sqliteMachine<R>(
  options: SqliteMachineOptions<R, Uint8Array> & { readonly command: "bytes" },
): StoredBytesMachine<R, DatabaseSync>;
/** With typed commands in sessions. A client sends their JSON, or the text of `encode`. */
export function sqliteMachine<R extends JsonLike<R>, I, O extends JsonLike<O>>(
  options: TypedOptions<R, I, O> & { readonly sessions: SessionOptions },
): StoredMachine<SessionResponse<R>, DatabaseSync> & Encoding<I>;
/** With commands that a schema checks, as those of `typedMachine`. */
export function sqliteMachine<R, I, O extends JsonLike<O>>(
  options: TypedOptions<R, I, O>,
): StoredTypedMachine<R, DatabaseSync, I, O> & Encoding<I>;
/** With the client sessions of `withSessions`, which it keeps in the database. */
export function sqliteMachine<R extends JsonLike<R>>(
  options: SqliteMachineOptions<R> & { readonly sessions: SessionOptions },
): StoredMachine<SessionResponse<R>, DatabaseSync>;
/**
 * A machine for one run of one server. `read` and `stale` call your function with a connection that
 * cannot write. Do not keep it, because an install replaces it. Throws TypeError for bad options.
 */
export function sqliteMachine<R>(options: SqliteMachineOptions<R>): StoredMachine<R, DatabaseSync>;
export function sqliteMachine(given: SqliteMachineOptions<unknown, never>): object {
  assertKnownOptions("sqliteMachine", given, OPTIONS);
  // Without sessions, a command is only passed on.
  const options = given as TextOptions & { readonly command?: unknown };
  const { command, sessions, isMigration } = options;
  if (typeof options.apply !== "function") throw new TypeError("apply: expected a function");
  if (isMigration !== undefined && typeof isMigration !== "function") {
    throw new TypeError("isMigration: expected a function");
  }
  if (command === undefined) return machineOf(options);
  if (command !== "bytes") return typedMachineOf(options, command);
  if (sessions !== undefined) throw new TypeError("sessions: they need commands that are text");
  return { ...machineOf(options), command };
}

type TextOptions = SqliteMachineOptions<unknown> & { readonly sessions?: SessionOptions };

function typedMachineOf(options: TextOptions, command: unknown): object {
  assertSchema(command);
  const { check = () => null, sessions } = options;
  const machine = {
    ...machineOf({ ...options, check: (text) => checked(text, check) }, JSON.parse),
    [SCHEMA]: command,
    encode: (given: unknown) => markedText(command as CommandSchema<unknown, Json>, given),
  };
  return sessions ? machine : { ...machine, command };
}

function machineOf(
  options: TextOptions,
  decode = (text: string): string => text,
  scratch?: SqliteFile,
): StoredMachine<unknown, DatabaseSync> {
  const { file: path, schema = "", check, isMigration, version, afterRestore } = options;
  if (typeof path !== "string" || path === "" || path === ":memory:") {
    throw new TypeError("file: expected the path of a database");
  }
  const file = scratch ?? new SqliteFile(path, schema);
  const apply = (command: string, index: LogIndex, inForce: number): Json => {
    const response = file.command((db) => options.apply(db, decode(command), index, inForce));
    if (silenceIfPromise(response)) throw new TypeError("`apply` is async. Return at once");
    return (options.sessions ? plainRowsOrSame(response) : response) as Json;
  };
  const sessions =
    options.sessions && storedSessions(sessionStoreOf(file), apply, options.sessions);
  const checkInSession = (text: string): string | null => {
    const parsed = parseSessionCommand(text);
    return parsed.kind === "command" ? (check?.(parsed.command) ?? null) : null;
  };
  const migrates = (text: string, inForce: number): boolean => {
    if (isMigration === undefined) return false;
    if (!sessions) return isMigration(decode(text), inForce);
    const parsed = parseSessionCommand(text);
    return parsed.kind === "command" && isMigration(decode(parsed.command), inForce);
  };
  const machine: StoredMachine<unknown, DatabaseSync> = {
    version,
    hasSessions: Boolean(sessions),
    storesOnlySuccesses: true,
    ...(check && { check: sessions ? checkInSession : check }),
    open: async (owner) => file.open(owner),
    apply: (command, index, inForce) =>
      file.transaction(
        index,
        () => (sessions?.apply ?? apply)(command, index, inForce),
        migrates(command, inForce),
      ),
    afterRestore: (floor, index) =>
      file.transaction(index, () => {
        sessions?.afterRestore(floor, index);
        file.command((db) => afterRestore?.(db, floor));
      }),
    capture: () => capture(file),
    install: (bytes) => install(file, bytes),
    checkImage: (bytes) => checkImage(file, bytes),
    installFolder: () => dirname(file.path),
    lostFile: () => (existsSync(file.path) ? null : file.path),
    sync: () => file.sync(),
    rangeDigests: { scheme: DIGEST_SCHEME, of: (from) => digestRange(file.path, from) },
    view: () => file.reader,
    close: () => file.close(),
  };
  scratchCopies.set(machine.apply, (place) => {
    const copy = new SqliteFile(place, schema);
    copy.open("the simulator");
    return machineOf(options, decode, copy);
  });
  // It decides outcomes too, so servers must notice if they differ in it.
  return inheritSource(machine, { apply: sourceOf(options) + (isMigration ?? "") });
}

function plainRowsOrSame(response: unknown): unknown {
  try {
    return withPlainRows(response);
  } catch {
    // It has a cycle or a getter that throws. The session finds that too, and does not store it.
    return response;
  }
}

/** A session keeps only plain JSON, and the rows of `node:sqlite` have no prototype. */
function withPlainRows(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withPlainRows);
  if (typeof value !== "object" || value === null) return value;
  if (![null, Object.prototype].includes(Object.getPrototypeOf(value))) return value;
  return Object.fromEntries(Object.entries(value).map(([name, it]) => [name, withPlainRows(it)]));
}

function sessionStoreOf(file: SqliteFile): SessionStore {
  const latest =
    "SELECT key FROM quorate_sessions WHERE key > 0 ORDER BY used DESC LIMIT -1 OFFSET ?";
  return {
    read: (key) =>
      file.prepared("SELECT text FROM quorate_sessions WHERE key = ?").get(key)?.["text"] as
        | string
        | undefined,
    write: (key, text, index) =>
      void file.prepared("REPLACE INTO quorate_sessions VALUES (?, ?, ?)").run(key, text, index),
    trim: (count) =>
      void file.prepared(`DELETE FROM quorate_sessions WHERE key IN (${latest})`).run(count),
  };
}
