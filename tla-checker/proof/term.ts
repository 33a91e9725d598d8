/**
 * Terms of SMT-LIB, simplified as they are made. Numbers are kept as linear sums, so that
 * `(p + 1) + (i - p) - 1` is `i`: the solver then finds equal terms equal.
 * Source: Barrett, Fontaine, Tinelli, The SMT-LIB Standard, version 2.7.
 */

import { OutsideSubset } from "./outside-subset.ts";

/** A term; equal terms have equal texts. */
export interface Term {
  readonly text: string;
  /** The bound names and parameters that are free in it. */
  readonly free: ReadonlySet<string>;
  /** Set where the term is a universal quantifier. */
  readonly forall?: { readonly variables: readonly Variable[]; readonly body: Term };
  /** Set where the term is a conjunction. */
  readonly conjuncts?: readonly Term[];
  /** Set where the term is a negation: what it negates. */
  readonly negated?: Term;
}

/** A name that a quantifier binds, or a parameter of an action, with its sort. */
export interface Variable {
  readonly name: string;
  readonly sort: string;
}

const CLOSED: ReadonlySet<string> = new Set();

export const TRUE: Term = { text: "true", free: CLOSED };
export const FALSE: Term = { text: "false", free: CLOSED };

function freeIn(terms: readonly Term[]): ReadonlySet<string> {
  const open = terms.filter(({ free }) => free.size > 0);
  const [first] = open;
  if (first === undefined) return CLOSED;
  if (open.every(({ free }) => free === first.free)) return first.free;
  return new Set(open.flatMap(({ free }) => [...free]));
}

/** A function applied to its arguments; without arguments, a constant. */
export function application(name: string, terms: readonly Term[]): Term {
  if (terms.length === 0) return { text: name, free: CLOSED };
  const text = `(${name} ${terms.map((term) => term.text).join(" ")})`;
  return { text, free: freeIn(terms) };
}

export function variable({ name }: Variable): Term {
  return { text: name, free: new Set([name]) };
}

/** Removes duplicates and the identity element `neutral`; null if a term is `decisive`. */
function distinct(terms: readonly Term[], neutral: Term, decisive: Term): readonly Term[] | null {
  const byText = new Map(terms.map((term) => [term.text, term]));
  byText.delete(neutral.text);
  return byText.has(decisive.text) ? null : [...byText.values()];
}

export function and(...terms: readonly Term[]): Term {
  const all = distinct(terms, TRUE, FALSE);
  if (all === null) return FALSE;
  if (all.length < 2) return all[0] ?? TRUE;
  return { ...application("and", all), conjuncts: all };
}

export function or(...terms: readonly Term[]): Term {
  const all = distinct(terms, FALSE, TRUE);
  if (all === null) return TRUE;
  return all.length < 2 ? (all[0] ?? FALSE) : application("or", all);
}

export function not(term: Term): Term {
  if (term === TRUE) return FALSE;
  if (term === FALSE) return TRUE;
  return term.negated ?? { ...application("not", [term]), negated: term };
}

/**
 * Pulls quantifiers of the conclusion to the front (prenex form). Then the solver matches all
 * variables at once; without this, some conditions take minutes.
 */
export function implies(condition: Term, conclusion: Term): Term {
  if (condition === TRUE || conclusion === TRUE) return conclusion;
  if (condition === FALSE) return TRUE;
  if (conclusion === FALSE) return not(condition);
  const { forall } = conclusion;
  // The quantifier must not capture a variable of the condition.
  if (forall?.variables.every(({ name }) => !condition.free.has(name))) {
    return all(forall.variables, implies(condition, forall.body));
  }
  return application("=>", [condition, conclusion]);
}

export function equivalent(a: Term, b: Term): Term {
  if (a.text === b.text) return TRUE;
  if (a === TRUE) return b;
  if (b === TRUE) return a;
  if (a === FALSE) return not(b);
  if (b === FALSE) return not(a);
  return application("=", [a, b]);
}

