/**
 * The snapshot of a machine with sessions. "State machines must also serialize the information they
 * keep for providing linearizability to clients" (thesis §5.1). Otherwise a server that starts from
 * a snapshot would apply retried commands again.
 *
 *   {"maxSessions":2,"opened":3,"sessions":[[1,7,"ok"],[3,0,null]],"machine":"..."}
 *
 * Each session is [client, sequence number, response]. The least recently used one comes first.
 * After the restore of a backup, `"skipped":N` follows `opened`.
 * A session whose response was not stored is [client, sequence number]. With such a session,
 * `"format":2` follows the list. A session whose command has failed is
 * [client, sequence number, null, message], and makes that `"format":3`.
 */

import { adviceOnSnapshots, withDefaultSnapshot } from "./default-snapshot.ts";
import type { Json } from "./json.ts";
import { isFailure, keptFailure } from "./session-failures.ts";
import {
  emptySessionTable,
  type Session,
  type SessionTable,
  sessionOf,
  sessionsByUse,
  useSession,
} from "./session-table.ts";
import { differsAt, endOfCharacter, snapshotParts } from "./snapshot-parts.ts";
import { SnapshotError, type StateMachine, type TextMachineOptions } from "./state-machine.ts";

const SLICE = 1 << 16;

/** The state of a machine with sessions. */
export interface Sessions<S> {
  /** The state of the machine inside. */
  readonly machine: S;
  /** The number of the latest session. The next one gets the next number. */
  readonly opened: number;
  /**
   * Session numbers up to this one may have been issued before a backup was restored, and count as
   * expired. Absent if no backup was restored.
   */
  readonly skipped?: number;
  readonly table: SessionTable;
}

/** How a machine with sessions around it writes and reads its snapshots. */
export function sessionSnapshots<S>(
  given: TextMachineOptions<S, unknown>,
  maxSessions: number,
): Pick<StateMachine<Sessions<S>, unknown>, "snapshot" | "snapshotParts" | "restore"> {
  const machine = withDefaultSnapshot(given);
  const parts = (state: Sessions<S>): Iterable<string> => {
    // A server validates only the wrapper, which always has both functions.
    if (!machine.snapshot && !machine.snapshotParts) {
      const lack = "the state machine inside `withSessions` has no function `snapshot`";
      throw new TypeError(`${lack}. ${adviceOnSnapshots(machine)}`);
    }
    return sessionsParts(state, snapshotParts(machine, state.machine), maxSessions);
  };
  return {
    snapshot: (state) => [...parts(state)].join(""),
    snapshotParts: parts,
    restore: (text) => readSessions(text, maxSessions, (inner) => machine.restore(inner)),
  };
}

/** The text of a snapshot in parts. `machineParts` is the snapshot of the machine inside. */
export function* sessionsParts(
  { opened, skipped, table }: Omit<Sessions<unknown>, "machine">,
  machineParts: Iterable<string>,
  maxSessions: number,
): Generator<string> {
  const restored = skipped === undefined ? "" : `"skipped":${skipped},`;
  yield `{"maxSessions":${maxSessions},"opened":${opened},${restored}"sessions":[`;
  let separator = "";
  let format = 1;
  for (const session of sessionsByUse(table)) {
    format = Math.max(format, formatOf(session));
    yield separator + JSON.stringify(rowOf(session));
    separator = ",";
  }
  yield `],${format === 1 ? "" : `"format":${format},`}"machine":"`;
  yield* escaped(machineParts);
  yield '"}';
}

/** The first format that can hold `session`. */
export function formatOf({ response }: Session): number {
  if (isFailure(response)) return 3;
  return response === undefined ? 2 : 1;
}

function rowOf({ client, sequence, response }: Session): readonly unknown[] {
  if (isFailure(response)) return [client, sequence, null, response[1]];
  return response === undefined ? [client, sequence] : [client, sequence, response];
}

