/** Equality, choice and conversion of symbolic values. */

import { anyValue, arbitrary, quantify, valueFrom } from "./arbitrary.ts";
import { OutsideSubset } from "./outside-subset.ts";
import {
  type Field,
  type FieldShape,
  type Shape,
  type Symbolic,
  type SymbolicAtom,
  type SymbolicFunction,
  type SymbolicRecord,
  type SymbolicSequence,
  type SymbolicSet,
  shapeOf,
  wordFor,
} from "./symbolic.ts";
import {
  and,
  compare,
  either,
  equivalent,
  FALSE,
  implies,
  integer,
  isNatural,
  or,
  type Sum,
  same,
  summand,
  type Term,
  TRUE,
  termOf,
} from "./term.ts";
import { symbolOf, type Vocabulary } from "./vocabulary.ts";

/** The set that an atom stands for, such as the servers of a quorum. */
export function membersOf(atom: SymbolicAtom, element: Shape, c: Vocabulary): SymbolicSet {
  if (element.kind !== "atom" && element.kind !== "number") {
    throw new OutsideSubset(`${wordFor(element)} inside a constant set of sets`);
  }
  const sorts = [element.kind === "atom" ? symbolOf(element.sort) : "Int", symbolOf(atom.sort)];
  const has = (value: Symbolic): Term => {
    const fitted = coerce(element, value, c);
    const term = fitted.kind === "number" ? termOf(fitted.sum) : (fitted as SymbolicAtom).term;
    return c.apply(`in:${atom.sort}`, [term, atom.term], sorts, "Bool");
  };
  return { kind: "set", element, has };
}

/** @throws OutsideSubset if the value is not a set. */
export function asSet(value: Symbolic, c: Vocabulary): SymbolicSet {
  if (value.kind === "set") return value;
  if (value.kind === "atom" && value.constant !== undefined) return setNamed(value.constant, c);
  if (value.kind === "atom" && value.members !== null) return membersOf(value, value.members, c);
  throw new OutsideSubset(`${wordFor(value)} where a set is needed`);
}

/** A constant that the module uses as a set. */
function setNamed(constant: string, c: Vocabulary): SymbolicSet {
  c.sorts.useAsSet(constant);
  const sort = c.sorts.of(constant);
  const element: Shape = { kind: "atom", sort, members: null };
  const has = (value: Symbolic): Term => {
    const fitted = coerce(element, value, c) as SymbolicAtom;
    return c.isIn(fitted.term, constant);
  };
  return { kind: "set", element, has };
}

/** @throws OutsideSubset if the value is not a sequence. */
export function asSequence(value: Symbolic, c: Vocabulary): SymbolicSequence {
  if (value.kind === "sequence") return value;
  if (value.kind === "tuple") return listed(value.elements, c);
  const { domain, apply, range } = value.kind === "function" ? value : ({} as SymbolicFunction);
  if (domain?.interval !== undefined && termOf(domain.interval.low).text === "1") {
    const { high } = domain.interval;
    const length = numberOr(compare(">=", high, integer(0)), high, integer(0));
    const at = (index: Sum) => apply({ kind: "number", sum: index });
    return { kind: "sequence", element: range, length, at };
  }
  throw new OutsideSubset(`${wordFor(value)} where a sequence is needed`);
}

/** @throws OutsideSubset if the value is not a function. */
export function asFunction(value: Symbolic, c: Vocabulary): SymbolicFunction {
  if (value.kind === "function") return value;
  if (value.kind !== "sequence" && value.kind !== "tuple") {
    throw new OutsideSubset(`${wordFor(value)} where a function is needed`);
  }
  const { element, length, at } = asSequence(value, c);
  const apply = (argument: Symbolic): Symbolic => {
    if (argument.kind === "number") return at(argument.sum);
    throw new OutsideSubset(`${wordFor(argument)} as an index of a sequence`);
  };
  return { kind: "function", domain: interval(integer(1), length), range: element, apply };
}

function listed(elements: readonly Symbolic[], c: Vocabulary): SymbolicSequence {
  const element = elements.map(shapeOf).reduce<Shape | null>((a, b) => join(a, b, c), null);
  const at = (index: Sum): Symbolic => {
    if (elements.length === 0) throw new OutsideSubset("an element of <<>>");
    return elements.reduceRight((rest, value, i) => {
      const isHere = compare("=", index, integer(i + 1));
      return i === elements.length - 1 ? value : choose(isHere, value, rest, c);
    });
  };
  return { kind: "sequence", element, length: integer(elements.length), at };
}

