/** What the temporal conjuncts of a specification say of the first state, as in `~(P \/ []Q)`. */
import type { TlaState } from "../evaluator/machine.ts";
import type { GoalCompiler } from "./goals.ts";
import type { Formula } from "./temporal.ts";

type Starts = (visit: (state: TlaState) => boolean) => void;

/** The initial states that violate none of these safety formulas by themselves. */
export function restrictedStarts(
  starts: Starts,
  restrictions: readonly Formula[],
  goals: GoalCompiler,
): Starts {
  if (restrictions.length === 0) return starts;
  const permits = firstStateTest({ kind: "and", parts: restrictions }, goals);
  return (visit) => {
    // Collected first, because evaluating a formula would disturb the enumeration.
    const states: TlaState[] = [];
    starts((state) => {
      states.push(state);
      return false;
    });
    states.some((state) => permits(state) && visit(state));
  };
}

function firstStateTest(formula: Formula, goals: GoalCompiler): (state: TlaState) => boolean {
  switch (formula.kind) {
    case "state": {
      const { condition } = formula;
      const { holds } = goals.state("the specification", condition, condition.polarity);
      return (state) => holds(state, null);
    }
    case "always":
      return firstStateTest(formula.demand, goals);
    case "and":
    case "or": {
      const tests = formula.parts.map((part) => firstStateTest(part, goals));
      if (formula.kind === "or") return (state) => tests.some((test) => test(state));
      return (state) => tests.every((test) => test(state));
    }
    default:
      return () => true;
  }
}
