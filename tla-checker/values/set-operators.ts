/** The operators on sets. Explicit operands give an explicit result. */
import { Cap, Cup, Difference, Filtered, Union } from "./derived-sets.ts";
import { emptySet, FiniteSet, finiteSet, isExplicit, merge, select } from "./enumerated.ts";
import { FunctionSet, Product, RecordSet, Subsets } from "./lazy-sets.ts";
import { EvaluationError, SetValue, type TlaString, type Value } from "./value.ts";

export const subsets = (base: SetValue): SetValue => new Subsets(base);

export const functionSet = (domain: SetValue, range: SetValue): SetValue =>
  new FunctionSet(domain, range);

/** `[a: S, b: T]`, fields in any order. An EvaluationError if a name occurs twice. */
export const recordSet = (
  fields: readonly (readonly [name: TlaString, set: SetValue])[],
): SetValue => new RecordSet(fields);

export const product = (factors: readonly SetValue[]): SetValue => new Product(factors);

/** `{x \in S : P(x)}`, decided only where needed. */
export const filtered = (base: SetValue, predicate: (value: Value) => boolean): SetValue =>
  new Filtered(base, predicate);

export function union(sets: SetValue): SetValue {
  const parts = sets instanceof FiniteSet ? sets.items : [];
  const isWhole = parts.every((part) => part instanceof SetValue && isExplicit(part));
  if (parts.length === 0 || !isWhole) return new Union(sets);
  const [first, second] = parts as readonly SetValue[];
  if (parts.length === 1) return first as SetValue;
  // Many sets are merged at once: sorting all elements beats merging one by one.
  if (parts.length === 2) return cup(first as SetValue, second as SetValue);
  return finiteSet((parts as readonly SetValue[]).flatMap((part) => part.elements()));
}

/** `S \cup T`. If only one operand is explicit, membership tests it first. */
export function cup(a: SetValue, b: SetValue): SetValue {
  if (!isExplicit(a)) return isExplicit(b) ? cup(b, a) : new Cup(a, b);
  if (isExplicit(b)) return merge(a, b);
  return a === emptySet ? b : new Cup(a, b);
}

export function cap(a: SetValue, b: SetValue): SetValue {
  if (isExplicit(a)) return select(a, (element) => b.has(element));
  return isExplicit(b) ? cap(b, a) : new Cap(a, b);
}

export function difference(a: SetValue, b: SetValue): SetValue {
  if (!isExplicit(a)) return new Difference(a, b);
  if (a instanceof FiniteSet && b instanceof FiniteSet && b.items.length === 1) {
    return a.without(b.items[0]!);
  }
  return select(a, (element) => !b.has(element));
}

/** `S \subseteq T`; S must be enumerable, T need not be. */
export function isSubset(a: SetValue, b: SetValue): boolean {
  if (a === b && a.enumerable) return true;
  if (a instanceof Subsets && b instanceof Subsets) return isSubset(a.base, b.base);
  if (!a.enumerable) {
    throw new EvaluationError(
      "Attempted to evaluate an expression of form S \\subseteq T, but S was not enumerable.",
    );
  }
  return !a.forEachUntil((element) => !b.has(element));
}