function numberOr(condition: Term, yes: Sum, no: Sum): Sum {
  const [a, b] = [termOf(yes), termOf(no)];
  if (condition === TRUE || a.text === b.text) return yes;
  return condition === FALSE ? no : summand(either(condition, a, b));
}

/** The least shape that covers `a` and `b`. @throws OutsideSubset if there is none. */
export function join(a: Shape | null, b: Shape | null, c: Vocabulary): Shape | null {
  if (a === null || b === null || a === b) return a ?? b;
  if (a.kind === "atom" && b.kind === "atom") {
    c.sorts.join(a.sort, b.sort);
    const members = a.members && b.members && join(a.members, b.members, c);
    return { kind: "atom", sort: a.sort, members };
  }
  if (a.kind === "tuple" && b.kind === "tuple" && a.elements.length === b.elements.length) {
    const elements = a.elements.map((each, i) => join(each, b.elements[i] as Shape, c) as Shape);
    return { kind: "tuple", elements };
  }
  if (a.kind === "record" && b.kind === "record") return joinRecords(a.fields, b.fields, c);
  if (a.kind === "function" && b.kind === "function") {
    const isDomainFixed = a.isDomainFixed && b.isDomainFixed && a.domain === b.domain;
    const domain = a.domain === b.domain ? a.domain : combine(a.domain, b.domain, or, c);
    return { kind: "function", domain, range: join(a.range, b.range, c) as Shape, isDomainFixed };
  }
  const [left, right] = [elementOf(a, c), elementOf(b, c)];
  if (left !== undefined && right !== undefined && (a.kind === "set") === (b.kind === "set")) {
    const kind = a.kind === "set" ? "set" : "sequence";
    return { kind, element: join(left, right, c) };
  }
  if (a.kind === b.kind) return a;
  throw new OutsideSubset(`${wordFor(a)} and ${wordFor(b)} in one place`);
}

/** The element shape of a set or sequence; undefined for other shapes. */
function elementOf(shape: Shape, c: Vocabulary): Shape | null | undefined {
  if (shape.kind === "set" || shape.kind === "sequence") return shape.element;
  if (shape.kind !== "tuple") return undefined;
  return shape.elements.reduce<Shape | null>((known, each) => join(known, each, c), null);
}

type Fields = ReadonlyMap<string, FieldShape>;

function joinRecords(a: Fields, b: Fields, c: Vocabulary): Shape {
  const names = [...new Set([...a.keys(), ...b.keys()])].sort();
  const fields = names.map((name): [string, FieldShape] => {
    const [one, other] = [a.get(name), b.get(name)];
    const shape = join(one?.shape ?? null, other?.shape ?? null, c) as Shape;
    const isOptional = !one || !other || one.isOptional || other.isOptional;
    return [name, { shape, isOptional }];
  });
  return { kind: "record", fields: new Map(fields) };
}

/** Coerces a value to a shape: `{}` gets an element shape, and a record its missing fields. */
export function coerce(shape: Shape | null, value: Symbolic, c: Vocabulary): Symbolic {
  if (shape === null) return value;
  switch (shape.kind) {
    case "set": {
      const set = asSet(value, c);
      if (set.element === null) return { ...set, element: shape.element };
      return { ...set, element: join(shape.element, set.element, c) };
    }
    case "sequence": {
      const sequence = asSequence(value, c);
      const element = join(shape.element, sequence.element, c);
      if (element === null) return sequence;
      const at = (index: Sum) =>
        sequence.element === null ? anyValue(element, c) : coerce(element, sequence.at(index), c);
      return { ...sequence, element, at };
    }
    case "function":
      return coerceFunction(shape.range, asFunction(value, c), c);
    case "tuple":
      if (value.kind !== "tuple" || value.elements.length !== shape.elements.length) break;
      return {
        kind: "tuple",
        elements: value.elements.map((each, i) => coerce(shape.elements[i] as Shape, each, c)),
      };
    case "record":
      if (value.kind !== "record") break;
      return coerceRecord(shape.fields, value, c);
    case "atom":
      if (value.kind !== "atom") break;
      join(shape, value, c);
      return value;
    default:
      if (value.kind === shape.kind) return value;
  }
  throw new OutsideSubset(`${wordFor(value)} where ${wordFor(shape)} is needed`);
}

