/**
 * Tells a retry from another write under the same `Idempotency-Key`, by a checksum of each
 * session's latest command. Neither runs, so the checksum changes only the response.
 *
 * That is why the checksums are notes, and no part of the snapshot's text, which replicas compare.
 * A release that does not know them computes the same state, and can read these snapshots. A
 * command from one of its snapshots has no checksum, so any repetition counts as a retry.
 */
import { crc32 } from "node:zlib";
import { parsedJson } from "../../shell/interfaces/error-message.ts";
import { NOTES, type Notes } from "../../shell/replica/snapshot-notes.ts";
import {
  parseSessionCommand,
  SnapshotError,
  type StateMachine,
} from "../../state-machine/index.ts";
import { type NumberMap, valueAt, withoutKey, withValue } from "../../state-machine/number-map.ts";
import { sessionOf, sessionsByUse } from "../../state-machine/session-table.ts";
import { inheritSource } from "../../state-machine/source.ts";
import type { ClusterResponse, ClusterState } from "./cluster.ts";

const FORMAT = 1;

type Row = readonly [client: number, sequence: number, checksum: number];

interface State<S> extends ClusterState<S> {
  /** By client. */
  readonly checksums?: NumberMap<Row>;
}

type Machine<S, R> = StateMachine<ClusterState<S>, ClusterResponse<R>>;

/** The same for each order of the fields, which in the log is that of the request. It is stored. */
function checksumOf(command: string): number {
  const { op, key, value, expected, expectedRevision, by } = Object(parsedJson(command));
  return crc32(JSON.stringify([op, key, value, expected, expectedRevision, by]));
}

/** `machine`, which answers `reused` where it would give a command the response of another. */
export function withChecksums<S, R>(machine: Machine<S, R>): Machine<S, R> {
  const apply: Machine<S, R>["apply"] = (before: State<S>, text, index, version) => {
    const applied = machine.apply(before, text, index, version);
    const { state, response } = applied;
    const { checksums: known = null, sessions } = before;
    const having = (checksums: NumberMap<Row>): State<S> => ({ ...state, checksums });
    if (response.kind === "opened" && state.sessions.table.size === sessions.table.size) {
      return { state: having(withoutKey(known, sessions.table.oldest)), response };
    }
    const parsed = text.startsWith("session ") ? parseSessionCommand(text) : null;
    if (response.kind !== "answered" || parsed?.kind !== "command") return applied;
    const { client, sequence } = parsed;
    const checksum = checksumOf(parsed.command);
    if (sequence !== sessionOf(sessions.table, client)?.sequence) {
      return { state: having(withValue(known, client, [client, sequence, checksum])), response };
    }
    const first = valueAt(known, client)?.[2] ?? checksum;
    return first === checksum ? applied : { state, response: { kind: "reused" } };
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
  return { ...state, checksums };
}

function isRow(row: unknown): row is Row {
  return Array.isArray(row) && row.length === 3 && row.every(Number.isSafeInteger);
}
