/** Vacuity: every invariant holds where the assumptions or the initial predicate cannot be true. */

import type { Case } from "./actions.ts";
import type { NamedTerm, Obligations } from "./conditions.ts";
import { problemOf } from "./problem.ts";
import type { Solver } from "./solver.ts";
import { FALSE } from "./term.ts";

/** Whether a premise of the proof is satisfiable. */
export interface Premise {
  readonly kind: "assumptions" | "init" | "action";
  readonly name: string;
  readonly verdict: "satisfiable" | "unsatisfiable" | "unknown";
}

/** A solver finds a model of quantified formulas soon, or hardly ever. */
const MAX_STEPS = 20_000;

/** Checks satisfiability of the assumptions, of `init`, and of each action under the invariant. */
export async function checkPremises(
  obligations: Obligations,
  init: string,
  solver: Solver,
  steps: number,
): Promise<readonly Premise[]> {
  const ask = async (cases: readonly (Case | null)[], hypotheses: readonly NamedTerm[]) => {
    let result: Premise["verdict"] = "unsatisfiable";
    for (const step of cases) {
      const problem = problemOf({ goal: { term: FALSE }, hypotheses, step }, obligations);
      const { verdict } = await solver.check(problem, Math.min(steps, MAX_STEPS));
      if (verdict === "sat") return "satisfiable";
      if (verdict === "unknown") result = "unknown";
    }
    return result;
  };
  const initial = await ask(obligations.initial, []);
  const assumed = initial === "satisfiable" ? initial : await ask([null], []);
  const premises: Premise[] = [
    { kind: "assumptions", name: "ASSUME", verdict: assumed },
    { kind: "init", name: init, verdict: initial },
  ];
  for (const name of new Set(obligations.steps.map(({ action }) => action))) {
    const cases = obligations.steps.filter(({ action }) => action === name);
    premises.push({ kind: "action", name, verdict: await ask(cases, obligations.invariant) });
  }
  return premises;
}

/** Why a proof is vacuous; null if no reason is known. */
export function vacuityOf(premises: readonly Premise[]): string | null {
  const isFalse = ({ verdict }: Premise) => verdict === "unsatisfiable";
  const first = premises.find(isFalse);
  if (first === undefined) return null;
  if (first.kind === "assumptions") return "no constants satisfy the assumptions";
  if (first.kind === "init") return `no state satisfies ${first.name}`;
  const actions = premises.filter(({ kind }) => kind === "action");
  return actions.every(isFalse) ? "no action is ever enabled" : null;
}
