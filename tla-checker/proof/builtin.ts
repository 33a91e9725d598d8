/** The operators of the standard modules on symbolic values. */

import { quantify } from "./arbitrary.ts";
import {
  asFunction,
  asSequence,
  asSet,
  choose,
  coerce,
  combine,
  equal,
  interval,
  join,
} from "./operations.ts";
import { OutsideSubset } from "./outside-subset.ts";
import { type Shape, type Symbolic, type SymbolicSet, wordFor } from "./symbolic.ts";
import {
  and,
  application,
  compare,
  equivalent,
  FALSE,
  implies,
  integer,
  isNatural,
  minus,
  not,
  or,
  plus,
  type Sum,
  summand,
  type Term,
  TRUE,
  termOf,
} from "./term.ts";
import type { Vocabulary } from "./vocabulary.ts";

type Operator = (given: readonly Symbolic[], c: Vocabulary) => Symbolic;

export function truth(term: Term): Symbolic {
  return { kind: "truth", term };
}

export function number(sum: Sum): Symbolic {
  return { kind: "number", sum };
}

export function truthOf(value: Symbolic): Term {
  if (value.kind === "truth") return value.term;
  throw new OutsideSubset(`${wordFor(value)} where TRUE or FALSE is needed`);
}

export function numberOf(value: Symbolic): Sum {
  if (value.kind === "number") return value.sum;
  const { constant } = value.kind === "atom" ? value : { constant: undefined };
  if (constant === undefined) {
    throw new OutsideSubset(`${wordFor(value)} where a number is needed`);
  }
  throw new OutsideSubset(`${constant} as a number: add ASSUME ${constant} \\in Nat`);
}

/**
 * The membership test of a set such as `Int`, which has all values of one kind. `demand` refuses a
 * value of another kind. FALSE would be unsound, because an untyped constant may be anything.
 */
function everyValueOf(demand: (value: Symbolic) => unknown): SymbolicSet["has"] {
  return (value) => {
    demand(value);
    return TRUE;
  };
}

const NAT: SymbolicSet = {
  kind: "set",
  element: { kind: "number" },
  isNatural: true,
  has: (value) => compare("<=", integer(0), numberOf(value)),
};

const BOOLEAN: SymbolicSet = {
  kind: "set",
  element: { kind: "truth" },
  has: everyValueOf(truthOf),
  listed: [truth(FALSE), truth(TRUE)],
};

function isSubset(a: SymbolicSet, b: SymbolicSet, c: Vocabulary): Term {
  if (a.element === null) return TRUE;
  return quantify("forall", [{ set: a, name: "x" }], ([x]) => b.has(x as Symbolic), c);
}

function subsets(base: SymbolicSet, c: Vocabulary): SymbolicSet {
  const has = (value: Symbolic) => isSubset(asSet(value, c), base, c);
  return { kind: "set", element: { kind: "set", element: base.element }, has };
}

/** `UNION S`, where the elements of S stand for sets. */
function union(sets: SymbolicSet, c: Vocabulary): SymbolicSet {
  if (sets.listed !== undefined) {
    const empty: SymbolicSet = { kind: "set", element: null, has: () => FALSE, listed: [] };
    return sets.listed.reduce<SymbolicSet>((a, b) => combine(a, asSet(b, c), or, c), empty);
  }
  const { element } = sets;
  const inner = element?.kind === "set" ? element.element : null;
  const members = element?.kind === "atom" ? element.members : inner;
  if (members === null && element !== null && element.kind !== "set") {
    throw new OutsideSubset("UNION of this set: ASSUME that it is a subset of some SUBSET S");
  }
  const has = (value: Symbolic) =>
    quantify(
      "exists",
      [{ set: sets, name: "set" }],
      ([set]) => asSet(set as Symbolic, c).has(value),
      c,
    );
  return { kind: "set", element: members, has };
}

function domain(value: Symbolic, c: Vocabulary): SymbolicSet {
  if (value.kind !== "record") return asFunction(value, c).domain;
  throw new OutsideSubset("DOMAIN of a record");
}

export function sequencesOver(base: SymbolicSet, c: Vocabulary): SymbolicSet {
  const has = (value: Symbolic): Term => {
    const element: Shape = { kind: "sequence", element: base.element };
    const sequence = asSequence(coerce(element, value, c), c);
    const set = interval(integer(1), sequence.length);
    const isIn = ([i]: readonly Symbolic[]) => base.has(sequence.at(numberOf(i as Symbolic)));
    const isLong = compare("<=", integer(0), sequence.length);
    return and(isLong, quantify("forall", [{ set, name: "i" }], isIn, c));
  };
  return { kind: "set", element: { kind: "sequence", element: base.element }, has };
}

const append: Operator = ([sequence, value], c) => {
  const before = asSequence(sequence as Symbolic, c);
  const length = plus(before.length, integer(1));
  const added: Symbolic = { kind: "tuple", elements: [value as Symbolic] };
  const element = join(before.element, asSequence(added, c).element, c) as Shape;
  const last = coerce(element, value as Symbolic, c);
  const at = (index: Sum): Symbolic => {
    if (before.element === null) return last;
    return choose(compare("=", index, length), last, coerce(element, before.at(index), c), c);
  };
  return { kind: "sequence", element, length, at, before };
};

