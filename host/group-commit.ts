/** Group commit: the writes that waited for the disk are made as one (thesis §10.2.2). */
import type { Entry, PersistEffect, Snapshot } from "../kernel/index.ts";

/** One write with the effect of all `writes` (at least one) in turn. O(their entries). */
export function mergeWrites(writes: readonly PersistEffect[]): PersistEffect {
  const last = writes[writes.length - 1] as PersistEffect;
  if (writes.length === 1) return last;
  let snapshot: Snapshot | null = null;
  for (const write of writes) snapshot = write.snapshot ?? snapshot;
  const base = snapshot?.lastIndex ?? 0;
  // Backwards, so that each index gets its entry from the last write that has one.
  const entries: Entry[] = [];
  let replaceFrom = last.lastIndex + 1;
  for (let position = writes.length - 1; position >= 0; position -= 1) {
    const write = writes[position] as PersistEffect;
    while (replaceFrom > Math.max(write.replaceFrom, base + 1)) {
      replaceFrom -= 1;
      entries.push(write.entries[replaceFrom - write.replaceFrom] as Entry);
    }
  }
  entries.reverse();
  return { ...last, snapshot, replaceFrom, entries };
}
