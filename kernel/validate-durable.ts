/**
 * The check of what a server starts with. A voter that is named twice would count twice, and a term
 * that is no number would lose every comparison. Thesis §3.8, §4.4 (bootstrapping).
 */
import { validateConfiguration } from "./configuration.ts";
import type { Durable } from "./types.ts";
import { isCount, isName, isRecord, validatePayload } from "./validate-message.ts";

/** The first error in `value` as stored state, after the name of its field; or null. O(log). */
export function validateDurable(value: unknown): string | null {
  if (!isRecord(value)) return "the stored state is not a record";
  const { currentTerm, votedFor, leasePromise = 0, snapshot, entries } = value;
  if (!isCount(currentTerm)) return "currentTerm is not a whole number";
  if (votedFor !== null && !isName(votedFor)) return "votedFor is neither a name nor null";
  if (!isCount(leasePromise)) return "leasePromise is not a whole number";
  if (!isRecord(snapshot)) return "snapshot is not a record";
  const { lastIndex, lastTerm, configuration } = snapshot;
  if (!isCount(lastIndex)) return "snapshot.lastIndex is not a whole number";
  if (!isCount(lastTerm)) return "snapshot.lastTerm is not a whole number";
  if ((lastIndex === 0) !== (lastTerm === 0)) return "snapshot.lastTerm: only index 0 has term 0";
  if (lastTerm > currentTerm) return "snapshot.lastTerm: no entry has a term after currentTerm";
  const error = validateConfiguration(configuration);
  // A server that waits to be added knows no voters.
  if (error !== null && !(lastIndex === 0 && error === "there are no voters")) {
    return `snapshot.configuration: ${error}`;
  }
  return Array.isArray(entries)
    ? validateEntries(value as unknown as Durable)
    : "entries is not a list";
}

function validateEntries({ currentTerm, snapshot, entries }: Durable): string | null {
  let leastTerm = Math.max(1, snapshot.lastTerm);
  for (const [position, entry] of entries.entries()) {
    const error = validateEntry(entry, snapshot.lastIndex + position + 1, leastTerm, currentTerm);
    if (error !== null) return `entries[${position}]${error}`;
    leastTerm = entry.term;
  }
  return null;
}

function validateEntry(entry: unknown, index: number, least: number, most: number): string | null {
  if (!isRecord(entry)) return " is not a record";
  if (entry["index"] !== index || !Number.isSafeInteger(index))
    return `.index is not ${index}: appended entries continue the log (L1)`;
  const { term, payload } = entry;
  if (!isCount(term) || term < least) return ".term: terms never decrease (L2)";
  if (term > most) return ".term: no entry has a term after currentTerm";
  const error = validatePayload(payload);
  return error === null ? null : ` has ${error}`;
}
