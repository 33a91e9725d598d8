/** The checker against the definitions of the temporal operators, on random graphs and formulas. */
import * as fc from "fast-check";
import { expect } from "vitest";
import { explore } from "../../tla-checker/index.ts";
import { inlineModel } from "./inline-model.ts";
import { oracleOf, type Problem, problems, sourceOf } from "./random-liveness.ts";

/** A counterexample is evaluated by the definitions. A proof is compared with every short lasso. */
async function compare(problem: Problem): Promise<string> {
  const { lines, config } = sourceOf(problem);
  const model = await inlineModel(lines, config);
  const { verdict, violation, liveness } = await explore(model);
  const { lassos, lassosFrom, isBehaviour, isFair, satisfies } = oracleOf(problem);
  const text = lines.join("\n");
  if (violation === null) {
    const fair = lassos().filter(isFair);
    expect(verdict, text).toBe("exhausted");
    expect(
      fair.find((lasso) => !satisfies(lasso)),
      text,
    ).toBeUndefined();
    if (liveness === undefined || liveness.hasFairBehaviour === null) return "safe";
    expect(liveness.hasFairBehaviour, text).toBe(fair.length > 0);
    return fair.length > 0 ? "live" : "vacuous";
  }
  expect(verdict, text).toBe("violated");
  const xs = violation.trace.map(({ state }) => state[0] as number);
  const lasso = { xs, loop: (violation.loop?.backTo ?? xs.length) - 1 };
  expect(satisfies(lasso), text).toBe(false);
  if (violation.loop !== undefined) {
    expect(isBehaviour(lasso) && isFair(lasso), text).toBe(true);
    return violation.loop.action === null ? "stuttering" : "cycle";
  }
  // As in TLC, invariants and action properties disregard fairness and the constraints.
  if (model.invariants.length + model.stepGoals.length + model.initialGoals.length > 0) {
    return "prefix";
  }
  const continued = [...lassosFrom(xs)];
  expect(isBehaviour(lasso) && !continued.some(satisfies), text).toBe(true);
  if (!problem.actions.flat(2).includes(problem.excluded)) {
    expect(continued.some(isFair), text).toBe(true);
  }
  return "prefix";
}

/** Every kind of outcome must occur. A failure prints its seed. */
export async function expectAgreement(numRuns: number, seed: number): Promise<void> {
  const outcomes = new Set();
  const property = fc.property(problems, async (problem) => {
    outcomes.add(await compare(problem));
  });
  await fc.assert(property, { numRuns, seed });
  expect([...outcomes].sort()).toEqual([
    "cycle",
    "live",
    "prefix",
    "safe",
    "stuttering",
    "vacuous",
  ]);
}
