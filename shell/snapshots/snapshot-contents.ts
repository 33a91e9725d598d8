/**
 * The bytes of a snapshot. Version 1 is the machine's text in UTF-8. Version 2 has a line with the
 * ledger before it. That line begins with a byte that UTF-8 lacks, so no text is taken for it.
 * Version 3 is the same with `ImageInfo.ahead`, and version 4 with sessions. From version 2 on, the
 * line may also have the notes of `snapshot-notes.ts`, and the names of `initial-fields.ts`.
 */

import { isUtf8 } from "node:buffer";
import type { LogIndex, Snapshot } from "../../kernel/index.ts";
import { SnapshotError, type StateMachine } from "../../state-machine/index.ts";
import {
  fieldsToRecord,
  initialFieldsOf,
  withNewFields,
} from "../../state-machine/initial-fields.ts";
import { versionOf } from "../../state-machine/version.ts";
import { checksumOf } from "../base/checksum.ts";
import { haltText, type Restored, versionShortfall } from "../machine/apply-entry.ts";
import { emptyLedger, isLedger, type Ledger } from "../machine/ledger.ts";
import { numbersOf, sessionsOf } from "../machine/sessions.ts";
import { partsReaderOf } from "./restore-in-parts.ts";
import { notesOf } from "./snapshot-notes.ts";

const MARK = 0xff;
/** What has become of the mark in a snapshot that was once stored or sent as text. */
const REPLACED = Buffer.from("\ufffdquorate-state/");
const NEWLINE = 0x0a;
/** How the snapshot of a machine with sessions begins. */
const SESSIONS = Buffer.from('{"maxSessions":');
/** Small enough for V8's young generation, which frees such parts at once. */
const PART_BYTES = 1 << 15;

/** What the first line says in the snapshot of a machine on disk. */
export interface ImageInfo {
  /** The last entry that had changed the machine. */
  readonly lastCommand: LogIndex;
  /** Whether an image follows this line. If not, the machine has made that state durable itself. */
  readonly hasBytes: boolean;
  /** The machine that made the image has `checkImage`, and has found no damage. */
  readonly isChecked?: true | undefined;
  /** A random name of the image. */
  readonly id: string;
  /** The image and the ledger are those after this committed entry, which follows the snapshot. */
  readonly ahead?: Pick<Restored<unknown>, "index" | "term" | "openAfter"> | undefined;
}

function nameOf({ ledger, image }: Preamble): string {
  return `quorate-state/${ledger.sessions ? 4 : image?.ahead ? 3 : 2} `;
}

/** What the first line says beside the text of a machine in memory. 0.10.0 skips it. */
interface Additions {
  readonly notes?: unknown;
  readonly fields?: readonly string[] | undefined;
}

interface Preamble extends Additions {
  readonly ledger: Ledger;
  readonly image?: ImageInfo | undefined;
}

/**
 * The checksum of the first line. A restart reads only that line of an image, and so cannot use the
 * checksum of the whole snapshot.
 */
function sumOf(said: object): string {
  return checksumOf(JSON.stringify(said));
}

/** The bytes that precede the text of `at.state`. */
export function preambleFor<S>(
  machine: StateMachine<S, unknown>,
  { state, ledger, fields }: Pick<Restored<S>, "state" | "ledger" | "fields">,
): Uint8Array {
  const notes = notesOf(machine)?.write(state);
  return preambleOf(ledger, undefined, { notes, fields: fieldsToRecord(machine, state, fields) });
}

/** The bytes that precede the machine's. */
export function preambleOf(ledger: Ledger, image?: ImageInfo, more: Additions = {}): Uint8Array {
  const { isInSnapshots, version, sessions } = ledger;
  if (!isInSnapshots && version === 0 && !image && !sessions && !more.fields)
    return new Uint8Array();
  const said = { ...ledger, sessions: sessions && numbersOf(sessions), image, ...more };
  const json = JSON.stringify(image ? { ...said, sum: sumOf(said) } : said);
  const bytes = new TextEncoder().encode(` ${nameOf({ ledger, image })}${json}\n`);
  return bytes.fill(MARK, 0, 1);
}

/** Reads the first line, and says where the machine's bytes `start`. Throws `SnapshotError`. */
export function splitPreamble(data: Uint8Array): Preamble & { readonly start: number } {
  const isReplaced = REPLACED.equals(data.subarray(0, REPLACED.length));
  if (data[0] !== MARK && !isReplaced) return { ledger: emptyLedger, start: 0 };
  const start = data.indexOf(NEWLINE) + 1;
  return { ...parsed(textOf(data.subarray(isReplaced ? 3 : 1, start))), start };
}

