/** Symbolic values of a given shape, made of fresh SMT variables, and quantification over them. */

import { OutsideSubset } from "./outside-subset.ts";
import {
  type Field,
  type Shape,
  type Symbolic,
  type SymbolicSet,
  shapeOf,
  wordFor,
} from "./symbolic.ts";
import {
  all,
  and,
  application,
  FALSE,
  implies,
  integer,
  or,
  some,
  summand,
  type Term,
  TRUE,
  termOf,
  type Variable,
  variable,
} from "./term.ts";
import { symbolOf, type Vocabulary } from "./vocabulary.ts";

/** The sort of a shape that is one term; null for others. */
export function sortOf(shape: Shape): string | null {
  switch (shape.kind) {
    case "truth":
      return "Bool";
    case "number":
      return "Int";
    case "atom":
      return symbolOf(shape.sort);
    default:
      return null;
  }
}

/** Wraps an SMT term as a symbolic value of the given shape. */
export function valueFrom(shape: Shape, term: Term, isNatural = false): Symbolic {
  switch (shape.kind) {
    case "truth":
      return { kind: "truth", term };
    case "number":
      return { kind: "number", sum: summand(term, isNatural) };
    case "atom":
      return { ...shape, term };
    default:
      throw new Error(`${shape.kind} is no term`);
  }
}

/** A value whose leaves are made by `leaf`: no sets, functions or sequences. */
function build(shape: Shape, name: string, leaf: (shape: Shape, name: string) => Symbolic) {
  const make = (inner: Shape, path: string): Symbolic => {
    if (sortOf(inner) !== null) return leaf(inner, path);
    if (inner.kind === "tuple") {
      const elements = inner.elements.map((element, i) => make(element, `${path}.${i + 1}`));
      return { kind: "tuple", elements };
    }
    if (inner.kind !== "record") {
      throw new OutsideSubset(`${wordFor(inner)} as an element of a set`);
    }
    const fields = [...inner.fields].map(([field, { shape: part, isOptional }]) => {
      const value = make(part, `${path}.${field}`);
      const has = isOptional ? leaf({ kind: "truth" }, `${path}.has.${field}`) : null;
      return [field, { value, present: has?.kind === "truth" ? has.term : TRUE }] as const;
    });
    return { kind: "record", fields: new Map<string, Field>(fields) };
  };
  return make(shape, name);
}

/** The terms that a value without sets, functions or sequences consists of. */
export function leavesOf(value: Symbolic, shape: Shape): readonly Term[] {
  switch (value.kind) {
    case "truth":
    case "atom":
      return [value.term];
    case "number":
      return [termOf(value.sum)];
    case "tuple": {
      const shapes = shape.kind === "tuple" ? shape.elements : [];
      return value.elements.flatMap((element, i) => leavesOf(element, shapes[i] as Shape));
    }
    case "record": {
      const fields = shape.kind === "record" ? shape.fields : new Map<string, never>();
      return [...fields].flatMap(([name, { shape: part, isOptional }]) => {
        const { value: inner, present } = value.fields.get(name) as Field;
        if (!isOptional && present !== TRUE) {
          throw new OutsideSubset(`a record that may lack the field ${name} here`);
        }
        return [...leavesOf(inner, part), ...(isOptional ? [present] : [])];
      });
    }
    default:
      throw new OutsideSubset(`${wordFor(value)} as an element of a set`);
  }
}

/** The sorts of the terms that `leavesOf` returns. */
export function leafSorts(shape: Shape): readonly string[] {
  const sort = sortOf(shape);
  if (sort !== null) return [sort];
  if (shape.kind === "tuple") return shape.elements.flatMap(leafSorts);
  if (shape.kind === "record") {
    return [...shape.fields.values()].flatMap((field) => [
      ...leafSorts(field.shape),
      ...(field.isOptional ? ["Bool"] : []),
    ]);
  }
  throw new OutsideSubset(`${wordFor(shape)} as an element of a set`);
}

/** A fixed default value of a shape, used for missing record fields. */
export function anyValue(shape: Shape, c: Vocabulary): Symbolic {
  return build(shape, "any", (inner) => {
    if (inner.kind === "truth") return { kind: "truth", term: FALSE };
    if (inner.kind === "number") return { kind: "number", sum: integer(0) };
    const sort = sortOf(inner) as string;
    const [first] = inner.kind === "atom" ? c.elements(inner.sort) : [];
    if (c.universe !== null && first !== undefined) return valueFrom(inner, first);
    return valueFrom(inner, c.apply(`any:${sort}`, [], [], sort));
  });
}

/** A value that quantified variables stand for. */
export interface Arbitrary {
  readonly value: Symbolic;
  readonly variables: readonly Variable[];
}

