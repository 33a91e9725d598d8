/** The client sessions of `withSessions`, for a machine that keeps its state on disk. */

import type { LogIndex } from "../kernel/types.ts";
import { continuedAbove } from "./continued-above.ts";
import type { JsonLike } from "./json.ts";
import { parseSessionCommand } from "./session-command.ts";
import { isFailure, keptFailure } from "./session-failures.ts";
import { formatOf } from "./session-snapshot.ts";
import { emptySessionTable, type Session, sessionOf, useSession } from "./session-table.ts";
import { type SessionOptions, type SessionResponse, withSessions } from "./sessions.ts";

/** Texts by number, which the machine stores with the effects of the same command. */
export interface SessionStore {
  read(key: number): string | undefined;
  write(key: number, text: string, index: LogIndex): void;
  /** Deletes all but the `count` keys that were written at the highest indexes. Key 0 stays. */
  trim(count: number): void;
}

/** The parts of a `StoredMachine` that sessions change. Call them inside its transaction. */
export interface StoredSessions<R> {
  apply(command: string, index: LogIndex, version: number): SessionResponse<R>;
  afterRestore(floor: number, index: LogIndex): void;
}

interface Counters {
  readonly opened: number;
  readonly skipped?: number;
}

const COUNTERS = 0;
/** Precedes the JSON of a session that has no response (format 2), or has a failure (format 3). */
const LATER_FORMAT = /^quorate-session\/[23] /;

function textOf(session: Session): string {
  const { client, sequence, response } = session;
  const format = formatOf(session);
  const outcome = isFailure(response) ? { failure: response[1] } : { response };
  const json = JSON.stringify({ client, sequence, ...outcome });
  return format === 1 ? json : `quorate-session/${format} ${json}`;
}

function sessionIn(text: string): Session {
  const stored: Session & { failure?: string } = JSON.parse(text.replace(LATER_FORMAT, ""));
  const { failure } = stored;
  return failure === undefined ? stored : { ...stored, response: keptFailure(failure) };
}

/** Sessions around `apply`, which give it each command once. Throws as `withSessions` does. */
export function storedSessions<R extends JsonLike<R>>(
  store: SessionStore,
  apply: (command: string, index: LogIndex, version: number) => R,
  options: SessionOptions,
): StoredSessions<R> {
  // The rules are those of sessions in memory, on a table with only the session in question.
  const rules = withSessions<null, R>(
    {
      initial: null,
      isImmutable: true,
      apply: (state, command, index, version = 0) => ({
        state,
        response: apply(command, index, version),
      }),
      snapshot: String,
      restore: () => null,
    },
    options,
  );
  const counters = (): Counters => JSON.parse(store.read(COUNTERS) ?? '{"opened":0}') as Counters;
  return {
    apply(text, index, version) {
      const command = parseSessionCommand(text);
      const found = command.kind === "command" ? store.read(command.client) : undefined;
      const table =
        found === undefined ? emptySessionTable : useSession(emptySessionTable, sessionIn(found));
      const before = counters();
      const { state, response } = rules.apply(
        { ...before, machine: null, table },
        text,
        index,
        version,
      );
      if (state.table === table) return response;
      const client = command.kind === "command" ? command.client : state.opened;
      store.write(client, textOf(sessionOf(state.table, client) as Session), index);
      if (response.kind !== "opened") return response;
      store.write(COUNTERS, JSON.stringify({ ...before, opened: client }), index);
      store.trim(options.maxSessions);
      return response;
    },
    afterRestore(floor, index) {
      const opened = continuedAbove(counters().opened, floor);
      store.write(COUNTERS, JSON.stringify({ opened, skipped: opened }), index);
      store.trim(0);
    },
  };
}
