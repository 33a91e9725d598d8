/**
 * Evaluates a formula on one lasso, by the definitions of `[]` and `<>`. It shares nothing with the
 * search but the conditions, so it confirms a counterexample before anyone sees it.
 */
import type { TlaState } from "../evaluator/machine.ts";
import type { CompiledFormula } from "./formula.ts";

/** Step i leads from `states[i]` to `states[i + 1]`. The last step is followed by step `loop`. */
export interface StateLasso {
  readonly states: readonly TlaState[];
  readonly loop: number;
}

export function holdsOn(formula: CompiledFormula, { states, loop }: StateLasso): boolean {
  /** By formula: steps from `from` on were tried, and `from` is the last that decides it. */
  const scans = new Map<CompiledFormula, { from: number; isDecided: boolean }>();

  /** Whether `decides` is true of a step that comes at or after step `i`. */
  const isAhead = (key: CompiledFormula, i: number, decides: (j: number) => boolean): boolean => {
    const scan = scans.get(key) ?? { from: states.length - 1, isDecided: false };
    scans.set(key, scan);
    const earliest = Math.min(i, loop);
    while (!scan.isDecided && scan.from > earliest) scan.isDecided = decides(--scan.from);
    return scan.isDecided && scan.from >= earliest;
  };

  const holdsAt = (f: CompiledFormula, i: number): boolean => {
    const stateAt = (j: number): TlaState => states[j] as TlaState;
    switch (f.kind) {
      case "state":
        return f.condition.holds(stateAt(i), null);
      case "step":
        return f.condition.holds(stateAt(i), stateAt(i + 1));
      case "steps":
        return !isAhead(f, i, (j) => !f.condition.holds(stateAt(j), stateAt(j + 1)));
      case "always":
        return !isAhead(f, i, (j) => !holdsAt(f.demand, j));
      case "eventually":
        return isAhead(f, i, (j) => holdsAt(f.demand, j));
      case "and":
        return f.parts.every((part) => holdsAt(part, i));
      case "or":
        return f.parts.some((part) => holdsAt(part, i));
    }
  };
  return holdsAt(formula, 0);
}
