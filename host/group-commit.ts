/** Group commit: the writes that waited for the disk are made as one (thesis §10.2.2). */
import type { Effect, Entry, PersistEffect } from "../kernel/index.ts";
import { appendAll, dropBefore, emptyVector, truncate, type Vector } from "../kernel/vector.ts";
import { allOf } from "./queue.ts";

/** One write that does `first`, and then each write among `later`. O(their entries). */
export function mergeWrites(first: PersistEffect, later: readonly Effect[]): PersistEffect {
  let last = first;
  let snapshot = first.snapshot;
  // In this vector, unlike in the kernel's log, the position of an entry equals its index.
  let entries = appendAll(emptyVector<Entry>(first.replaceFrom), first.entries);
  for (const effect of later) {
    if (effect.kind !== "persist") continue;
    last = effect;
    snapshot = effect.snapshot ?? snapshot;
    entries = appendAll(keptBy(effect, entries), effect.entries);
  }
  return { ...last, snapshot, replaceFrom: entries.start, entries: allOf(entries) };
}

/** Those of `entries` that a write neither replaces nor compacts. */
function keptBy({ snapshot, replaceFrom }: PersistEffect, entries: Vector<Entry>): Vector<Entry> {
  const from = Math.max(entries.start, (snapshot?.lastIndex ?? 0) + 1);
  if (from >= replaceFrom) return emptyVector(replaceFrom);
  const kept = truncate(entries, replaceFrom);
  return from > kept.start ? dropBefore(kept, from) : kept;
}
