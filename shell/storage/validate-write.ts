/** Checks a write before it reaches the disk: the log must keep its rules L1 and L2. */
import type { PersistEffect } from "../../kernel/index.ts";
import type { Meta } from "./records.ts";

type Stored = Pick<Meta, "currentTerm" | "votedFor" | "snapshot" | "lastIndex" | "lastTerm">;

/** Why `write` cannot follow what is stored; null if it can. */
export function validateWrite(stored: Stored, write: PersistEffect): string | null {
  const { replaceFrom, entries, lastIndex, lastTerm, currentTerm } = write;
  if (currentTerm < stored.currentTerm) {
    return `the term was to fall from ${stored.currentTerm} to ${currentTerm}`;
  }
  const votedOtherwise = stored.votedFor !== null && write.votedFor !== stored.votedFor;
  if (currentTerm === stored.currentTerm && votedOtherwise) {
    return `the vote of term ${currentTerm} was to change from ${stored.votedFor}`;
  }
  const start = (write.snapshot ?? stored.snapshot).lastIndex;
  if (start < stored.snapshot.lastIndex) {
    return `the log was to begin at ${start}, but does at ${stored.snapshot.lastIndex}`;
  }
  if (replaceFrom <= start) {
    return `the log was to begin after ${start}, but to be replaced from ${replaceFrom}`;
  }
  if (replaceFrom > stored.lastIndex + 1 && replaceFrom !== start + 1) {
    return `entries from ${replaceFrom} on were to follow ${stored.lastIndex}`;
  }
  if (replaceFrom + entries.length !== lastIndex + 1) {
    return `${entries.length} entries from ${replaceFrom} on were to end at ${lastIndex}`;
  }
  for (const [i, { index, term, payload }] of entries.entries()) {
    if (index !== replaceFrom + i) return `entry ${replaceFrom + i} was given as ${index}`;
    if (term > currentTerm) return `entry ${index} is of term ${term}, beyond ${currentTerm}`;
    if (payload.kind === "command" && !payload.command.isWellFormed()) {
      return `the command of entry ${index} has a lone surrogate`;
    }
  }
  const last = entries.at(-1);
  if (last !== undefined && last.term !== lastTerm) {
    return `the last entry is of term ${last.term}, not ${lastTerm}`;
  }
  return null;
}
