/** The formulas of the properties in `spec/statement/cluster.ts`, the statement of safety. */
import type { Effect, LogIndex, ReadName, ServerId, State } from "../../kernel/index.ts";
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
function agreeUpTo(a: State, b: State, index: LogIndex): boolean {
  const from = Math.max(base(a), base(b));
  return (
    index <= last(a) &&
    index <= last(b) &&
    (from > index || termAt(a, from) === termAt(b, from)) &&
    all(from + 1, index + 1, (i) => sameEntry(entry(a, i), entry(b, i)))
  );
}

/**
 * Four of the five safety properties of Raft (Figure 3.2). They hold between any state that any
 * server is or was in, and the present state of any server.
 */
export function safety(earlier: Server, present: Server): Clauses {
  const [a, b] = [earlier.state, present.state];
  const [from, to] = [Math.max(base(a), base(b)), Math.min(last(a), last(b))];
  return {
    electionSafety:
      !leads(a) || !leads(b) || a.currentTerm !== b.currentTerm || earlier.id === present.id,
    logMatching: all(from, to + 1, (i) => termAt(a, i) !== termAt(b, i) || agreeUpTo(a, b, i)),
    leaderCompleteness:
      !leads(b) || b.currentTerm < a.currentTerm || agreeUpTo(a, b, a.commitIndex),
    stateMachineSafety: agreeUpTo(a, b, Math.min(a.commitIndex, b.commitIndex)),
  };
}

/** The fifth property, which holds of each step from `s` to `n`. */
export function stepSafety(s: State, n: State): Clauses {
  return { leaderAppendOnly: !leads(s) || !leads(n) || keeps(s, n, last(s)) };
}

/**
 * For each effect of a step to `n`, or of `recover`, if the state machine has the entries up to
 * `applied`. With `stateMachineSafety`: all state machines get one sequence, each entry once.
 */
export function application(n: State, applied: LogIndex, effect: Effect): Clauses {
  return {
    entriesAreNext:
      effect.kind !== "apply" ||
      (effect.entries.length > 0 &&
        at(effect.entries, 0).index === applied + 1 &&
        applied + effect.entries.length <= n.commitIndex &&
        areInLog(n, applied + 1, effect.entries)),
    snapshotIsCommitted:
      effect.kind !== "install-snapshot" ||
      (isBaseOf(n, effect.snapshot) && applied < base(n) && base(n) <= n.commitIndex),
  };
}

/**
 * Holds of each effect of server `id`: the answer to the read `name` is at `committed` or later,
 * which is the last index that was committed anywhere when that read was asked. The statement has
 * this as `isFreshAnswer`. The argument about clients uses it in this form.
 */
export function reading(
  id: ServerId,
  name: ReadName,
  committed: LogIndex,
  effect: Effect,
): Clauses {
  const isAnswer = effect.kind === "read-ready" && name.origin === id && name.read === effect.read;
  return { readsAreLinearizable: !isAnswer || effect.index >= committed };
}
