/**
 * SMT terms. Structurally equal terms are one object, and each is simplified as it is built.
 * Strings are uninterpreted: the solver can compare them, but cannot read their characters. A list
 * of strings ("names") is one value of the sort `Names`, so that two lists can be equal without a
 * quantifier.
 */

export type Sort = "Int" | "Bool" | "Str" | "Names" | "Effect";

/**
 * What `args` and `data` hold for each operator:
 *
 * | Operator | `args` | `data` |
 * | --- | --- | --- |
 * | `const` | | the value |
 * | `var`, `app` | the arguments of an uninterpreted function | the name |
 * | `sum` | the summands | the constant, then the factor of each summand |
 * | `div` | the dividend | the divisor, above 0. The result is rounded down |
 * | `forall` | the variable, the body, and the range from inclusive to exclusive | a `RangeHint` |
 * | `forall-names` | the variable, the body, and lists outside of which the body holds | |
 * | `triggered` | the variable, the body, and its patterns | |
 */
export type Operator =
  | ("const" | "var" | "app" | "sum" | "div" | "<=0" | "not" | "and" | "ite" | "=")
  | ("forall" | "forall-names" | "triggered");

type Data = number | boolean | string | readonly number[];

/** `last`: the solver should also try the last position of the range. */
export type RangeHint = "" | "last";

const BINDING: readonly Operator[] = ["forall", "forall-names", "triggered"];

let table = new Map<string, Term>();

export class Term {
  /** Terms are numbered in the order of their creation. `forgetTerms` restarts the numbering. */
  readonly id = table.size;
  readonly op: Operator;
  readonly sort: Sort;
  readonly args: readonly Term[];
  readonly data: Data;
  /** The variables that no quantifier inside binds. */
  readonly free: readonly Term[];
  readonly isQuantified: boolean;

  constructor(op: Operator, sort: Sort, args: readonly Term[], data: Data) {
    this.op = op;
    this.sort = sort;
    this.args = args;
    this.data = data;
    const free = new Set(op === "var" ? [this] : args.flatMap((it) => it.free));
    if (BINDING.includes(op)) free.delete(this.arg(0));
    this.free = [...free];
    this.isQuantified = BINDING.includes(op) || args.some((it) => it.isQuantified);
  }

  arg(position: number): Term {
    return this.args[position] as Term;
  }
}

/** Thrown when the search for concrete inputs exceeds its limit on terms. */
export class TooLarge extends Error {}

let termsLeft = Number.POSITIVE_INFINITY;

/** @throws TooLarge once `work` has asked for `most` terms, whether they are new or not. */
export function withTermLimit<T>(most: number, work: () => T): T {
  termsLeft = most;
  try {
    return work();
  } finally {
    termsLeft = Number.POSITIVE_INFINITY;
  }
}

/** The term as it is given, without simplification. */
export function term(op: Operator, sort: Sort, args: readonly Term[], data: Data = ""): Term {
  if (--termsLeft < 0) throw new TooLarge();
  const key = `${op}|${sort}|${args.map((it) => it.id)}|${data}`;
  const result = table.get(key) ?? new Term(op, sort, args, data);
  table.set(key, result);
  return result;
}

/** Thrown for a constant that is not a safe integer, and so may have been rounded. */
export class InexactNumber extends Error {}

export function num(value: number): Term {
  if (!Number.isSafeInteger(value)) throw new InexactNumber(`the number ${value}`);
  return term("const", "Int", [], value + 0);
}

export const TRUE = term("const", "Bool", [], true);
export const FALSE = term("const", "Bool", [], false);
export const ZERO = num(0);
export const ONE = num(1);
export const NO_NAMES = app("none", "Names");
const PERMANENT = new Map(table);

/** Resets the table of terms, so that the text of a condition does not depend on earlier cases. */
export function forgetTerms(): void {
  table = new Map(PERMANENT);
}

export function bool(value: boolean): Term {
  return value ? TRUE : FALSE;
}

export function str(value: string): Term {
  return term("const", "Str", [], value);
}

export function isConst(value: unknown): value is Term & { readonly op: "const" } {
  return value instanceof Term && value.op === "const";
}

/** A new variable, for a quantifier. */
export function variable(sort: Sort = "Int"): Term {
  return term("var", sort, [], `v${table.size}`);
}

/** An uninterpreted function, or without arguments a constant. */
export function app(name: string, sort: Sort, args: readonly Term[] = []): Term {
  return term("app", sort, args, name);
}

