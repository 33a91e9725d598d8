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
  vocabulary: Vocabulary,
  translator: () => Translator,
): ValueOfConstant {
  const declared = new Map<string, Typed & { readonly scope: Scope }>();
  for (const { body, scope } of assumptions) {
    for (const conjunct of conjunctsOf({ expression: body, scope }, "ASSUME")) {
      const { expression, scope: conjunctScope } = conjunct;
      const nonEmpty = nonEmptyConstant(conjunct);
      if (nonEmpty !== null) vocabulary.nonEmpty.add(nonEmpty);
      const found = typed(expression, conjunctScope) ?? familyTyped(expression, conjunctScope);
      if (found !== null && found.variable === null && !declared.has(found.name)) {
        declared.set(found.name, { ...found, scope: conjunct.scope });
      }
    }
  }
  const values = new Map<string, Symbolic>();
  const inProgress = new Set<string>();
  return (name) => {
    const declaration = declared.get(name);
    if (declaration === undefined) {
      const value = { ...elementNamed(name, vocabulary), constant: name };
      return vocabulary.sorts.sets.has(name) ? asSet(value, vocabulary) : value;
    }
    const known = values.get(name);
    if (known !== undefined) return known;
    if (inProgress.has(name)) {
      const message = `what ASSUME says of ${name} depends on ${name} itself`;
      throw new TlaError(message, declaration.set.at);
    }
    inProgress.add(name);
    const value = located(declaration.set.at, () => declaredValue(name, declaration, translator()));
    inProgress.delete(name);
    values.set(name, value);
    return value;
  };
}

function declaredValue(
  name: string,
  { set, scope, isSubset }: Typed & { readonly scope: Scope },
  translator: Translator,
): Symbolic {
  const vocabulary = translator.c;
  const { element } = translator.set(set, { scope, now: new Map(), next: null });
  if (isSubset && element?.kind === "set" && element.element !== null) {
    return familyNamed(name, element.element, vocabulary);
  }
  if (element === null) throw new TlaError(`this says nothing of ${name}`, set.at);
  return uninterpretedValue(isSubset ? { kind: "set", element } : element, name, vocabulary);
}

/** A set of sets, such as all quorums: an atom stands for each of them. */
function familyNamed(name: string, members: Shape, vocabulary: Vocabulary): SymbolicSet {
  const sort = vocabulary.sorts.of(name);
  const element: Shape = { kind: "atom", sort, members };
  const has = (value: Symbolic) =>
    withCoerced(element, value, vocabulary, (fitted) => {
      const { term } = fitted as Extract<Symbolic, { kind: "atom" }>;
      return vocabulary.isIn(term, name);
    });
  return { kind: "set", element, has };
}