/** Throws `SnapshotError` if a machine of version `own` cannot go on from `ledger`. */
export function assertVersion(own: number, ledger: Ledger): void {
  const shortfall = versionShortfall(own, ledger);
  if (shortfall !== null) throw new SnapshotError(haltText(shortfall));
}

/** The state that a snapshot's bytes stand for. Throws `SnapshotError` if they are invalid. */
export function restored<S, R>(
  machine: StateMachine<S, R>,
  snapshot: Snapshot,
  data: Uint8Array,
): Restored<S> {
  return restorerOf(machine, snapshot, data)();
}

/**
 * Checks a snapshot's bytes as far as that is possible without the machine's `restore`, and throws
 * `SnapshotError` if they are invalid. The returned function calls `restore`. With `as-written`, it
 * adds no field that is new in `initial`.
 */
export function restorerOf<S, R>(
  machine: StateMachine<S, R>,
  { lastIndex, lastTerm }: Snapshot,
  data: Uint8Array,
): (form?: "as-written") => Restored<S> {
  const { ledger, image, notes, fields: recorded, start } = splitPreamble(data);
  if (image) throw new SnapshotError("it is of a stored machine, not one in memory");
  assertVersion(versionOf(machine), ledger);
  const body = data.subarray(start);
  const restore = callOfRestore(machine, body);
  // A `restore` such as `JSON.parse` would take the table of sessions for its state.
  const lacksSessions = machine.hasSessions !== null && !machine.hasSessions;
  if (
    ledger.judge?.hasSessions &&
    lacksSessions &&
    SESSIONS.equals(body.subarray(0, SESSIONS.length))
  ) {
    throw new SnapshotError("it was written for a machine with sessions, and this one has none");
  }
  return (form) => {
    const written = restore();
    const bare = form ? written : withNewFields(machine, written, recorded);
    const state = notesOf(machine)?.read(bare, notes) ?? bare;
    const fields = fieldsToRecord(machine, state, recorded);
    const hasOthers = fields.length > initialFieldsOf(machine).length;
    return { index: lastIndex, term: lastTerm, state, ledger, ...(hasOthers && { fields }) };
  };
}

/** Throws `SnapshotError` at once if `body` is no text. */
function callOfRestore<S, R>(machine: StateMachine<S, R>, body: Uint8Array): () => S {
  const read = partsReaderOf(machine);
  if (read !== undefined && isUtf8(body)) return () => read(partsOfText(body));
  const text = textOf(body);
  return () => machine.restore(text);
}

function* partsOfText(utf8: Uint8Array): Generator<string> {
  const bytes = Buffer.from(utf8.buffer, utf8.byteOffset, utf8.length);
  for (let at = 0, end = 0; at < bytes.length; at = end) {
    end = at + PART_BYTES;
    // The later bytes of a character begin with the bits 10.
    while ((bytes[end] ?? 0) >> 6 === 0b10) end++;
    yield bytes.toString("utf8", at, end);
  }
}

function parsed(line: string): Preamble {
  try {
    const { sum, ...said } = JSON.parse(line.slice(line.indexOf(" "))) as Record<string, unknown>;
    type Said = Omit<Preamble, "ledger"> & { readonly sessions?: number[] };
    const { image, sessions, notes, fields, ...rules } = said as Said;
    const ledger = sessions === undefined ? rules : { ...rules, sessions: sessionsOf(sessions) };
    const isWhole = (sum ?? image) === undefined || sum === sumOf(said);
    const hasNames = fields === undefined || fields.every((it) => typeof it === "string");
    const more = { ...(notes !== undefined && { notes }), ...(fields && { fields }) };
    if (isLedger(ledger) && line.startsWith(nameOf({ ledger, image })) && isWhole && hasNames)
      return { ledger, ...(image && { image }), ...more };
  } catch {
    // Refused below.
  }
  throw new SnapshotError(
    "the snapshot: its first line is damaged, or of a later release of quorate",
  );
}

function textOf(data: Uint8Array): string {
  try {
    return new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(data);
  } catch (error) {
    const isLong = (error as NodeJS.ErrnoException).code === "ERR_STRING_TOO_LONG";
    const reason = isLong ? `${data.length} bytes are too many for a string` : "it is not UTF-8";
    throw new SnapshotError(`the snapshot: ${reason}`);
  }
}
