/**
 * The log. Thesis §3.5, §3.6.1 (election restriction), §5.1 (compaction).
 * TLA+: BaseIndex, LastIndex, TermAt, EntriesBetween, LogUpToDate, HasEntry.
 *
 * The base of a log is the last entry that a snapshot replaced, or index 0. Every log satisfies:
 * L1. Indexes are consecutive, and the first entry follows the base.
 * L2. Terms never decrease. The first is at least the term of the base, and at least 1.
 * L3. A log is never changed. Each change makes a new log that shares its entries with the old one.
 * Only `appendEntries` checks L1 and L2. Every other function relies on them.
 */
import { assert } from "./assert.ts";
import type { Entry, LogIndex, Term } from "./types.ts";
import { appendAll, at, dropBefore, emptyVector, slice, truncate, type Vector } from "./vector.ts";

/** The log of one server. Entry `i` is at position `i - 1` of `entries`. */
export interface Log {
  /** The term of the base, or 0 at index 0. `baseIndex` gives its index. */
  readonly baseTerm: Term;
  readonly entries: Vector<Entry>;
}

/** An empty log whose base is (`index`, `term`). */
export function logAfter(index: LogIndex, term: Term): Log {
  assert(Number.isSafeInteger(term), "a term is an integer");
  return { baseTerm: term, entries: emptyVector<Entry>(index) };
}

/** The index of the base: 0 until a snapshot replaces entries. */
export function baseIndex(log: Log): LogIndex {
  return log.entries.start;
}

/** The index of the last entry, or of the base if the log is empty. */
export function lastIndex(log: Log): LogIndex {
  return log.entries.length;
}

/** The term of the entry at `index`, which is the base or in the log. */
export function termAt(log: Log, index: LogIndex): Term {
  return index === baseIndex(log) ? log.baseTerm : at(log.entries, index - 1).term;
}

/** The term of the last entry, or of the base if the log is empty. */
export function lastTerm(log: Log): Term {
  return termAt(log, lastIndex(log));
}

/** The entries from `from` to `to`, both included. */
export function entriesBetween(log: Log, from: LogIndex, to: LogIndex): readonly Entry[] {
  return slice(log.entries, from - 1, to);
}

/** The log with `entries` added at its end. Throws if they do not continue it (L1, L2). */
export function appendEntries(log: Log, entries: readonly Entry[]): Log {
  let index = lastIndex(log);
  let previousTerm = lastTerm(log);
  for (const entry of entries) {
    index += 1;
    assert(entry.index === index, "appended entries continue the log (L1)");
    assert(Number.isSafeInteger(entry.term), "a term is an integer");
    assert(entry.term >= previousTerm && entry.term >= 1, "terms never decrease (L2)");
    previousTerm = entry.term;
  }
  return { baseTerm: log.baseTerm, entries: appendAll(log.entries, entries) };
}

/** The log with `entries` in place of everything from the index of the first of them on. */
export function replaceSuffix(log: Log, entries: readonly Entry[]): Log {
  const [first] = entries;
  return first === undefined ? log : appendEntries(truncateAfter(log, first.index - 1), entries);
}

/** The log without the entries after `index`. */
export function truncateAfter(log: Log, index: LogIndex): Log {
  return { baseTerm: log.baseTerm, entries: truncate(log.entries, index) };
}

/** The log without the entries up to `index`, which becomes its base (§5.1). */
export function compactTo(log: Log, index: LogIndex): Log {
  return { baseTerm: termAt(log, index), entries: dropBefore(log.entries, index) };
}

/**
 * The election restriction: whether a log that ends with (`index`, `term`) is at least as
 * up-to-date as `log`. "If the logs have last entries with different terms, then the log with the
 * later term is more up-to-date. If the logs end with the same term, then whichever log is longer
 * is more up-to-date" (§3.6.1).
 */
export function isLogUpToDate(log: Log, index: LogIndex, term: Term): boolean {
  const ownTerm = lastTerm(log);
  return term > ownTerm || (term === ownTerm && index >= lastIndex(log));
}

/** Whether the entry (`index`, `term`) is the base or in the log. */
export function hasEntry(log: Log, index: LogIndex, term: Term): boolean {
  return index >= baseIndex(log) && index <= lastIndex(log) && termAt(log, index) === term;
}

/**
 * The consistency check of AppendEntries: whether the log has the entry (`prevLogIndex`,
 * `prevLogTerm`). Entries before the base are committed, so they match in every leader's log.
 */
export function hasMatchingPrevious(log: Log, prevLogIndex: LogIndex, prevLogTerm: Term): boolean {
  return prevLogIndex < baseIndex(log) || hasEntry(log, prevLogIndex, prevLogTerm);
}

/** The first index after the base whose term is at least `term`, else one after the last index. */
export function firstIndexOfTerm(log: Log, term: Term): LogIndex {
  // Terms never decrease (L2), so bisect.
  let low = baseIndex(log) + 1;
  let high = lastIndex(log) + 1;
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (termAt(log, middle) < term) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The highest index whose term is `term`, the base included, or 0 if there is none. */
export function lastIndexOfTerm(log: Log, term: Term): LogIndex {
  const index = firstIndexOfTerm(log, term + 1) - 1;
  return termAt(log, index) === term ? index : 0;
}

/** The size of an entry for flow control: the characters of its command. */
export function charsOf({ payload }: Entry): number {
  return payload.kind === "command" ? payload.command.length : 0;
}

/** The size of all `entries` together. */
export function charsOfAll(entries: readonly Entry[]): number {
  return entries.reduce((sum, entry) => sum + charsOf(entry), 0);
}