function coerceFunction(range: Shape, f: SymbolicFunction, c: Vocabulary): Symbolic {
  const apply = (argument: Symbolic) =>
    f.range === null ? anyValue(range, c) : coerce(range, f.apply(argument), c);
  // Take the range from a coerced value, because `coerce` keeps an inner function's own domain.
  const { value } = arbitrary(f.domain, "x", c);
  return { ...f, range: f.domain.element === null ? range : shapeOf(apply(value)), apply };
}

function coerceRecord(fields: Fields, value: SymbolicRecord, c: Vocabulary): Symbolic {
  const fitted = [...fields].map(([name, { shape, isOptional }]): [string, Field] => {
    const field = value.fields.get(name);
    if (field === undefined) {
      if (!isOptional) throw new OutsideSubset(`a record without the field ${name}`);
      return [name, { value: anyValue(shape, c), present: FALSE }];
    }
    const inner = coerce(shape, field.value, c);
    if (field.present === TRUE || field.isCanonical) return [name, { ...field, value: inner }];
    const known = choose(field.present, inner, anyValue(shape, c), c);
    return [name, { value: known, present: field.present }];
  });
  const other = [...value.fields.keys()].find((name) => !fields.has(name));
  if (other !== undefined) throw new OutsideSubset(`a record with the other field ${other}`);
  return { kind: "record", fields: new Map(fitted) };
}

/**
 * Calls `then` with the coerced value. Where the shape needs an atom that stands for a set, and the
 * value is a set, the result says that some atom equals that set and satisfies `then`.
 */
export function withCoerced(
  shape: Shape,
  value: Symbolic,
  c: Vocabulary,
  then: (fitted: Symbolic) => Term,
): Term {
  if (shape.kind === "atom" && shape.members !== null && value.kind === "set") {
    const set: SymbolicSet = { kind: "set", element: shape, has: () => TRUE };
    const isIt = ([atom]: readonly Symbolic[]) =>
      and(equal(atom as Symbolic, value, c), then(atom as Symbolic));
    return quantify("exists", [{ set, name: "set" }], isIt, c);
  }
  if (shape.kind !== "tuple" || value.kind !== "tuple") return then(coerce(shape, value, c));
  const next = (i: number, elements: readonly Symbolic[]): Term => {
    const part = shape.elements[i];
    if (part === undefined) return then({ kind: "tuple", elements });
    return withCoerced(part, value.elements[i] as Symbolic, c, (fitted) =>
      next(i + 1, [...elements, fitted]),
    );
  };
  if (value.elements.length !== shape.elements.length) return then(coerce(shape, value, c));
  return next(0, []);
}

/** Matches strings and the elements of a finite universe. Different such symbols are unequal. */
const KNOWN = /^(?:\$\w+@\d+|\|\$"[^|]*"\|)$/;

/** `a = b`. @throws OutsideSubset where the kinds of the values never fit. */
export function equal(a: Symbolic, b: Symbolic, c: Vocabulary): Term {
  if (a.kind === "truth" && b.kind === "truth") return equivalent(a.term, b.term);
  if (a.kind === "number" && b.kind === "number") return compare("=", a.sum, b.sum);
  if (a.kind === "atom" && b.kind === "atom") {
    join(a, b, c);
    const areKnown = KNOWN.test(a.term.text) && KNOWN.test(b.term.text);
    return areKnown && a.term.text !== b.term.text ? FALSE : same(a.term, b.term);
  }
  if (a.kind === "record" && b.kind === "record") return equalRecords(a, b, c);
  if (a.kind === "tuple" && b.kind === "tuple") {
    if (a.elements.length !== b.elements.length) return FALSE;
    return and(...a.elements.map((each, i) => equal(each, b.elements[i] as Symbolic, c)));
  }
  if (a.kind === "function" || b.kind === "function") {
    return equalFunctions(asFunction(a, c), asFunction(b, c), c);
  }
  if (a.kind === "sequence" || b.kind === "sequence") {
    return equalSequences(asSequence(a, c), asSequence(b, c), c);
  }
  if (a.kind === "set" || b.kind === "set") return equalSets(asSet(a, c), asSet(b, c), c);
  throw new OutsideSubset(`a comparison of ${wordFor(a)} with ${wordFor(b)}`);
}

