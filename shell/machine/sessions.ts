/**
 * The sessions of `server.session()` (thesis §6.3). The server keeps them, so the machine sees only
 * plain commands. The log alone decides whether a command runs: that does not depend on the
 * outcomes of earlier commands, and responses are not replicated.
 * `state-machine/server-sessions.ts` makes the decisions, and this file has their formats.
 */
import type { Entry, LogIndex } from "../../kernel/index.ts";
import {
  admit,
  evict,
  type Header,
  type ServerSessions,
} from "../../state-machine/server-sessions.ts";
import { emptySessionTable, sessionsByUse, useSession } from "../../state-machine/session-table.ts";
import { SESSION_PREFIX } from "../identity/record.ts";

/** This limit is part of the stored format: all replicas must let the same session expire. */
export const MAX_SESSIONS = 8192;
export const MAX_HEADER_CHARS = 80;

let maxSessions = MAX_SESSIONS;

/**
 * Only for the simulator, which has its own copy of this module. Its runs have too few calls for a
 * session to expire under the real limit.
 */
export function limitSessions(max: number): void {
  maxSessions = max;
}

const HEADER = new RegExp(`^${SESSION_PREFIX}([1-9]\\d{0,15}) (\\d{1,16}) (\\d{1,16}):`);

/**
 * The responses to a command that does not run. `REPEATED`: its session has used its sequence
 * number already. `EXPIRED`: its session may have been forgotten, so the command may have run
 * before.
 */
export const REPEATED: unique symbol = Symbol("repeated");
export const EXPIRED: unique symbol = Symbol("expired");
export type Skipped = typeof REPEATED | typeof EXPIRED;

export function isSkipped(value: unknown): value is Skipped {
  return value === REPEATED || value === EXPIRED;
}

export function headerText({ client, sequence, since }: Header): string {
  return `${SESSION_PREFIX}${client} ${sequence} ${since}:`;
}

/** Null if the entry is no command of a session. */
export function headerOf({ payload }: Entry): Header | null {
  return payload.kind === "command" ? headerIn(payload.command) : null;
}

/** The last header that was parsed. Each stage of a replica asks for the same entry in turn. */
let parsed: { readonly text: string; readonly header: Header | null } = { text: "", header: null };

export function headerIn(text: string): Header | null {
  if (text[0] !== "q") return null;
  if (text === parsed.text) return parsed.header;
  const [, client, sequence, since] = HEADER.exec(text) ?? [];
  const header = { client: Number(client), sequence: Number(sequence), since: Number(since) };
  parsed = { text, header: client === undefined ? null : header };
  return parsed.header;
}

export function withoutHeader(text: string): string {
  return headerIn(text) === null ? text : text.slice(text.indexOf(":") + 1);
}

/** The sessions after the command of entry `index`, or why that does not run. */
export function afterCommand(
  sessions: ServerSessions,
  header: Header,
  index: LogIndex,
): ServerSessions | Skipped {
  const admitted = admit(sessions, header, index);
  if (admitted === "repeated") return REPEATED;
  return admitted === "expired" ? EXPIRED : evict(admitted, maxSessions);
}

/** For a snapshot: `expiredUpTo`, and then three numbers for each session, the oldest first. */
export function numbersOf({ table, expiredUpTo }: ServerSessions): readonly number[] {
  const all = [...sessionsByUse(table)];
  return [expiredUpTo, ...all.flatMap((it) => [it.client, it.sequence, it.response as LogIndex])];
}

/** Throws unless `numbersOf` can have given `numbers`. */
export function sessionsOf(numbers: readonly number[]): ServerSessions {
  if (numbers.length % 3 !== 1 || !numbers.every((it) => Number.isSafeInteger(it) && it >= 0)) {
    throw new RangeError("expected the numbers of sessions");
  }
  let table = emptySessionTable;
  for (let at = 1; at < numbers.length; at += 3) {
    const [client = 0, sequence = 0, response = 0] = numbers.slice(at, at + 3);
    table = useSession(table, { client, sequence, response });
  }
  return { table, expiredUpTo: numbers[0] as LogIndex };
}

/** The open calls of this server, by client. Each gets its outcome when this replica runs it. */
export type OpenCalls<A> = Map<number, { readonly sequence: number; outcome?: A }>;

export function callOf<A>(calls: OpenCalls<A>, header: Header | null): { outcome?: A } | undefined {
  if (header === null) return undefined;
  const call = calls.get(header.client);
  return call?.sequence === header.sequence ? call : undefined;
}
