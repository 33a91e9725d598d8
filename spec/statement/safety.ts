/** The formulas of the properties in `spec/statement/cluster.ts`, the statement of safety. */
import type { Effect, LogIndex, ServerId, State } from "../../kernel/index.ts";
import {
  areInLog,
  base,
  type Clauses,
  entry,
  isBaseOf,
  keeps,
  last,
  leads,
  sameEntry,
  termAt,
} from "./log-words.ts";
import { all, at } from "./logic.ts";

export interface Server {
  readonly id: ServerId;
  readonly state: State;
}

/** Whether the logs are the same up to `index`, as far as neither is compacted. */
function agreeUpTo(other: State, state: State, index: LogIndex): boolean {
  const from = Math.max(base(other), base(state));
  return (
    index <= last(other) &&
    index <= last(state) &&
    (from > index || termAt(other, from) === termAt(state, from)) &&
    all(from + 1, index + 1, (earlier) => sameEntry(entry(other, earlier), entry(state, earlier)))
  );
}

/**
 * Four of the five safety properties of Raft (Figure 3.2). They hold between any state that any
 * server is or was in, and the present state of any server.
 */
export function safety(earlier: Server, present: Server): Clauses {
  const [other, state] = [earlier.state, present.state];
  const [from, to] = [Math.max(base(other), base(state)), Math.min(last(other), last(state))];
  return {
    electionSafety:
      !leads(other) ||
      !leads(state) ||
      other.currentTerm !== state.currentTerm ||
      earlier.id === present.id,
    logMatching: all(
      from,
      to + 1,
      (index) => termAt(other, index) !== termAt(state, index) || agreeUpTo(other, state, index),
    ),
    leaderCompleteness:
      !leads(state) ||
      state.currentTerm < other.currentTerm ||
      agreeUpTo(other, state, other.commitIndex),
    stateMachineSafety: agreeUpTo(other, state, Math.min(other.commitIndex, state.commitIndex)),
  };
}

/** The fifth property, which holds of each step from `state` to `next`. */
export function stepSafety(state: State, next: State): Clauses {
  return { leaderAppendOnly: !leads(state) || !leads(next) || keeps(state, next, last(state)) };
}

/**
 * For each effect of a step to `next`, or of `recover`, if the state machine has the entries up to
 * `applied`. With `stateMachineSafety`: all state machines get one sequence, each entry once.
 */
export function application(next: State, applied: LogIndex, effect: Effect): Clauses {
  return {
    entriesAreNext:
      effect.kind !== "apply" ||
      (effect.entries.length > 0 &&
        at(effect.entries, 0).index === applied + 1 &&
        applied + effect.entries.length <= next.commitIndex &&
        areInLog(next, applied + 1, effect.entries)),
    snapshotIsCommitted:
      effect.kind !== "install-snapshot" ||
      (isBaseOf(next, effect.snapshot) && applied < base(next) && base(next) <= next.commitIndex),
  };
}