function equalRecords(a: SymbolicRecord, b: SymbolicRecord, c: Vocabulary): Term {
  const names = [...new Set([...a.fields.keys(), ...b.fields.keys()])];
  const terms = names.map((name) => {
    const [one, other] = [a.fields.get(name), b.fields.get(name)];
    if (one === undefined || other === undefined) {
      return equivalent(one?.present ?? FALSE, other?.present ?? FALSE);
    }
    const areEqual = equal(one.value, other.value, c);
    return and(equivalent(one.present, other.present), implies(one.present, areEqual));
  });
  return and(...terms);
}

function equalFunctions(a: SymbolicFunction, b: SymbolicFunction, c: Vocabulary): Term {
  const agree = ([x]: readonly Symbolic[]) =>
    equal(a.apply(x as Symbolic), b.apply(x as Symbolic), c);
  const ranges = [{ set: a.domain, name: "x" }];
  return and(equalSets(a.domain, b.domain, c), quantify("forall", ranges, agree, c));
}

function equalSets(a: SymbolicSet, b: SymbolicSet, c: Vocabulary): Term {
  const element = join(a.element, b.element, c);
  const set: SymbolicSet = { kind: "set", element, has: () => TRUE };
  const agree = ([x]: readonly Symbolic[]) =>
    equivalent(a.has(x as Symbolic), b.has(x as Symbolic));
  return quantify("forall", [{ set, name: "x" }], agree, c);
}

function equalSequences(a: SymbolicSequence, b: SymbolicSequence, c: Vocabulary): Term {
  const length = compare("=", a.length, b.length);
  if (a.element === null || b.element === null) return length;
  const agree = ([i]: readonly Symbolic[]): Term => {
    const { sum } = i as Extract<Symbolic, { kind: "number" }>;
    return equal(a.at(sum), b.at(sum), c);
  };
  const set = interval(integer(1), a.length);
  return and(length, quantify("forall", [{ set, name: "i" }], agree, c));
}

export function interval(low: Sum, high: Sum): SymbolicSet {
  const has = (value: Symbolic): Term => {
    if (value.kind !== "number") throw new OutsideSubset(`${wordFor(value)} in a set of numbers`);
    return and(compare("<=", low, value.sum), compare("<=", value.sum, high));
  };
  return {
    kind: "set",
    element: { kind: "number" },
    has,
    isNatural: isNatural(low),
    interval: { low, high },
  };
}

/** `IF condition THEN yes ELSE no`. */
export function choose(condition: Term, yes: Symbolic, no: Symbolic, c: Vocabulary): Symbolic {
  if (condition === TRUE) return yes;
  if (condition === FALSE) return no;
  if (yes.kind === "truth" && no.kind === "truth") {
    return { kind: "truth", term: either(condition, yes.term, no.term) };
  }
  if (yes.kind === "number" && no.kind === "number") {
    return { kind: "number", sum: numberOr(condition, yes.sum, no.sum) };
  }
  if (yes.kind === "atom" && no.kind === "atom") {
    return valueFrom(
      join(shapeOf(yes), shapeOf(no), c) as Shape,
      either(condition, yes.term, no.term),
    );
  }
  const shape = join(shapeOf(yes), shapeOf(no), c);
  const [a, b] = [coerce(shape, yes, c), coerce(shape, no, c)];
  return chooseParts(condition, a, b, c);
}