type Scaled = readonly [term: Term, factor: number];

/** Splits an integer term into its constant and its other summands, each with its factor. */
export function summandsOf(t: Term): readonly [constant: number, summands: readonly Scaled[]] {
  if (t.op === "const") return [t.data as number, []];
  if (t.op !== "sum") return [0, [[t, 1]]];
  const [constant = 0, ...factors] = t.data as readonly number[];
  return [constant, t.args.map((it, at) => [it, factors[at] as number])];
}

function exact(value: number): number {
  return num(value).data as number;
}

function sum(scaled: readonly Scaled[]): Term {
  let constant = 0;
  const factors = new Map<Term, number>();
  for (const [t, factor] of scaled) {
    const [own, summands] = summandsOf(t);
    constant = exact(constant + exact(own * factor));
    for (const [it, n] of summands)
      factors.set(it, exact((factors.get(it) ?? 0) + exact(n * factor)));
  }
  const left = [...factors].filter(([, n]) => n !== 0).sort(([a], [b]) => a.id - b.id);
  const [first] = left;
  if (first === undefined) return num(constant);
  if (left.length === 1 && constant === 0 && first[1] === 1) return first[0];
  const summands = left.map(([it]) => it);
  return term("sum", "Int", summands, [constant, ...left.map(([, n]) => n)]);
}

export function times(a: Term, factor: number): Term {
  return sum([[a, factor]]);
}

export function add(...terms: readonly Term[]): Term {
  return sum(terms.map((it) => [it, 1]));
}

export function sub(a: Term, b: Term): Term {
  return add(a, times(b, -1));
}

export function div(a: Term, divisor: number): Term {
  if (!isConst(a)) return term("div", "Int", [a], divisor);
  const rest = (a.data as number) % divisor;
  return num(((a.data as number) - rest) / divisor - (rest < 0 ? 1 : 0));
}

/** A comparison and its negation share one term: the one whose first factor is positive. */
function atMostZero(t: Term): Term {
  const [constant, [first]] = summandsOf(t);
  if (first === undefined) return bool(constant <= 0);
  return first[1] > 0 ? term("<=0", "Bool", [t]) : not(term("<=0", "Bool", [sub(ONE, t)]));
}

export const le = (a: Term, b: Term): Term => atMostZero(sub(a, b));
export const lt = (a: Term, b: Term): Term => not(le(b, a));
/** `from <= k < to`. */
export const within = (from: Term, k: Term, to: Term): Term => and(le(from, k), lt(k, to));
export const min = (a: Term, b: Term): Term => ite(le(a, b), a, b);
export const max = (a: Term, b: Term): Term => ite(le(a, b), b, a);

export function not(a: Term): Term {
  if (isConst(a)) return bool(a === FALSE);
  return a.op === "not" ? a.arg(0) : term("not", "Bool", [a]);
}

export function and(...terms: readonly Term[]): Term {
  const all = new Set(terms.flatMap((it) => (it.op === "and" ? it.args : it === TRUE ? [] : [it])));
  for (const it of all) if (it === FALSE || (it.op === "not" && all.has(it.arg(0)))) return FALSE;
  return all.size <= 1 ? ([...all][0] ?? TRUE) : term("and", "Bool", [...all]);
}

export const or = (...terms: readonly Term[]): Term => not(and(...terms.map(not)));
export const implies = (a: Term, b: Term): Term => or(not(a), b);

export function ite(c: Term, a: Term, b: Term): Term {
  if (c === TRUE || a === b) return a;
  if (c === FALSE || (c.op === "=" && c.args.includes(a) && c.args.includes(b))) return b;
  if (c.op === "not") return ite(c.arg(0), b, a);
  if (a.op === "ite" && a.arg(0) === c) return ite(c, a.arg(1), b);
  if (b.op === "ite" && b.arg(0) === c) return ite(c, a, b.arg(2));
  if (a.sort === "Bool") {
    if (a === TRUE || a === c) return or(c, b);
    if (a === FALSE) return and(not(c), b);
    if (b === TRUE) return or(not(c), a);
    if (b === FALSE || b === c) return and(c, a);
  }
  return term("ite", a.sort, [c, a, b]);
}