const concatenate: Operator = ([left, right], c) => {
  const [a, b] = [asSequence(left as Symbolic, c), asSequence(right as Symbolic, c)];
  const element = join(a.element, b.element, c);
  const at = (index: Sum): Symbolic => {
    if (a.element === null) return b.at(minus(index, a.length));
    if (b.element === null) return a.at(index);
    const isLeft = compare("<=", index, a.length);
    return choose(isLeft, a.at(index), b.at(minus(index, a.length)), c);
  };
  return { kind: "sequence", element, length: plus(a.length, b.length), at };
};

const subSequence: Operator = ([given, first, last], c) => {
  const sequence = asSequence(given as Symbolic, c);
  const from = numberOf(first as Symbolic);
  const size = plus(minus(numberOf(last as Symbolic), from), integer(1));
  const least = choose(compare(">=", size, integer(0)), number(size), number(integer(0)), c);
  const length = isNatural(size) ? size : numberOf(least);
  const at = (index: Sum) => sequence.at(minus(plus(from, index), integer(1)));
  return { ...sequence, length, at };
};

/** Multiplication by a constant stays linear. */
function times(a: Sum, b: Sum): Sum {
  if (a.parts.size === 0) return plus(integer(0), b, a.constant);
  if (b.parts.size === 0) return plus(integer(0), a, b.constant);
  return summand(application("*", [termOf(a), termOf(b)]));
}

/** TLA+ defines division only for a positive divisor, and there it agrees with SMT-LIB. */
function division(name: "div" | "mod"): Operator {
  return arithmetic((a, b) => {
    if (a.parts.size > 0 || b.parts.size > 0 || b.constant <= 0) {
      return summand(application(name, [termOf(a), termOf(b)]));
    }
    const quotient = Math.floor(a.constant / b.constant);
    return integer(name === "div" ? quotient : a.constant - quotient * b.constant);
  });
}

function arithmetic(apply: (a: Sum, b: Sum) => Sum): Operator {
  return ([a, b]) => number(apply(numberOf(a as Symbolic), numberOf(b as Symbolic)));
}

function comparison(by: "<" | "<=" | ">" | ">="): Operator {
  return ([a, b]) => truth(compare(by, numberOf(a as Symbolic), numberOf(b as Symbolic)));
}

function logic(apply: (a: Term, b: Term) => Term): Operator {
  return ([a, b]) => truth(apply(truthOf(a as Symbolic), truthOf(b as Symbolic)));
}

function sets(has: (inA: Term, inB: Term) => Term): Operator {
  return ([a, b], c) => combine(asSet(a as Symbolic, c), asSet(b as Symbolic, c), has, c);
}

function isIn([value, set]: readonly Symbolic[], c: Vocabulary): Term {
  return asSet(set as Symbolic, c).has(value as Symbolic);
}

/** The operators by their symbols. An operator that is missing here is not supported. */
export const builtinOperators: Readonly<Record<string, Operator>> = {
  TRUE: () => truth(TRUE),
  FALSE: () => truth(FALSE),
  BOOLEAN: () => BOOLEAN,
  "~": ([a]) => truth(not(truthOf(a as Symbolic))),
  "=>": logic(implies),
  "<=>": logic(equivalent),
  "=": ([a, b], c) => truth(equal(a as Symbolic, b as Symbolic, c)),
  "#": ([a, b], c) => truth(not(equal(a as Symbolic, b as Symbolic, c))),
  "\\in": (given, c) => truth(isIn(given, c)),
  "\\notin": (given, c) => truth(not(isIn(given, c))),
  "\\cup": sets(or),
  "\\cap": sets(and),
  "\\": sets((inA, inB) => and(inA, not(inB))),
  "\\subseteq": ([a, b], c) => truth(isSubset(asSet(a as Symbolic, c), asSet(b as Symbolic, c), c)),
  SUBSET: ([base], c) => subsets(asSet(base as Symbolic, c), c),
  UNION: ([all], c) => union(asSet(all as Symbolic, c), c),
  DOMAIN: ([f], c) => domain(f as Symbolic, c),
  Nat: () => NAT,
  Int: (_, c) => {
    c.usesInt = true;
    return { kind: "set", element: { kind: "number" }, has: everyValueOf(numberOf) };
  },
  "+": arithmetic(plus),
  "-": arithmetic(minus),
  "*": arithmetic(times),
  "\\div": division("div"),
  "%": division("mod"),
  "-.": ([a]) => number(minus(integer(0), numberOf(a as Symbolic))),
  "<": comparison("<"),
  "<=": comparison("<="),
  ">": comparison(">"),
  ">=": comparison(">="),
  "..": ([low, high]) => interval(numberOf(low as Symbolic), numberOf(high as Symbolic)),
  Len: ([sequence], c) => number(asSequence(sequence as Symbolic, c).length),
  Seq: ([base], c) => sequencesOver(asSet(base as Symbolic, c), c),
  Append: append,
  "\\o": concatenate,
  SubSeq: subSequence,
  Head: ([sequence], c) => asSequence(sequence as Symbolic, c).at(integer(1)),
  Tail: ([sequence], c) => {
    const { length } = asSequence(sequence as Symbolic, c);
    return subSequence([sequence as Symbolic, number(integer(2)), number(length)], c);
  },
};
