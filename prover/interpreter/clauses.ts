/** What a record of clauses says. Goals and premises are both read here, so they cannot differ. */
import { and, implies, type Term } from "../smt/terms.ts";
import type { Execution, Mode } from "../symbolic/execution.ts";
import { ABSENT, casesOf, isType, typeOf, type Value } from "../symbolic/values.ts";

export type Clause = readonly [name: string, holds: Term];

export interface Clauses {
  readonly clauses: readonly Clause[];
  /** The formula gives a record of booleans. A claim must show this too. */
  readonly isDefined: Term;
}

/**
 * An absent clause holds: whether a record lists a key that it may lack depends on what its path
 * knows, and that differs between a goal and its premise.
 */
export function clausesOf(run: Execution, mode: Mode, formula: () => Value): Clauses {
  const holds = (clause: Value): Term => {
    run.demand(isType(clause, "Bool", ABSENT), "a clause is no boolean");
    const booleans = casesOf(clause).filter(([, it]) => typeOf(it) === "Bool");
    return and(...booleans.map(([when, it]) => implies(when, it as Term)));
  };
  const { value = [], isDefined } = run.formula(mode, () => {
    const record = run.expect(formula(), "Rec");
    return record.keys.map((name): Clause => [name, holds(run.narrow(record.raw(name)))]);
  });
  return { clauses: value, isDefined };
}