/** Equality. Both terms must have the same sort. */
export function eq(one: Term, other: Term): Term {
  if (one === other) return TRUE;
  if (one.op === "const" && other.op === "const") return FALSE;
  const [a, b] = one.op === "const" ? [other, one] : [one, other];
  if (a.sort === "Bool" && b.op === "const") return b === TRUE ? a : not(a);
  if (a.sort === "Int" && isConst(sub(a, b))) return bool(sub(a, b) === ZERO);
  if (b.op === "const" && a.op === "ite" && (a.sort === "Str" || a.args.some(isConst))) {
    return ite(a.arg(0), eq(a.arg(1), b), eq(a.arg(2), b));
  }
  return term("=", "Bool", a.id < b.id ? [a, b] : [b, a]);
}

/** `body` for all `v` with `from <= v < to`. */
export function forall(v: Term, from: Term, to: Term, body: Term, hint: RangeHint = ""): Term {
  if (body === TRUE || le(to, from) === TRUE) return TRUE;
  if (sub(to, from) === ONE) return substitute(body, v, from);
  return term("forall", "Bool", [v, body, from, to], hint);
}

/** Like `forall`, but creates the bound variable itself. */
export function every(from: Term, to: Term, body: (k: Term) => Term, hint?: RangeHint): Term {
  const v = variable();
  return forall(v, from, to, body(v), hint);
}

export function forAllNames(holds: (name: Term) => Term): Term {
  const v = variable("Str");
  return term("forall-names", "Bool", [v, holds(v)]);
}

/** `t` with other arguments, simplified. */
export function rebuilt(t: Term, args: readonly Term[]): Term {
  const [a, b, c] = args as readonly [Term, Term, Term];
  switch (t.op) {
    case "sum": {
      const [constant = 0, ...factors] = t.data as readonly number[];
      return add(num(constant), ...args.map((it, at) => times(it, factors[at] as number)));
    }
    case "div":
      return div(a, t.data as number);
    case "<=0":
      return atMostZero(a);
    case "not":
      return not(a);
    case "and":
      return and(...args);
    case "ite":
      return ite(a, b, c);
    case "=":
      return eq(a, b);
    default:
      return term(t.op, t.sort, args, t.data);
  }
}

/** `t` with `by` in place of the free variable `v`. */
export function substitute(t: Term, v: Term, by: Term, done = new Map<Term, Term>()): Term {
  if (t === v) return by;
  if (!t.free.includes(v)) return t;
  const known = done.get(t);
  if (known !== undefined) return known;
  // A quantifier must not capture a variable of `by`.
  const isCaptured = BINDING.includes(t.op) && by.free.includes(t.arg(0));
  const other = isCaptured ? variable(t.arg(0).sort) : null;
  const args = other === null ? t.args : t.args.map((it) => substitute(it, t.arg(0), other));
  const result = rebuilt(
    t,
    args.map((it) => substitute(it, v, by, done)),
  );
  done.set(t, result);
  return result;
}

/** `t` with `by` in place of the term `old`. No quantifier in `t` may bind a variable of `by`. */
export function replaced(t: Term, old: Term, by: Term, done = new Map([[old, by]])): Term {
  const known = done.get(t);
  if (known !== undefined) return known;
  const args = t.args.map((it) => replaced(it, old, by, done));
  const result = args.every((it, at) => it === t.arg(at)) ? t : rebuilt(t, args);
  done.set(t, result);
  return result;
}

/** The length of a list of names. It is never negative. */
export const len = (names: Term): Term => (names === NO_NAMES ? ZERO : app("len", "Int", [names]));
export const elem = (names: Term, k: Term): Term => app("elem", "Str", [names, k]);
export const has = (names: Term, name: Term): Term =>
  names === NO_NAMES ? FALSE : app("has", "Bool", [names, name]);
/** The first position of a name that the list has. */
export const pos = (names: Term, name: Term): Term => app("pos", "Int", [names, name]);
/** The length of a string. It is never negative. */
export const chars = (text: Term): Term =>
  isConst(text) ? num((text.data as string).length) : app("chars", "Int", [text]);

/** Whether JavaScript rounds no sum of sizes. Nothing proves this, so only progress assumes it. */
export const sumsAreExact = (): Term => app("sums are exact", "Bool");
export const ROUNDED = "(rounded)";
/** What JavaScript may give for a sum of sizes whose exact value is `t`. */
export const perhapsRounded = (t: Term): Term => ite(sumsAreExact(), t, app(ROUNDED, "Int", [t]));

/** `holds`, for all values of these variables. */
export function forAllValues(variables: readonly Term[], holds: Term): Term {
  const used = variables.filter((it) => holds.free.includes(it));
  return used.reduce((body, it) => term("forall-names", "Bool", [it, body]), holds);
}
