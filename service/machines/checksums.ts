/**
 * Tells a retry from another write under the same `Idempotency-Key`, by a checksum of each
 * session's latest command. Neither runs, so the checksum changes only the response.
 *
 * That is why the checksums are notes, and no part of the snapshot's text, which replicas compare.
 * A release that does not know them computes the same state, and can read these snapshots. A
 * command from one of its snapshots has no checksum, so any repetition counts as a retry.
 */
import { crc32 } from "node:zlib";
import { parsedJson } from "../../shell/base/error-message.ts";
import { NOTES, type Notes } from "../../shell/snapshots/snapshot-notes.ts";
import {
  parseSessionCommand,
  SnapshotError,
  type StateMachine,
  sessionCommand,
} from "../../state-machine/index.ts";
import { type NumberMap, valueAt, withoutKey, withValue } from "../../state-machine/number-map.ts";
import type { CommandOfClient } from "../../state-machine/session-command.ts";
import { type Session, sessionOf, sessionsByUse } from "../../state-machine/session-table.ts";
import { inheritSource } from "../../state-machine/source.ts";
import type { ClusterResponse, ClusterState } from "./cluster.ts";
import { narrowedJson } from "./packed-text.ts";

const FORMAT = 1;

type Row = readonly [client: number, sequence: number, checksum: number];

interface State<S> extends ClusterState<S> {
  /** By client. */
  readonly checksums?: NumberMap<Row>;
}

type Machine<S, R> = StateMachine<ClusterState<S>, ClusterResponse<R>>;

/** A write has its operation, and at most a key, a value and a condition. */
const MAX_FIELDS = 4;

/**
 * Whether `checksum` is that of the command `text`, with its fields in any order: the log has them
 * in the order of the request. To try each order at a retry spares other writes a second parse.
 */
function isChecksumOf(text: string, checksum: number): boolean {
  if (crc32(text) === checksum) return true;
  const { client, sequence, command } = parseSessionCommand(text) as CommandOfClient;
  const fields: object = Object(parsedJson(command));
  const names = Object.keys(fields);
  if (names.length > MAX_FIELDS) return false;
  const plain = ordersOf(names).map((order) => JSON.stringify(fields, order));
  // The first attempt may have come to a leader whose release escapes nothing.
  const commands = new Set([...plain, ...plain.map(narrowedJson)]).values();
  return commands.some((it) => crc32(sessionCommand(client, sequence, it)) === checksum);
}

function ordersOf(names: readonly string[]): string[][] {
  if (names.length === 0) return [[]];
  return names.flatMap((first, at) =>
    ordersOf(names.toSpliced(at, 1)).map((rest) => [first, ...rest]),
  );
}

/** `machine`, which answers `reused` where it would give a command the response of another. */
export function withChecksums<S, R>(machine: Machine<S, R>): Machine<S, R> {
  const apply: Machine<S, R>["apply"] = (before: State<S>, text, index, version) => {
    const applied = machine.apply(before, text, index, version);
    const { state, response } = applied;
    const { checksums: known = null, sessions } = before;
    if (response.kind === "opened" && state.sessions.table.size === sessions.table.size) {
      return { state: having(state, withoutKey(known, sessions.table.oldest)), response };
    }
    if (response.kind !== "answered" || !text.startsWith("session ")) return applied;
    // An answered command is the latest use of a session, so its text needs no second parse.
    const { table } = state.sessions;
    const { client, sequence } = sessionOf(table, table.newest) as Session;
    if (sequence !== sessionOf(sessions.table, client)?.sequence) {
      const row: Row = [client, sequence, crc32(text)];
      return { state: having(state, withValue(known, client, row)), response };
    }
    const checksum = valueAt(known, client)?.[2];
    const isRetry = checksum === undefined || isChecksumOf(text, checksum);
    return isRetry ? applied : { state, response: { kind: "reused" } };
  };
  const checked: Machine<S, R> & { readonly [NOTES]: Notes<State<S>> } = {
    ...machine,
    apply,
    // It closes all sessions.
    afterRestore: ({ addresses, sessions }, ...rest) =>
      machine.afterRestore?.({ addresses, sessions }, ...rest) ?? { addresses, sessions },
    [NOTES]: { write, read },
  };
  return inheritSource(checked, machine);
}

function having<S>({ addresses, sessions }: State<S>, checksums: NumberMap<Row>): State<S> {
  return { addresses, sessions, checksums };
}

function write<S>({ sessions, checksums = null }: State<S>): unknown {
  if (checksums === null) return undefined;
  const rows = [...sessionsByUse(sessions.table)].map(({ client }) => valueAt(checksums, client));
  return { format: FORMAT, checksums: rows.filter((row) => row !== undefined) };
}

function read<S>(state: State<S>, notes: unknown): State<S> {
  const { format, checksums: rows } = Object(notes) as Record<string, unknown>;
  if (format !== FORMAT) return state;
  if (!Array.isArray(rows) || !rows.every(isRow)) {
    throw new SnapshotError("the checksums of sessions: expected rows of three whole numbers");
  }
  let checksums: NumberMap<Row> = null;
  for (const row of rows) {
    const [client, sequence] = row;
    // A release that does not know notes may copy them into a later snapshot.
    const isCurrent = sessionOf(state.sessions.table, client)?.sequence === sequence;
    if (isCurrent) checksums = withValue(checksums, client, row);
  }
  return having(state, checksums);
}

function isRow(row: unknown): row is Row {
  return Array.isArray(row) && row.length === 3 && row.every(Number.isSafeInteger);
}
