/** The answer to a change of members (thesis §4.3). Null means that it still waits. */
import { type Entry, isJoint, type LogIndex, type Snapshot, type Term } from "../kernel/index.ts";
import type { Answer } from "./inputs.ts";

/** A change that the kernel has accepted, and its first entry. */
export interface Change<T> {
  readonly ticket: T;
  readonly index: LogIndex;
  readonly term: Term;
}

function displaces<T>(entry: Entry, { index, term }: Change<T>): boolean {
  return entry.index === index ? entry.term !== term : entry.index < index && entry.term > term;
}

function completes<T>({ index, payload }: Entry, change: Change<T>): boolean {
  if (index < change.index || payload.kind !== "configuration") return false;
  return !isJoint(payload.configuration);
}

/** `entries` are the next that are committed. A change does not wait for the state machine. */
export function changeAfterEntries<T>(
  change: Change<T>,
  entries: readonly Entry[],
): Answer<T> | null {
  const { ticket, index, term } = change;
  if (entries.some((it) => displaces(it, change)))
    return { kind: "displaced", ticket, index, term };
  return entries.some((it) => completes(it, change)) ? { kind: "done", ticket } : null;
}

export function changeAfterSnapshot<T>(change: Change<T>, snapshot: Snapshot): Answer<T> | null {
  const { ticket, index, term } = change;
  if (index <= snapshot.lastIndex) return { kind: "unknown", ticket, reason: "skipped" };
  return term < snapshot.lastTerm ? { kind: "displaced", ticket, index, term } : null;
}
