/**
 * The bytes of a snapshot. Version 1 is the machine's text in UTF-8. Version 2 has a line with the
 * ledger before it. That line begins with a byte that UTF-8 lacks, so no text is taken for it, and
 * earlier releases refuse it.
 */
import type { Snapshot } from "../../kernel/index.ts";
import { SnapshotError, type StateMachine } from "../../state-machine/index.ts";
import { versionOf } from "../../state-machine/version.ts";
import { type Restored, versionShortfall } from "./apply-entry.ts";
import { emptyLedger, isLedger, type Ledger } from "./ledger.ts";

const MARK = 0xff;
/** What becomes of the mark in a storage or a transport that keeps snapshots as text. */
const REPLACED = Buffer.from("\ufffdquorate-state/");
const NAME = "quorate-state/2 ";
const NEWLINE = 0x0a;

/** The bytes that precede the machine's text. */
export function preambleOf(ledger: Ledger): Uint8Array {
  if (!ledger.isInSnapshots && ledger.version === 0) return new Uint8Array();
  return Uint8Array.of(MARK, ...new TextEncoder().encode(`${NAME}${JSON.stringify(ledger)}\n`));
}

/** The state that a snapshot's bytes stand for. Throws `SnapshotError` if they are invalid. */
export function restored<S, R>(
  machine: StateMachine<S, R>,
  { lastIndex, lastTerm }: Snapshot,
  data: Uint8Array,
): Restored<S> {
  const markBytes =
    data[0] === MARK ? 1 : REPLACED.equals(data.subarray(0, REPLACED.length)) ? 3 : 0;
  const start = markBytes === 0 ? 0 : data.indexOf(NEWLINE) + 1;
  const ledger = start === 0 ? emptyLedger : ledgerOf(textOf(data.subarray(markBytes, start)));
  const shortfall = versionShortfall(versionOf(machine), ledger);
  if (shortfall !== null) throw new SnapshotError(`${shortfall.what}: it needs ${shortfall.needs}`);
  const state = machine.restore(textOf(data.subarray(start)));
  return { index: lastIndex, term: lastTerm, state, ledger };
}

function ledgerOf(line: string): Ledger {
  try {
    const ledger: unknown = JSON.parse(line.slice(NAME.length));
    if (line.startsWith(NAME) && isLedger(ledger)) return ledger;
  } catch {
    // Refused below.
  }
  throw new SnapshotError("the snapshot: its first line is of a later release of quorate");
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
