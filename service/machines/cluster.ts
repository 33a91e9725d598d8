/**
 * The state machine of a cluster. It adds client sessions (thesis §6.3) and an address book to
 * another state machine. The book tells every server the addresses of those that were added later.
 *
 *   open-session
 *   session CLIENT SEQUENCE COMMAND
 *   bare COMMAND
 *   address {"id":ID,"peer":"HOST:PORT","client":URL}
 *   address {"id":ID}
 *
 * A bare command has no session: sent twice, it takes effect twice. An address with only an id
 * removes the server from the book.
 */

import type { ServerId } from "../../kernel/index.ts";
import { partsReaderOf, restoreBy } from "../../shell/snapshots/restore-in-parts.ts";
import {
  type JsonLike,
  type SessionOptions,
  type SessionResponse,
  type Sessions,
  SnapshotError,
  type StateMachine,
  snapshotParts,
  withSessions,
} from "../../state-machine/index.ts";
import { inheritSource } from "../../state-machine/source.ts";
import { Cursor } from "./cursor.ts";
import { readSessionsInParts } from "./sessions-reader.ts";

/** The addresses of a server. */
export interface Address {
  /** For other servers: `host:port`. */
  readonly peer: string;
  /** For clients: a URL without a path. */
  readonly client: string;
}

/** The state of a cluster machine. The inner machine has states `S`. */
export interface ClusterState<S> {
  /** Ordered by server. */
  readonly addresses: ReadonlyMap<ServerId, Address>;
  readonly sessions: Sessions<S>;
}

/** The response to a command. Bare commands have the kind `answered`, too. */
export type ClusterResponse<R> =
  | SessionResponse<R>
  | { readonly kind: "addressed" }
  /** Only from `runService`: the session has run another command under this number. */
  | { readonly kind: "reused" };

/** The maximum number of servers in the address book. */
export const maxAddresses = 1000;

/** The text of a command without a session. */
export function bareCommand(command: string): string {
  return `bare ${command}`;
}

/** The text that puts a server into the address book, or removes it if `address` is null. */
export function addressCommand(id: ServerId, address: Address | null): string {
  return `address ${JSON.stringify({ id, ...address })}`;
}

/** The cluster machine around `inner`. All servers must have the same options for ever. */
export function clusterMachine<S, R extends JsonLike<R>>(
  inner: StateMachine<S, R>,
  options: SessionOptions,
): StateMachine<ClusterState<S>, ClusterResponse<R>> {
  const sessions = withSessions(inner, options);
  const readInner =
    partsReaderOf(inner) ?? ((all: Iterable<string>) => inner.restore([...all].join("")));
  const parts = function* (state: ClusterState<S>): Generator<string> {
    // On a line of its own. Inside JSON, every quote of the rest would need another escape.
    yield `${JSON.stringify(bookOf(state.addresses))}\n`;
    yield* snapshotParts(sessions, state.sessions);
  };
  const machine: StateMachine<ClusterState<S>, ClusterResponse<R>> = {
    initial: { addresses: new Map(), sessions: sessions.initial },
    isImmutable: inner.isImmutable,
    ...(inner.version !== undefined && { version: inner.version }),
    apply: (state, text, index, version) => {
      if (text.startsWith("bare ")) {
        const before = state.sessions.machine;
        const { state: machine, response } = inner.apply(before, text.slice(5), index, version);
        return {
          state: { ...state, sessions: { ...state.sessions, machine } },
          response: { kind: "answered", response },
        };
      }
      if (text.startsWith("address ")) return applyAddress(state, text.slice(8));
      const { state: next, response } = sessions.apply(state.sessions, text, index, version);
      return { state: next === state.sessions ? state : { ...state, sessions: next }, response };
    },
    afterRestore: (state, floor) => ({
      ...state,
      sessions: sessions.afterRestore?.(state.sessions, floor) ?? state.sessions,
    }),
    snapshot: (state) => [...parts(state)].join(""),
    snapshotParts: parts,
    restore: restoreBy((all) => {
      const text = new Cursor(all);
      const line = text.upTo("\n");
      if (!line.endsWith("\n")) return fail("expected the address book in a line");
      const addresses = readBook(line.slice(0, -1));
      return { addresses, sessions: readSessionsInParts(text, options.maxSessions, readInner) };
    }),
  };
  return inheritSource(machine, inner);
}

