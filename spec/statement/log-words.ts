/**
 * The words in which `induction/cluster.ts` speaks of logs. They are part of that statement, so
 * no change to the kernel or to its contract can change what they mean.
 */
import type {
  Configuration,
  Effect,
  Entry,
  LogIndex,
  Snapshot,
  State,
  Term,
} from "../../kernel/index.ts";
import { all, at, entryAt, sameNames } from "./logic.ts";

/** Named formulas, which must all hold. */
export type Clauses = Readonly<Record<string, boolean>>;

/** The last index that the snapshot covers, or 0. The log's entries begin after this base. */
export const base = (s: State): LogIndex => s.log.entries.start;
export const last = (s: State): LogIndex => s.log.entries.length;
export const entry = (s: State, index: LogIndex): Entry => entryAt(s.log, index);
export const leads = (s: State): boolean => s.role.kind === "leader";

export function termAt(s: State, index: LogIndex): Term {
  return index === base(s) ? s.log.baseTerm : entry(s, index).term;
}

export function each<T>(list: readonly T[], holds: (element: T) => boolean): boolean {
  return all(0, list.length, (k) => holds(at(list, k)));
}

export function inLog(s: State, holds: (index: LogIndex) => boolean): boolean {
  return all(base(s) + 1, last(s) + 1, holds);
}

export function sameMembers(a: Configuration, b: Configuration): boolean {
  return (
    sameNames(a.voters, b.voters) &&
    sameNames(a.outgoingVoters, b.outgoingVoters) &&
    sameNames(a.learners, b.learners)
  );
}

export function sameEntry(a: Entry, b: Entry): boolean {
  const [p, q] = [a.payload, b.payload];
  return (
    a.index === b.index &&
    a.term === b.term &&
    p.kind === q.kind &&
    (p.kind !== "command" || q.kind !== "command" || p.command === q.command) &&
    (p.kind !== "configuration" ||
      q.kind !== "configuration" ||
      sameMembers(p.configuration, q.configuration))
  );
}

/** Whether `n` has the entries of `s` up to `index`, as far as it has not compacted them. */
export function keeps(s: State, n: State, index: LogIndex): boolean {
  return (
    base(s) <= base(n) &&
    index <= last(s) &&
    index <= last(n) &&
    all(base(n) + 1, index + 1, (i) => sameEntry(entry(s, i), entry(n, i)))
  );
}

export function isBaseOf(n: State, { lastIndex, lastTerm, configuration }: Snapshot): boolean {
  return (
    lastIndex === base(n) &&
    lastTerm === n.log.baseTerm &&
    sameMembers(configuration, at(n.configurations, 0).configuration)
  );
}

/** Whether the log of `n` has `entries` from the index `from` on. */
export function areInLog(n: State, from: LogIndex, entries: readonly Entry[]): boolean {
  return (
    entries.length === 0 ||
    (from > base(n) &&
      from + entries.length <= last(n) + 1 &&
      all(0, entries.length, (k) => sameEntry(at(entries, k), entry(n, from + k))))
  );
}

/** The last index that the state machine has after `effect`, if it had `applied` before. */
export function appliedAfter(applied: LogIndex, effect: Effect): LogIndex {
  if (effect.kind === "apply") return applied + effect.entries.length;
  return effect.kind === "install-snapshot" ? effect.snapshot.lastIndex : applied;
}