/** Equality of two terms of one sort that is neither Bool nor Int. */
export function same(a: Term, b: Term): Term {
  return a.text === b.text ? TRUE : application("=", [a, b]);
}

export function either(condition: Term, yes: Term, no: Term): Term {
  if (condition === TRUE || yes.text === no.text) return yes;
  return condition === FALSE ? no : application("ite", [condition, yes, no]);
}

export function all(variables: readonly Variable[], body: Term): Term {
  const used = variables.filter(({ name }) => body.free.has(name));
  if (used.length === 0) return body;
  // Merge nested quantifiers, so that the solver sees all variables together.
  const { variables: inner, body: matrix } = body.forall ?? { variables: [], body };
  const merged = [...used, ...inner];
  return { ...quantified("forall", merged, matrix), forall: { variables: merged, body: matrix } };
}

export function some(variables: readonly Variable[], body: Term): Term {
  const used = variables.filter(({ name }) => body.free.has(name));
  return used.length === 0 ? body : quantified("exists", used, body);
}

function quantified(quantifier: string, variables: readonly Variable[], body: Term): Term {
  const bound = variables.map(({ name, sort }) => `(${name} ${sort})`).join(" ");
  const names = new Set(variables.map(({ name }) => name));
  const free = new Set([...body.free].filter((name) => !names.has(name)));
  return { text: `(${quantifier} (${bound}) ${body.text})`, free };
}

/** A linear combination of terms, plus `constant`. */
export interface Sum {
  readonly constant: number;
  readonly parts: ReadonlyMap<string, Part>;
}

interface Part {
  readonly term: Term;
  readonly times: number;
  /** The term is known not to be negative. */
  readonly isNatural: boolean;
}

/** Up to 2^52, a sum of two numbers is not rounded. */
function exact(n: number): number {
  if (Number.isInteger(n) && Math.abs(n) <= 2 ** 52) return n;
  throw new OutsideSubset("a number beyond 2^52");
}

export function integer(constant: number): Sum {
  return { constant: exact(constant), parts: new Map() };
}

export function summand(term: Term, isNatural = false): Sum {
  return { constant: 0, parts: new Map([[term.text, { term, times: 1, isNatural }]]) };
}

/** `a + factor * b`. */
export function plus(a: Sum, b: Sum, factor = 1): Sum {
  const parts = new Map(a.parts);
  for (const [text, part] of b.parts) {
    const times = exact((parts.get(text)?.times ?? 0) + exact(factor * part.times));
    if (times === 0) parts.delete(text);
    else parts.set(text, { ...part, times });
  }
  return { constant: exact(a.constant + exact(factor * b.constant)), parts };
}

export function minus(a: Sum, b: Sum): Sum {
  return plus(a, b, -1);
}

/** Whether the sum cannot be negative, as far as its form tells. */
export function isNatural({ constant, parts }: Sum): boolean {
  return constant >= 0 && [...parts.values()].every((part) => part.isNatural && part.times > 0);
}

function numeral(n: number): Term {
  return application(n < 0 ? `(- ${-n})` : String(n), []);
}

export function termOf({ constant, parts }: Sum): Term {
  const terms = [...parts.values()].map(({ term, times }) =>
    times === 1 ? term : application("*", [numeral(times), term]),
  );
  if (constant !== 0 || terms.length === 0) terms.push(numeral(constant));
  return terms.length === 1 ? (terms[0] as Term) : application("+", terms);
}

export type Comparison = "<" | "<=" | ">" | ">=" | "=";

const DECIDED: Readonly<Record<Comparison, (difference: number) => boolean>> = {
  "<": (difference) => difference < 0,
  "<=": (difference) => difference <= 0,
  ">": (difference) => difference > 0,
  ">=": (difference) => difference >= 0,
  "=": (difference) => difference === 0,
};

export function compare(by: Comparison, a: Sum, b: Sum): Term {
  const { constant, parts } = minus(a, b);
  if (parts.size === 0) return DECIDED[by](constant) ? TRUE : FALSE;
  return application(by, [termOf(a), termOf(b)]);
}
