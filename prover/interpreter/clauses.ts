/**
 * Turns a formula that returns a record of booleans into named clauses. Goals and premises are both
 * read here, so a formula means the same in either role.
 */
import { and, implies, type Term } from "../smt/terms.ts";
import type { Execution, Mode } from "../symbolic/execution.ts";
import { ABSENT, casesOf, isType, typeOf, type Value } from "../symbolic/values.ts";

export type Clause = readonly [name: string, holds: Term];

export interface Clauses {
  readonly clauses: readonly Clause[];
  /** Holds if the formula returns a record of booleans. A claim must prove this too. */
  readonly isDefined: Term;
}

/**
 * An absent clause counts as true. Whether a record lists an optional key depends on what is known
 * on the path, and that may differ between proving a formula and assuming it.
 */
export function clausesOf(run: Execution, mode: Mode, formula: () => Value): Clauses {
  const holds = (clause: Value): Term => {
    run.restrict(isType(clause, "Bool", ABSENT), "a clause is no boolean");
    const booleans = casesOf(clause).filter(([, it]) => typeOf(it) === "Bool");
    return and(...booleans.map(([when, it]) => implies(when, it as Term)));
  };
  const { value = [], isDefined } = run.formula(mode, () => {
    const record = run.expect(formula(), "Rec");
    return record.keys.map((name): Clause => [name, holds(run.narrow(record.raw(name)))]);
  });
  return { clauses: value, isDefined };
}