/** An arbitrary element. A formula about it must stand under the guard `belongs`. */
export function arbitrary(
  { element, isNatural = false }: SymbolicSet,
  name: string,
  c: Vocabulary,
  isParameter = false,
): Arbitrary {
  const variables: Variable[] = [];
  if (element === null) return { value: { kind: "truth", term: FALSE }, variables };
  const value = build(element, name, (shape, path) => {
    const made = c.fresh(path, sortOf(shape) as string, isParameter);
    variables.push(made);
    return valueFrom(shape, variable(made), isNatural);
  });
  if (value.kind !== "record") return { value, variables };
  // The guard `belongs` makes the fields canonical. Marking them so avoids an `ite` around each
  // variable, which the solver's patterns could not match.
  const fields = [...value.fields].map(([name, field]): [string, Field] => [
    name,
    { ...field, isCanonical: sortOf(shapeOf(field.value)) !== null },
  ]);
  return { value: { kind: "record", fields: new Map(fields) }, variables };
}

/** Fields that are missing have a known value, so that equal records are equal terms. */
function isCanonical(value: Symbolic, shape: Shape, c: Vocabulary): Term {
  if (value.kind !== "record" || shape.kind !== "record") return TRUE;
  const terms = [...shape.fields].flatMap(([name, { shape: part, isOptional }]) => {
    if (!isOptional) return [];
    const field = value.fields.get(name) as Field;
    const any = leavesOf(anyValue(part, c), part);
    const equalities = leavesOf(field.value, part).map((leaf, i) =>
      leaf.text === any[i]?.text ? TRUE : application("=", [leaf, any[i] as Term]),
    );
    return [or(field.present, and(...equalities))];
  });
  return and(...terms);
}

/** The membership condition of `set` for an arbitrary value of its shape. */
export function belongs(value: Symbolic, set: SymbolicSet, c: Vocabulary): Term {
  const canonical = set.element === null ? TRUE : isCanonical(value, set.element, c);
  return and(canonical, set.has(value));
}

/** The most values that a finite universe enumerates: of one shape, and in total. */
const MAX_VALUES = 4000;
const MAX_EXPANDED = 2_000_000;

/** Every value of a shape in a finite universe. @throws OutsideSubset if there are too many. */
export function allValues(shape: Shape, c: Vocabulary): readonly Symbolic[] {
  const { numbers } = c.universe ?? { numbers: 0 };
  const leaves = (inner: Shape): readonly Term[] => {
    if (inner.kind === "truth") return [TRUE, FALSE];
    if (inner.kind === "atom") return c.elements(inner.sort);
    const least = c.usesInt ? -numbers : 0;
    return Array.from({ length: numbers - least + 1 }, (_, i) => termOf(integer(least + i)));
  };
  const choices: (readonly Term[])[] = [];
  build(shape, "", (inner) => {
    choices.push(leaves(inner));
    return valueFrom(inner, TRUE);
  });
  const count = choices.reduce((product, { length }) => product * length, 1);
  c.expanded += count;
  if (count > MAX_VALUES || c.expanded > MAX_EXPANDED) {
    throw new OutsideSubset("a bounded world of this size");
  }
  const combinations = choices.reduce<readonly (readonly Term[])[]>(
    (known, terms) => known.flatMap((before) => terms.map((term) => [...before, term])),
    [[]],
  );
  return combinations.map((terms) => {
    let next = 0;
    return build(shape, "", (inner) => {
      const term = terms[next++] as Term;
      // Numbers stay numbers, so that comparisons are decided at once.
      if (inner.kind === "number") return { kind: "number", sum: integer(numberOf(term)) };
      return valueFrom(inner, term);
    });
  });
}

function numberOf({ text }: Term): number {
  return Number(text.replace(/[() ]/g, ""));
}

export interface Range {
  readonly set: SymbolicSet;
  readonly name: string;
}

/** Whether `body` is true of all, or of some, combinations of elements. */
export function quantify(
  quantifier: "forall" | "exists",
  ranges: readonly Range[],
  body: (values: readonly Symbolic[]) => Term,
  c: Vocabulary,
): Term {
  const isForall = quantifier === "forall";
  const known = ranges.findIndex(({ set }) => c.universe !== null || elementsOf(set) !== null);
  if (known >= 0) {
    const { set } = ranges[known] as Range;
    const others = ranges.filter((_, i) => i !== known);
    const values = elementsOf(set) ?? allValues(set.element as Shape, c);
    const terms = values.map((value) => {
      const guard = set.listed === undefined ? belongs(value, set, c) : TRUE;
      if (guard === FALSE) return isForall ? TRUE : FALSE;
      const inner = (rest: readonly Symbolic[]) =>
        body([...rest.slice(0, known), value, ...rest.slice(known)]);
      const found = quantify(quantifier, others, inner, c);
      return isForall ? implies(guard, found) : and(guard, found);
    });
    return isForall ? and(...terms) : or(...terms);
  }
  if (ranges.length === 0) return body([]);
  const made = ranges.map(({ set, name }) => arbitrary(set, name, c));
  const guard = and(...made.map(({ value }, i) => belongs(value, (ranges[i] as Range).set, c)));
  const variables = made.flatMap((each) => each.variables);
  const truth = body(made.map(({ value }) => value));
  return isForall ? all(variables, implies(guard, truth)) : some(variables, and(guard, truth));
}

/** The elements of a set that is written as a list, such as `{a, b}` or `{}`. Otherwise null. */
function elementsOf({ listed, element }: SymbolicSet): readonly Symbolic[] | null {
  return listed ?? (element === null ? [] : null);
}
