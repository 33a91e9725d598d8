/** Symbolic values of a module's constants: typed by ASSUME, or else uninterpreted. */

import type { Assumption } from "../scopes/linker.ts";
import type { Scope } from "../scopes/scope.ts";
import { TlaError } from "../syntax/tree.ts";
import { conjunctsOf, familyTyped, nonEmptyConstant, type Typed, typed } from "./conjuncts.ts";
import { asSet, withCoerced } from "./operations.ts";
import { located } from "./outside-subset.ts";
import type { Shape, Symbolic, SymbolicSet } from "./symbolic.ts";
import type { Translator, ValueOfConstant } from "./translate.ts";
import { elementNamed, uninterpretedValue } from "./uninterpreted.ts";
import type { Vocabulary } from "./vocabulary.ts";

export function constantsOf(
  assumptions: readonly Assumption[],
  c: Vocabulary,
  translator: () => Translator,
): ValueOfConstant {
  const declared = new Map<string, Typed & { readonly scope: Scope }>();
  for (const { body, scope } of assumptions) {
    for (const conjunct of conjunctsOf({ expression: body, scope }, "ASSUME")) {
      const { expression, scope: home } = conjunct;
      const nonEmpty = nonEmptyConstant(conjunct);
      if (nonEmpty !== null) c.nonEmpty.add(nonEmpty);
      const found = typed(expression, home) ?? familyTyped(expression, home);
      if (found !== null && found.variable === null && !declared.has(found.name)) {
        declared.set(found.name, { ...found, scope: conjunct.scope });
      }
    }
  }
  const values = new Map<string, Symbolic>();
  const open = new Set<string>();
  return (name) => {
    const declaration = declared.get(name);
    if (declaration === undefined) {
      const value = { ...elementNamed(name, c), constant: name };
      return c.sorts.sets.has(name) ? asSet(value, c) : value;
    }
    const known = values.get(name);
    if (known !== undefined) return known;
    if (open.has(name)) {
      const message = `what ASSUME says of ${name} depends on ${name} itself`;
      throw new TlaError(message, declaration.set.at);
    }
    open.add(name);
    const value = located(declaration.set.at, () => declaredValue(name, declaration, translator()));
    open.delete(name);
    values.set(name, value);
    return value;
  };
}

function declaredValue(
  name: string,
  { set, scope, isSubset }: Typed & { readonly scope: Scope },
  translator: Translator,
): Symbolic {
  const { c } = translator;
  const { element } = translator.set(set, { scope, now: new Map(), next: null });
  if (isSubset && element?.kind === "set" && element.element !== null) {
    return familyNamed(name, element.element, c);
  }
  if (element === null) throw new TlaError(`this says nothing of ${name}`, set.at);
  return uninterpretedValue(isSubset ? { kind: "set", element } : element, name, c);
}

/** A set of sets, such as all quorums: an atom stands for each of them. */
function familyNamed(name: string, members: Shape, c: Vocabulary): SymbolicSet {
  const sort = c.sorts.of(name);
  const element: Shape = { kind: "atom", sort, members };
  const has = (value: Symbolic) =>
    withCoerced(element, value, c, (fitted) => {
      const { term } = fitted as Extract<Symbolic, { kind: "atom" }>;
      return c.isIn(term, name);
    });
  return { kind: "set", element, has };
}