/** The text of all `parts`, escaped as in a JSON string, without the quotes. */
function* escaped(parts: Iterable<string>): Generator<string> {
  const inQuotes = (text: string): string => JSON.stringify(text).slice(1, -1);
  let rest = "";
  for (const part of parts) {
    const text = rest + part;
    // JSON escapes a lone surrogate, but not a pair. So a pair must stay in one piece.
    const end = endOfCharacter(text, text.length);
    yield inQuotes(text.slice(0, end));
    rest = text.slice(end);
  }
  yield inQuotes(rest);
}

/**
 * The state of a snapshot. Throws SnapshotError, with the place, unless `sessionsParts` made the
 * text with the same `maxSessions`. Passes on what `restore` throws for the machine's part.
 */
export function readSessions<S>(
  text: string,
  maxSessions: number,
  restore: (machineText: string) => S,
): Sessions<S> {
  const fields = parsed(text);
  if (fields["maxSessions"] !== maxSessions) {
    const made = JSON.stringify(fields["maxSessions"]);
    fail(`maxSessions: the snapshot was made with ${made}, this machine has ${maxSessions}`);
  }
  const opened = countIn(fields["opened"], "opened");
  const skipped = "skipped" in fields ? countIn(fields["skipped"], "skipped") : undefined;
  const numbers = { opened, ...(skipped !== undefined && { skipped }) };
  const { format = 1 } = fields;
  if (![1, 2, 3].includes(format as number))
    fail(`format: ${JSON.stringify(format)} needs a later release`);
  const table = readTable(fields["sessions"], opened, skipped ?? 0, maxSessions);
  const machineText = fields["machine"];
  if (typeof machineText !== "string") return fail("machine: expected a text");
  // Also refuse extra fields, spaces, and other ways to write a number.
  const canonical = sessionsParts({ ...numbers, table }, slices(machineText), maxSessions);
  const differsFrom = differsAt(text, canonical);
  if (differsFrom >= 0) fail(`not the canonical text from character ${differsFrom}`);
  return { machine: restore(machineText), ...numbers, table };
}

function fail(error: string): never {
  throw new SnapshotError(`snapshot of sessions: ${error}`);
}

function parsed(text: string): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    return fail((error as Error).message);
  }
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return fail("expected an object");
  }
  return value as Readonly<Record<string, unknown>>;
}

function countIn(value: unknown, place: string): number {
  if (typeof value === "number" && Number.isSafeInteger(value) && value >= 0) return value;
  return fail(`${place}: ${JSON.stringify(value)} is not a whole number from 0`);
}

function readTable(
  value: unknown,
  opened: number,
  skipped: number,
  maxSessions: number,
): SessionTable {
  if (!Array.isArray(value)) return fail("sessions: expected a list");
  const expected = Math.min(opened - skipped, maxSessions);
  if (value.length !== expected) {
    fail(`sessions: ${value.length} of ${opened - skipped} that were opened, expected ${expected}`);
  }
  return value.reduce((table: SessionTable, item: unknown, i) => {
    const place = `sessions[${i}]`;
    // Only a command that has run can lack its response.
    if (!Array.isArray(item) || item.length > 4 || item.length < (item[1] === 0 ? 3 : 2)) {
      return fail(`${place}: expected client, sequence number and response`);
    }
    const client = countIn(item[0], `${place}[0]`);
    if (client <= skipped || client > opened)
      fail(`${place}[0]: session ${client} was never opened`);
    if (sessionOf(table, client) !== undefined) fail(`${place}[0]: session ${client} came before`);
    const sequence = countIn(item[1], `${place}[1]`);
    const hasFailed = item.length === 4;
    if (hasFailed && typeof item[3] !== "string") fail(`${place}[3]: expected a message`);
    const response = hasFailed ? keptFailure(item[3]) : (item[2] as Json | undefined);
    if (sequence === 0 && response !== null) fail(`${place}[2]: a response to no command`);
    return useSession(table, { client, sequence, response });
  }, emptySessionTable);
}

/** `text` in pieces, so that its escaped copy is never in memory as a whole. */
function* slices(text: string): Generator<string> {
  for (let at = 0; at < text.length; at += SLICE) yield text.slice(at, at + SLICE);
}
