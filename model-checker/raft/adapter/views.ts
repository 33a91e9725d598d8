/** Reads the log of a view. The first entry has index 1. */
import type { Entry, View } from "./wire.ts";

/** Before a server's first view. */
export const BLANK: View = {
  term: 0,
  vote: null,
  role: "follower",
  log: [],
  commit: 0,
  applied: [],
};

export function snapshotIndexOf({ snapshot }: View): number {
  return snapshot?.index ?? 0;
}

export function lastIndexOf(view: View): number {
  return snapshotIndexOf(view) + view.log.length;
}

/** Undefined if the entry is compacted, or beyond the log. */
export function entryAt(view: View, index: number): Entry | undefined {
  return view.log[index - snapshotIndexOf(view) - 1];
}

/** Also knows the last compacted entry. */
export function termAt(view: View, index: number): number | undefined {
  return index === view.snapshot?.index ? view.snapshot.term : entryAt(view, index)?.term;
}

export function indexedEntries(view: View): readonly (readonly [number, Entry])[] {
  return view.log.map((entry, i) => [snapshotIndexOf(view) + i + 1, entry]);
}

export function isSameEntry(one: Entry, other: Entry | undefined): boolean {
  return one.term === other?.term && one.command === other.command;
}

/** Whether the log has `entry` at `index`, as far as a compacted log can tell. */
export function hasEntry(view: View, index: number, entry: Entry): boolean {
  if (index > snapshotIndexOf(view)) return isSameEntry(entry, entryAt(view, index));
  return (termAt(view, index) ?? entry.term) === entry.term;
}

/** As `hasEntry`, for an entry of which only the term is known. */
export function hasTermAt(view: View, index: number, term: number): boolean {
  return index < snapshotIndexOf(view) || termAt(view, index) === term;
}

/** The first index at which `after` lacks an entry of `before`, or undefined. */
export function firstLostIndex(before: View, after: View): number | undefined {
  return indexedEntries(before).find(([index, entry]) => !hasEntry(after, index, entry))?.[0];
}

/** The last index that the server both has and takes for committed. */
export function committedIndexOf(view: View): number {
  return Math.max(snapshotIndexOf(view), Math.min(view.commit, lastIndexOf(view)));
}

export function ledTerm({ role, term }: View): number | null {
  return role === "leader" ? term : null;
}

/** `2:c1` for the command c1 of term 2, and `2:-` for an entry without a command. */
export function entryText(entry: Entry | undefined): string {
  return entry === undefined ? "nothing" : `${entry.term}:${entry.command ?? "-"}`;
}

/** The election restriction (paper §5.4.1). */
export function isUpToDate(candidate: View, voter: View): boolean {
  const [mine = 0, theirs = 0] = [candidate, voter].map((it) => termAt(it, lastIndexOf(it)));
  return mine === theirs ? lastIndexOf(candidate) >= lastIndexOf(voter) : mine > theirs;
}
