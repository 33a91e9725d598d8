/**
 * The open sessions, in the order of their last use. Thesis §6.3: servers must agree on when a
 * session expires, so the least recently used one goes when there are too many. The order is that
 * of the log: each session knows its neighbours in it, and no clock or counter is needed.
 *
 * Every operation costs O(log n) with n sessions.
 */

import type { Json } from "./json.ts";
import { type NumberMap, valueAt, withoutKey, withValue } from "./number-map.ts";
import type { KeptFailure } from "./session-failures.ts";

/** One client's session: its latest command and the response to it. */
export interface Session {
  readonly client: number;
  /** The number of the latest command. 0 before the first one. */
  readonly sequence: number;
  /** Its response or its failure. Null before the first command. Undefined if it was not stored. */
  readonly response: Json | KeptFailure | undefined;
}

/** A session with its neighbours in the order of use. 0: no neighbour. */
interface Linked extends Session {
  readonly older: number;
  readonly newer: number;
}

/** All open sessions. */
export interface SessionTable {
  readonly size: number;
  /** The client of the least recently used session. 0 if there is none. */
  readonly oldest: number;
  /** The client of the most recently used session. 0 if there is none. */
  readonly newest: number;
  readonly byClient: NumberMap<Linked>;
}

/** The table without sessions. */
export const emptySessionTable: SessionTable = { size: 0, oldest: 0, newest: 0, byClient: null };

/** The session of `client`, or undefined if none is open. */
export function sessionOf(table: SessionTable, client: number): Session | undefined {
  return valueAt(table.byClient, client);
}

/** The table with `session` as the most recently used one. It replaces the client's old session. */
export function useSession(table: SessionTable, session: Session): SessionTable {
  const { client, sequence, response } = session;
  const { size, oldest, newest, byClient } = unlinked(table, client);
  const linked = { client, sequence, response, older: newest, newer: 0 };
  return {
    size: size + 1,
    oldest: newest === 0 ? client : oldest,
    newest: client,
    byClient: withValue(withNewer(byClient, newest, client), client, linked),
  };
}

/** The table without the session of `client`. */
export function withoutSession(table: SessionTable, client: number): SessionTable {
  const rest = unlinked(table, client);
  return rest === table ? table : { ...rest, byClient: withoutKey(rest.byClient, client) };
}

/** Takes the session of `client` out of the order. The caller replaces or removes its key. */
function unlinked(table: SessionTable, client: number): SessionTable {
  const gone = valueAt(table.byClient, client);
  if (gone === undefined) return table;
  const { older, newer } = gone;
  return {
    size: table.size - 1,
    oldest: older === 0 ? newer : table.oldest,
    newest: newer === 0 ? older : table.newest,
    byClient: withOlder(withNewer(table.byClient, older, newer), newer, older),
  };
}

function withOlder(byClient: NumberMap<Linked>, client: number, older: number): NumberMap<Linked> {
  if (client === 0) return byClient;
  const { sequence, response, newer } = linkedAt(byClient, client);
  return withValue(byClient, client, { client, sequence, response, older, newer });
}

function withNewer(byClient: NumberMap<Linked>, client: number, newer: number): NumberMap<Linked> {
  if (client === 0) return byClient;
  const { sequence, response, older } = linkedAt(byClient, client);
  return withValue(byClient, client, { client, sequence, response, older, newer });
}

function linkedAt(byClient: NumberMap<Linked>, client: number): Linked {
  const linked = valueAt(byClient, client);
  if (linked === undefined) throw new Error("the order of use names a session that is not open");
  return linked;
}

/** All sessions, beginning with the least recently used one. O(log n) each. */
export function* sessionsByUse(table: SessionTable): Generator<Session> {
  for (let at = table.oldest; at !== 0;) {
    const { client, sequence, response, newer } = linkedAt(table.byClient, at);
    yield { client, sequence, response };
    at = newer;
  }
}
