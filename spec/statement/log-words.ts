/**
 * The words in which `cluster.ts` speaks of logs. They are part of that statement, so
 * no change to the kernel or to its contract can change what they mean.
 */
import type {
  Configuration,
  Effect,
  Entry,
  LogIndex,
  ServerId,
  Snapshot,
  State,
  Term,
} from "../../kernel/index.ts";
import { all, at, entryAt, sameNames } from "./logic.ts";

/** Named formulas, which must all hold. */
export type Clauses = Readonly<Record<string, boolean>>;

/** The last index that the snapshot covers, or 0. The log's entries begin after this base. */
export const base = (state: State): LogIndex => state.log.entries.start;
export const last = (state: State): LogIndex => state.log.entries.length;
export const entry = (state: State, index: LogIndex): Entry => entryAt(state.log, index);
export const leads = (state: State): boolean => state.role.kind === "leader";

export function termAt(state: State, index: LogIndex): Term {
  return index === base(state) ? state.log.baseTerm : entry(state, index).term;
}

/** Whether the entry (`index`, `term`) is the base or in the log. */
export function has(state: State, index: LogIndex, term: Term): boolean {
  return index >= base(state) && index <= last(state) && termAt(state, index) === term;
}

export function each<T>(list: readonly T[], holds: (element: T) => boolean): boolean {
  return all(0, list.length, (position) => holds(at(list, position)));
}

export function inLog(state: State, holds: (index: LogIndex) => boolean): boolean {
  return all(base(state) + 1, last(state) + 1, holds);
}

/** Whether two lists have the same names, in any order. */
export function isSameSet(one: readonly ServerId[], other: readonly ServerId[]): boolean {
  return each(one, (id) => other.includes(id)) && each(other, (id) => one.includes(id));
}

export function sameMembers(one: Configuration, other: Configuration): boolean {
  return (
    sameNames(one.voters, other.voters) &&
    sameNames(one.outgoingVoters, other.outgoingVoters) &&
    sameNames(one.learners, other.learners)
  );
}

export function sameEntry(one: Entry, other: Entry): boolean {
  const [left, right] = [one.payload, other.payload];
  return (
    one.index === other.index &&
    one.term === other.term &&
    left.kind === right.kind &&
    (left.kind !== "command" || right.kind !== "command" || left.command === right.command) &&
    (left.kind !== "configuration" ||
      right.kind !== "configuration" ||
      sameMembers(left.configuration, right.configuration))
  );
}

/** Whether `next` has the entries of `state` up to `index`, as far as it has not compacted them. */
export function keeps(state: State, next: State, index: LogIndex): boolean {
  return (
    base(state) <= base(next) &&
    index <= last(state) &&
    index <= last(next) &&
    all(base(next) + 1, index + 1, (kept) => sameEntry(entry(state, kept), entry(next, kept)))
  );
}

export function isBaseOf(state: State, { lastIndex, lastTerm, configuration }: Snapshot): boolean {
  return (
    lastIndex === base(state) &&
    lastTerm === state.log.baseTerm &&
    sameMembers(configuration, at(state.configurations, 0).configuration)
  );
}

/** Whether the log of `state` has `entries` from the index `from` on. */
export function areInLog(state: State, from: LogIndex, entries: readonly Entry[]): boolean {
  return (
    entries.length === 0 ||
    (from > base(state) &&
      from + entries.length <= last(state) + 1 &&
      all(0, entries.length, (position) =>
        sameEntry(at(entries, position), entry(state, from + position)),
      ))
  );
}

/** The last index that the state machine has after `effect`, if it had `applied` before. */
export function appliedAfter(applied: LogIndex, effect: Effect): LogIndex {
  if (effect.kind === "apply") return applied + effect.entries.length;
  return effect.kind === "install-snapshot" ? effect.snapshot.lastIndex : applied;
}
