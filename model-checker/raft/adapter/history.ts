/** The history variable: what the servers' views have shown so far. */
import { committedIndexOf, indexedEntries, ledTerm } from "./views.ts";
import type { Entry, View } from "./wire.ts";

export interface History {
  /** By term: the set of its leaders. */
  leaders: Record<number, Readonly<Record<string, true>>>;
  /** By index: the first entry seen committed, and the least term of a server that saw it so. */
  committed: Record<number, Entry & { readonly inTerm: number }>;
  /** By index: the same of the last entries of snapshots, if no view had shown them committed. */
  compacted: Record<number, { readonly term: number; readonly inTerm: number }>;
  /** The highest committed index. An entry that no view showed leaves a gap below it. */
  commit: number;
  /** The longest sequence of applied commands. */
  applied: readonly string[];
  /** In an audit: the most commands that a state machine had after a restart. */
  restored: number;
  /** By read: how many commands some server had applied when the client asked. */
  floors: Record<string, number>;
  /** The first read that missed a command, with the number of commands that it saw. */
  staleRead: { readonly read: string; readonly saw: number } | null;
}

export type Fact =
  | { readonly kind: "elected"; readonly term: number }
  | {
      readonly kind: "committed";
      readonly term: number;
      readonly commit: number;
      readonly snapshot: View["snapshot"] | null;
      readonly entries: readonly (readonly [number, Entry])[];
    }
  | { readonly kind: "applied"; readonly commands: readonly string[] }
  | { readonly kind: "asked"; readonly read: string }
  | { readonly kind: "answered"; readonly read: string; readonly saw: number };

export function emptyHistory(): History {
  return {
    leaders: {},
    committed: {},
    compacted: {},
    commit: 0,
    applied: [],
    restored: 0,
    floors: {},
    staleRead: null,
  };
}

/** What is new in `after`. */
export function factsOf(before: View, after: View): readonly Fact[] {
  const facts: Fact[] = [];
  const { term, applied } = after;
  if (ledTerm(after) !== null && ledTerm(before) !== term) facts.push({ kind: "elected", term });
  const commit = committedIndexOf(after);
  if (commit > committedIndexOf(before)) {
    const entries = indexedEntries(after).filter(([index]) => index <= commit);
    facts.push({ kind: "committed", term, commit, snapshot: after.snapshot ?? null, entries });
  }
  if (applied.length > before.applied.length) facts.push({ kind: "applied", commands: applied });
  return facts;
}

/** Adds a fact about `server` to `history`, in place. */
export function record(history: History, fact: Fact, server: string): void {
  switch (fact.kind) {
    case "elected":
      history.leaders[fact.term] = { ...history.leaders[fact.term], [server]: true };
      return;
    case "committed":
      history.commit = Math.max(history.commit, fact.commit);
      for (const [index, entry] of fact.entries) {
        const first = history.committed[index] ?? { ...entry, inTerm: fact.term };
        history.committed[index] = { ...first, inTerm: Math.min(first.inTerm, fact.term) };
      }
      if (fact.snapshot?.index && history.committed[fact.snapshot.index] === undefined) {
        const { index, term } = fact.snapshot;
        const first = history.compacted[index] ?? { term, inTerm: fact.term };
        history.compacted[index] = { ...first, inTerm: Math.min(first.inTerm, fact.term) };
      }
      return;
    case "applied":
      history.applied = [...history.applied, ...fact.commands.slice(history.applied.length)];
      return;
    case "asked":
      history.floors[fact.read] = history.applied.length;
      return;
    case "answered":
      // A read that nobody asked stops the search too. Its live replay gives an adapter error.
      if (fact.saw >= (history.floors[fact.read] ?? Number.POSITIVE_INFINITY)) return;
      history.staleRead ??= { read: fact.read, saw: fact.saw };
  }
}
