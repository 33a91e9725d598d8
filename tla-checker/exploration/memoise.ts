/**
 * Memoisation of goals that read a single variable. A refinement mapping that keeps the abstract
 * state in an auxiliary variable checks the same abstract step in many concrete steps.
 */
import type { TlaState } from "../evaluator/machine.ts";
import { hashHigh, hashLow, isSameValue, type Value } from "../values/index.ts";

/** A full cache starts again, so that memory stays bounded. */
const CAPACITY = 1 << 14;

/** The pairs of values of one variable for which a goal was true. */
export class GoalCache {
  private readonly variable: number;
  private readonly pairs = new Map<number, readonly [Value, Value]>();

  constructor(variable: number) {
    this.variable = variable;
  }

  /** The result of `evaluate`, which is not called if it was true for equal values. */
  holds(before: TlaState, after: TlaState, evaluate: () => boolean): boolean {
    const [from, to] = [before[this.variable] as Value, after[this.variable] as Value];
    const key = hashLow(from) ^ hashHigh(to);
    const known = this.pairs.get(key);
    if (known !== undefined && isSameValue(known[0], from) && isSameValue(known[1], to))
      return true;
    if (!evaluate()) return false;
    if (this.pairs.size === CAPACITY) this.pairs.clear();
    this.pairs.set(key, [from, to]);
    return true;
  }
}
