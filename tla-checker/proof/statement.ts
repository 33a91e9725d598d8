/** Finds the initial predicate, next-state relation and invariants, by their conventional names. */

import { dependence, TEMPORAL } from "../scopes/dependence.ts";
import type { Linked } from "../scopes/link.ts";
import { resolve, variablesOf } from "../scopes/resolve.ts";
import { TlaError } from "../syntax/tree.ts";
import type { AssumedStatement, Statement } from "./conditions.ts";
import { type Formula, opened } from "./conjuncts.ts";

/** `TypeOK`, `TypeInvariant`, `TCTypeOK` and the like. */
const TYPE_INVARIANTS = /Type(?:OK|Ok|Inv|Invariant)$|^TypeOKInv$/;
const INVARIANTS = ["Inv", "IndInv", "Invariant"];
const LEMMAS = "Lemmas";

/** Names that the user gave. */
export interface GivenNames {
  readonly init?: string | undefined;
  readonly next?: string | undefined;
  readonly invariants: readonly string[];
  readonly lemmas?: string | undefined;
  readonly stepProperties?: string | undefined;
}

/** The conjuncts of a temporal formula. Names of temporal definitions are expanded. */
function temporalConjuncts(formula: Formula): readonly Formula[] {
  const { expression, scope } = formula;
  if (expression.kind === "and") {
    return expression.operands.flatMap((each) => temporalConjuncts({ expression: each, scope }));
  }
  const inner = opened(formula);
  return isTemporal(formula) && inner.name !== null ? temporalConjuncts(inner) : [formula];
}

function isTemporal({ expression, scope }: Formula): boolean {
  return (dependence(expression, scope) & TEMPORAL) !== 0;
}

/**
 * A name in `Spec == Init /\ [][Next]_vars`; null without a Spec. Further temporal conjuncts, such
 * as fairness, only exclude behaviours. @throws TlaError where Spec has another form.
 */
function partOfSpec({ scope: root, linker }: Linked, part: "init" | "next"): string | null {
  const meaning = root.lookup("Spec");
  if (meaning?.kind !== "definition") return null;
  const { body, scope: home, at } = meaning.definition;
  const refuse = (what: string) =>
    new TlaError(`the prover does not take a Spec ${what}: name a formula with --${part}`, at);
  const actionOf = ({ expression, scope }: Formula): readonly Formula[] => {
    if (expression.kind !== "always" || expression.operand.kind !== "square-action") return [];
    const { action, subscript } = expression.operand;
    const kept = variablesOf(subscript, scope) ?? [];
    const free = linker.variables.find((_, i) => !kept.includes(i));
    if (free !== undefined) throw refuse(`whose subscript does not list ${free}`);
    return [{ expression: action, scope }];
  };
  const all = temporalConjuncts({ expression: body, scope: home });
  const [only, other] =
    part === "next" ? all.flatMap(actionOf) : all.filter((each) => !isTemporal(each));
  if (only?.expression.kind === "apply" && other === undefined) {
    const { name } = only.expression;
    const found = resolve(only.expression, only.scope);
    if (found?.kind === "definition" && found === root.lookup(name)) return name;
  }
  throw refuse(`whose ${part === "next" ? "action" : "initial predicate"} is not one name`);
}

/**
 * The statement for the given names. It always includes `TypeOK`, which gives the variables their
 * types. @throws TlaError if nothing is named and the conventional names are missing.
 */
export function statementOf(
  linked: Linked,
  { init, next, invariants, lemmas, stepProperties }: GivenNames,
  assumed: AssumedStatement | null = null,
): Statement {
  const { scope } = linked;
  const isDefined = (name: string) => scope.lookup(name)?.kind === "definition";
  const kinds = [...scope.exported()].flatMap(([name, meaning]) => {
    const isKind = meaning.kind === "definition" && meaning.definition.parameters.length === 0;
    return isKind && TYPE_INVARIANTS.test(name) ? [name] : [];
  });
  const chosen = invariants.length > 0 ? invariants : INVARIANTS.filter(isDefined).slice(0, 1);
  if (chosen.length === 0 && kinds.length === 0) {
    throw new TlaError("the module defines no Inv: name what to prove with --invariant NAME", null);
  }
  return {
    init: init ?? partOfSpec(linked, "init") ?? "Init",
    next: next ?? partOfSpec(linked, "next") ?? "Next",
    invariants: [...new Set([...kinds, ...chosen])],
    lemmas: lemmas ?? (isDefined(LEMMAS) ? LEMMAS : null),
    stepProperties: stepProperties ?? null,
    assumed,
  };
}