/** Like `choose`, for two compound values that have been coerced to the same shape. */
function chooseParts(condition: Term, a: Symbolic, b: Symbolic, c: Vocabulary): Symbolic {
  const pick = (yes: Symbolic, no: Symbolic) => choose(condition, yes, no, c);
  if (a.kind === "tuple" && b.kind === "tuple") {
    const elements = a.elements.map((each, i) => pick(each, b.elements[i] as Symbolic));
    return { kind: "tuple", elements };
  }
  if (a.kind === "record" && b.kind === "record") {
    const fields = [...a.fields].map(([name, field]): [string, Field] => {
      const other = b.fields.get(name) as Field;
      const present = either(condition, field.present, other.present);
      return [name, { value: pick(field.value, other.value), present }];
    });
    return { kind: "record", fields: new Map(fields) };
  }
  if (a.kind === "set" && b.kind === "set") {
    const has = (value: Symbolic) => either(condition, a.has(value), b.has(value));
    return { kind: "set", element: a.element, has };
  }
  if (a.kind === "sequence" && b.kind === "sequence") {
    const length = numberOr(condition, a.length, b.length);
    return { ...a, length, at: (index) => pick(a.at(index), b.at(index)) };
  }
  if (a.kind === "function" && b.kind === "function") {
    const domain = pick(a.domain, b.domain) as SymbolicSet;
    const range = join(a.range, b.range, c);
    return { ...a, domain, range, apply: (argument) => pick(a.apply(argument), b.apply(argument)) };
  }
  throw new OutsideSubset(`IF between ${wordFor(a)} and ${wordFor(b)}`);
}

/** `a \cup b` and the like. `has` computes membership from that in `a` and that in `b`. */
export function combine(
  a: SymbolicSet,
  b: SymbolicSet,
  has: (inA: Term, inB: Term) => Term,
  c: Vocabulary,
): SymbolicSet {
  const element = join(a.element, b.element, c);
  const areNatural = a.isNatural === true && b.isNatural === true;
  return {
    kind: "set",
    element,
    has: (value) => has(a.has(value), b.has(value)),
    isNatural: areNatural,
    ...(a.listed !== undefined && b.listed !== undefined && has === or
      ? { listed: [...a.listed, ...b.listed] }
      : {}),
  };
}

const EMPTY_SET: SymbolicSet = { kind: "set", element: null, has: () => FALSE, listed: [] };

export function product(sets: readonly SymbolicSet[], c: Vocabulary): SymbolicSet {
  if (sets.some(({ element }) => element === null)) return EMPTY_SET;
  const elements = sets.map(({ element }) => element as Shape);
  const has = (value: Symbolic): Term => {
    if (value.kind !== "tuple") {
      const { length, at } = asSequence(value, c);
      const isAsLong = compare("=", length, integer(sets.length));
      if (isAsLong === FALSE) return FALSE;
      return and(isAsLong, ...sets.map((set, i) => set.has(at(integer(i + 1)))));
    }
    if (value.elements.length !== sets.length) return FALSE;
    return and(...value.elements.map((each, i) => (sets[i] as SymbolicSet).has(each)));
  };
  return { kind: "set", element: { kind: "tuple", elements }, has };
}

/** `f[argument]`. Outside the domain the value means nothing: see `definedness.ts`. */
export function applied(f: Symbolic, argument: Symbolic, c: Vocabulary): Symbolic {
  if (f.kind === "tuple" && argument.kind === "number") {
    const known = f.elements[argument.sum.constant - 1];
    if (argument.sum.parts.size === 0 && known !== undefined) return known;
  }
  return asFunction(f, c).apply(argument);
}

/** The part of `value` at the place where `pattern` contains `wanted`. Null if there is none. */
export function partAt(wanted: Symbolic, pattern: Symbolic, value: Symbolic): Symbolic | null {
  if (pattern.kind === "tuple" && value.kind === "tuple") {
    const found = pattern.elements.map((each, i) => {
      const part = value.elements[i];
      return part === undefined ? null : partAt(wanted, each, part);
    });
    return found.find((each) => each !== null) ?? null;
  }
  if (pattern.kind === "record" && value.kind === "record") {
    const found = [...pattern.fields].map(([name, field]) => {
      const part = value.fields.get(name);
      return part === undefined || field.present !== TRUE
        ? null
        : partAt(wanted, field.value, part.value);
    });
    return found.find((each) => each !== null) ?? null;
  }
  const [one, other] = [textOf(wanted), textOf(pattern)];
  return one !== null && one === other && wanted.kind === value.kind ? value : null;
}

function textOf(value: Symbolic): string | null {
  if (value.kind === "number") return termOf(value.sum).text;
  return value.kind === "atom" || value.kind === "truth" ? value.term.text : null;
}