interface Entry extends Partial<Address> {
  readonly id: ServerId;
}

function applyAddress<S, R>(
  state: ClusterState<S>,
  text: string,
): { state: ClusterState<S>; response: ClusterResponse<R> } {
  const entry = entryOf(text);
  const isFull = state.addresses.size >= maxAddresses;
  if (typeof entry === "string" || (isFull && !state.addresses.has(entry.id))) {
    const detail = `address: ${typeof entry === "string" ? entry : "the address book is full"}`;
    return { state, response: { kind: "refused", reason: "malformed", detail } };
  }
  const { id, peer, client } = entry;
  const others = [...state.addresses].filter(([other]) => other !== id);
  const kept: [ServerId, Address][] =
    peer === undefined || client === undefined ? others : [...others, [id, { peer, client }]];
  kept.sort(([a], [b]) => (a < b ? -1 : 1));
  return { state: { ...state, addresses: new Map(kept) }, response: { kind: "addressed" } };
}

/** The entry that `text` is, or what is wrong with it. */
function entryOf(text: string): Entry | string {
  try {
    const value: unknown = JSON.parse(text);
    return validateAddress(value) ?? (value as Entry);
  } catch (error) {
    return `not JSON: ${(error as Error).message}`;
  }
}

/**
 * What is wrong with {id, peer, client} or {id}, and where; null if nothing is. These texts must
 * never change, because they are responses of the state machine.
 */
export function validateAddress(value: unknown): string | null {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return "expected an object";
  }
  const { id, peer, client, ...others } = value as Record<string, unknown>;
  const other = Object.keys(others)[0];
  if (other !== undefined) return `${JSON.stringify(other)}: no field of an address`;
  if (typeof id !== "string" || !/^[\w.-]{1,64}$/.test(id)) {
    return "id: expected 1 to 64 letters, digits, dots, hyphens and underscores";
  }
  if (peer === undefined && client === undefined) return null;
  if (!isPeer(peer)) return "peer: expected host:port";
  return isClient(client) ? null : "client: expected http://host:port or https://host:port";
}

function isPeer(value: unknown): boolean {
  if (typeof value !== "string" || value.length > 300) return false;
  const parts = /^(?:\[[0-9a-fA-F:.]+\]|[\w.-]+):([0-9]{1,5})$/.exec(value);
  return parts !== null && Number(parts[1]) <= 65_535;
}

function isClient(value: unknown): boolean {
  const rest = typeof value === "string" ? /^https?:\/\/([^/]+)\/?$/.exec(value)?.[1] : undefined;
  return rest !== undefined && isPeer(rest);
}

type Row = readonly [id: ServerId, peer: string, client: string];

function bookOf(addresses: ReadonlyMap<ServerId, Address>): readonly Row[] {
  return [...addresses].map(([id, { peer, client }]) => [id, peer, client]);
}

function fail(error: string): never {
  throw new SnapshotError(`snapshot of a cluster: ${error}`);
}

function readBook(text: string): ReadonlyMap<ServerId, Address> {
  let rows: unknown;
  try {
    rows = JSON.parse(text);
  } catch (error) {
    return fail(`addresses: ${(error as Error).message}`);
  }
  if (!Array.isArray(rows)) return fail("addresses: expected a list");
  if (rows.length > maxAddresses) return fail(`addresses: ${rows.length}, at most ${maxAddresses}`);
  const addresses = new Map<ServerId, Address>();
  let last = "";
  for (const [at, row] of rows.entries()) {
    if (!Array.isArray(row) || row.length !== 3) fail(`addresses[${at}]: expected three texts`);
    const [id, peer, client] = row as unknown as Row;
    const error = validateAddress({ id, peer, client });
    if (error !== null) fail(`addresses[${at}]: ${error}`);
    if (id <= last) fail(`addresses[${at}][0]: not behind the server before`);
    last = id;
    addresses.set(id, { peer, client });
  }
  if (JSON.stringify(bookOf(addresses)) !== text) fail("addresses: not the canonical text");
  return addresses;
}
