/** Encodes variables and constants as uninterpreted functions. */

import { leafSorts, leavesOf, sortOf, valueFrom } from "./arbitrary.ts";
import { asSet, coerce, withCoerced } from "./operations.ts";
import { OutsideSubset } from "./outside-subset.ts";
import type { Field, Shape, Symbolic, SymbolicAtom } from "./symbolic.ts";
import { type Sum, summand, type Term, TRUE, termOf } from "./term.ts";
import { symbolOf, type Vocabulary } from "./vocabulary.ts";

/**
 * An uninterpreted value; `terms` are the arguments of the enclosing functions, of sorts `sorts`.
 */
export function uninterpretedValue(
  shape: Shape,
  name: string,
  c: Vocabulary,
  terms: readonly Term[] = [],
  sorts: readonly string[] = [],
): Symbolic {
  const sort = sortOf(shape);
  if (sort !== null) return valueFrom(shape, c.apply(name, terms, sorts, sort));
  switch (shape.kind) {
    case "tuple": {
      const part = (element: Shape, i: number) =>
        uninterpretedValue(element, `${name}.${i + 1}`, c, terms, sorts);
      return { kind: "tuple", elements: shape.elements.map(part) };
    }
    case "record": {
      // Two dots keep a field named `has` or `length` apart from the symbols of the encoding.
      const fields = [...shape.fields].map(([field, { shape: part, isOptional }]) => {
        const value = uninterpretedValue(part, `${name}..${field}`, c, terms, sorts);
        const present = isOptional ? c.apply(`${name}.has.${field}`, terms, sorts, "Bool") : TRUE;
        return [field, { value, present }] as const;
      });
      return { kind: "record", fields: new Map<string, Field>(fields) };
    }
    case "set": {
      const { element } = shape;
      if (element === null) throw new OutsideSubset("a set that never has elements");
      const inner = [...sorts, ...leafSorts(element)];
      const has = (value: Symbolic) =>
        withCoerced(element, value, c, (fitted) =>
          c.apply(name, [...terms, ...leavesOf(fitted, element)], inner, "Bool"),
        );
      return { kind: "set", element, has };
    }
    case "function": {
      const { range } = shape;
      const argument = shape.domain.element;
      if (argument === null) throw new OutsideSubset("a function on the empty set");
      const domain = shape.isDomainFixed
        ? shape.domain
        : asSet(
            uninterpretedValue(
              { kind: "set", element: argument },
              `${name}.domain.${terms.length}`,
              c,
              terms,
              sorts,
            ),
            c,
          );
      const inner = [...sorts, ...leafSorts(argument)];
      const apply = (value: Symbolic) => {
        const given = leavesOf(coerce(argument, value, c), argument);
        return uninterpretedValue(range, name, c, [...terms, ...given], inner);
      };
      return { kind: "function", domain, range, apply };
    }
    default:
      return uninterpretedSequence(
        shape as Extract<Shape, { kind: "sequence" }>,
        name,
        c,
        terms,
        sorts,
      );
  }
}

function uninterpretedSequence(
  { element }: Extract<Shape, { kind: "sequence" }>,
  name: string,
  c: Vocabulary,
  terms: readonly Term[],
  sorts: readonly string[],
): Symbolic {
  if (element === null) throw new OutsideSubset("a sequence that never has elements");
  const length = summand(c.apply(`${name}.length`, terms, sorts, "Int"), true);
  const at = (index: Sum) =>
    uninterpretedValue(element, `${name}.at`, c, [...terms, termOf(index)], [...sorts, "Int"]);
  return { kind: "sequence", element, length, at };
}

export function elementNamed(constant: string, c: Vocabulary): SymbolicAtom {
  const sort = c.sorts.of(constant);
  const term = c.apply(constant, [], [], symbolOf(sort));
  return { kind: "atom", term, sort, members: null };
}
