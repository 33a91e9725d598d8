/**
 * Symbolic values of JavaScript. Integers, booleans and strings are terms. Records and arrays never
 * change, and are computed only as far as they are read.
 */
import {
  add,
  and,
  elem,
  eq,
  FALSE,
  isConst,
  ite,
  len,
  lt,
  NO_NAMES,
  not,
  num,
  or,
  type Sort,
  str,
  sub,
  substitute,
  Term,
  TRUE,
  variable,
  ZERO,
} from "../smt/terms.ts";

/** Stands for a field that a record does not have. */
export const ABSENT = "(absent)" as const;
/** Stands for an element outside the bounds of its array. No feasible path reads it. */
export const NOTHING = "(nothing)" as const;
export const INFINITY = "(Infinity)" as const;
/** Some number that is no safe integer, such as `NaN`. It may be `Infinity` too. */
export const FRACTION = "(a number that is no integer)" as const;

export type Callable = (...args: Value[]) => Value;

/** Marks `f` as reading any number of arguments: as a callback, it would read the array too. */
export function variadic(f: Callable): Callable {
  return Object.defineProperty(f, "length", { value: Number.POSITIVE_INFINITY });
}

export type Value =
  | (Term | Rec | Arr | Union | Callable | Builtin | null | undefined)
  | (typeof ABSENT | typeof NOTHING | typeof INFINITY | typeof FRACTION);

/** Thrown for code outside the supported subset of JavaScript. `Execution.place` locates it. */
export class Unsupported extends Error {}

export function refuse(what: string): never {
  throw new Unsupported(what);
}

/**
 * An object with a model of its own, such as a `Set`. Every operation is refused unless a subclass
 * overrides it.
 */
export class Builtin {
  readonly what: string;

  constructor(what: string) {
    this.what = what;
  }

  field(key: string): Value {
    return refuse(`the field ${key} of ${this.what}`);
  }

  assign(key: string, _value: Value): void {
    refuse(`an assignment to ${key} of ${this.what}`);
  }

  call(method: string, _args: readonly Value[]): Value {
    return refuse(`the method ${method} of ${this.what}`);
  }

  /** What iterating over it gives now. */
  elements(): Arr {
    return refuse(`iterating over ${this.what}`);
  }
}

/** The hidden key for the content of a modelled value, such as a vector. Code cannot read it. */
export const CONTENT = "(content)";

/** A record with this key may have any further fields. So only its known ones may be read. */
export const OTHER_FIELDS = "(other fields)";

/**
 * This key marks a record whose fields are all listed, and its own value is `ABSENT`. Code that
 * asks such a record for an unlisted field is refused.
 */
export const SEALED = "(sealed)";

export class Rec {
  /** The fields that it may have. */
  readonly keys: readonly string[];
  readonly #compute: (key: string) => Value;
  readonly #fields = new Map<string, Value>();

  constructor(keys: readonly string[], compute: (key: string) => Value) {
    this.keys = keys;
    this.#compute = compute;
  }

  /** The field, which may be `ABSENT`. */
  raw(key: string): Value {
    if (!this.keys.includes(key)) {
      const isOpen =
        this.keys.includes(OTHER_FIELDS) && !key.startsWith(IDENTITY) && key !== SEALED;
      return isOpen ? refuse(`the field ${key}, which the type of an input lacks,`) : ABSENT;
    }
    if (!this.#fields.has(key)) this.#fields.set(key, this.#compute(key));
    return this.#fields.get(key);
  }

  /** The same record with another value in one of its fields. */
  with(changed: string, value: Value): Rec {
    return new Rec(this.keys, (key) => (key === changed ? value : this.raw(key)));
  }
}

/** The start of the key under which a record has its number in a family. */
export const IDENTITY = "(number as";

/** Values that are told apart by a number: see `identities.ts`. */
export interface Family {
  readonly key: string;
  readonly at: (number: Term) => Member | Opaque;
}

/** A record whose fields are functions of its number. */
export class Member extends Rec {
  readonly family: Family;
  readonly number: Term;

  constructor(family: Family, number: Term, fields: Rec) {
    super([...fields.keys, family.key], (key) => (key === family.key ? number : fields.raw(key)));
    this.family = family;
    this.number = number;
  }
}

/** A value of any type, which code may only pass on. */
export class Opaque extends Builtin {
  readonly family: Family;
  readonly number: Term;

  constructor(what: string, family: Family, number: Term) {
    super(what);
    this.family = family;
    this.number = number;
  }
}

export function isOfFamily(value: Value): value is Member | Opaque {
  return value instanceof Member || value instanceof Opaque;
}

function refuseOpaque(value: Value): void {
  for (const [, it] of casesOf(value)) if (it instanceof Opaque) refuse(`a test of ${it.what}`);
}

/** A record that lists its keys in their real order. Of other records the order is not known. */
export class OrderedRec extends Rec {}

export function rec(fields: Readonly<Record<string, Value>>): Rec {
  return new Rec(Object.keys(fields), (key) => fields[key]);
}

/** How an array was made. It lets some operations do without a quantifier. */
export type Origin =
  | { readonly kind: "items"; readonly items: readonly Value[] }
  | { readonly kind: "concat"; readonly first: Arr; readonly second: Arr }
  | { readonly kind: "merge"; readonly when: Term; readonly yes: Arr; readonly no: Arr };

/** A length, which is not negative, and a function from positions to values. */
export class Arr {
  readonly length: Term;
  readonly at: (position: Term) => Value;
  readonly origin: Origin | undefined;
  /** For an array of strings: the whole array as one term of the sort `Names`, once one exists. */
  names: Term | undefined;
  /**
   * The position of this array in a longer list. It only helps the solver to compare sums, so any
   * value is sound.
   */
  offset: Term = ZERO;

  constructor(length: Term, at: (position: Term) => Value, origin?: Origin, names?: Term) {
    this.length = length;
    this.at = at;
    this.origin = origin;
    this.names = names;
  }

  /** The elements, if their number is known. */
  get items(): readonly Value[] | undefined {
    return this.origin?.kind === "items" ? this.origin.items : undefined;
  }
}

export function arrayOfNames(names: Term): Arr {
  return new Arr(len(names), (k) => elem(names, k), undefined, names);
}

export function list(items: readonly Value[]): Arr {
  const at = (k: Term): Value => {
    if (isConst(k)) return (k.data as number) in items ? items[k.data as number] : NOTHING;
    return items.reduceRight<Value>((rest, it, i) => merge(eq(k, num(i)), it, rest), NOTHING);
  };
  const names = items.length === 0 ? NO_NAMES : undefined;
  return new Arr(num(items.length), at, { kind: "items", items }, names);
}

export function concat(first: Arr, second: Arr): Arr {
  if (first.items && second.items) return list([...first.items, ...second.items]);
  if (first.length === ZERO || second.length === ZERO)
    return first.length === ZERO ? second : first;
  const at = (k: Term): Value => {
    const isFirst = lt(k, first.length);
    if (isFirst === TRUE) return first.at(k);
    const later = second.at(sub(k, first.length));
    return isFirst === FALSE ? later : merge(isFirst, first.at(k), later);
  };
  return new Arr(add(first.length, second.length), at, { kind: "concat", first, second });
}

/** A value under a condition. */
export type Case = readonly [when: Term, value: Value];

/** Values of different types. Their conditions exclude each other. */
export class Union {
  readonly cases: readonly Case[];

  constructor(cases: readonly Case[]) {
    this.cases = cases;
  }
}

/**
 * Values of one type merge without a `Union`. The type of an opaque value is its family. Any other
 * value that is not a term, a record or an array is its own type.
 */
export type Type = Sort | "Rec" | "Arr" | Family | Value;

export function typeOf(value: Value): Type {
  if (value instanceof Term) return value.sort;
  if (value instanceof Opaque) return value.family;
  return value instanceof Rec ? "Rec" : value instanceof Arr ? "Arr" : value;
}

export function casesOf(value: Value): readonly Case[] {
  return value instanceof Union ? value.cases : [[TRUE, value]];
}

export function isType(value: Value, ...types: readonly Type[]): Term {
  if (types.some((it) => it !== ABSENT)) refuseOpaque(value);
  return or(...casesOf(value).flatMap(([when, it]) => (types.includes(typeOf(it)) ? when : [])));
}

export function union(cases: readonly Case[]): Value {
  const possible = cases.filter(([when]) => when !== FALSE);
  if (possible.length > 1) return new Union(possible);
  return possible.length === 0 ? NOTHING : possible[0]?.[1];
}

/** `f` of each case, as one value. `f` must not depend on the path. */
export function mapCases(value: Value, f: (one: Value) => Value): Value {
  if (!(value instanceof Union)) return f(value);
  return value.cases.reduceRight<Value>((rest, [when, it]) => merge(when, f(it), rest), NOTHING);
}

/** `when ? yes : no`. */
export function merge(when: Term, yes: Value, no: Value): Value {
  if (yes === no || no === NOTHING || (when === TRUE && yes !== NOTHING)) return yes;
  if (yes === NOTHING || when === FALSE) return no;
  if (yes instanceof Term && no instanceof Term && yes.sort === no.sort) return ite(when, yes, no);
  if (isOfFamily(yes) && isOfFamily(no) && yes.family === no.family) {
    return yes.family.at(ite(when, yes.number, no.number));
  }
  if (yes instanceof Rec && no instanceof Rec) {
    const keys = [...new Set([...yes.keys, ...no.keys])];
    return new Rec(keys, (key) => merge(when, yes.raw(key), no.raw(key)));
  }
  if (yes instanceof Arr && no instanceof Arr) return mergeArrays(when, yes, no);
  const types = new Set([...casesOf(yes), ...casesOf(no)].map(([, it]) => typeOf(it)));
  return union(
    [...types].map((type) => {
      const caseIn = (value: Value): Case =>
        casesOf(value).find(([, it]) => typeOf(it) === type) ?? [FALSE, NOTHING];
      const [one, other] = [caseIn(yes), caseIn(no)];
      return [ite(when, one[0], other[0]), merge(when, one[1], other[1])];
    }),
  );
}

function mergeArrays(when: Term, yes: Arr, no: Arr): Arr {
  const { items } = no;
  if (yes.items && items && yes.length === no.length) {
    return list(yes.items.map((it, at) => merge(when, it, items[at])));
  }
  const at = (k: Term): Value => merge(when, yes.at(k), no.at(k));
  const names = yes.names && no.names && ite(when, yes.names, no.names);
  return new Arr(ite(when, yes.length, no.length), at, { kind: "merge", when, yes, no }, names);
}

/** `value` with `by` in place of the variable `v`. */
export function substituted(value: Value, v: Term, by: Term): Value {
  const inside = (it: Value): Value => substituted(it, v, by);
  const inTerm = (t: Term): Term => substitute(t, v, by);
  if (value instanceof Term) return inTerm(value);
  if (isOfFamily(value)) return value.family.at(inTerm(value.number));
  if (value instanceof Rec) return new Rec(value.keys, (key) => inside(value.raw(key)));
  if (value instanceof Union) return union(value.cases.map(([c, it]) => [inTerm(c), inside(it)]));
  if (value instanceof Arr) {
    if (value.items) return list(value.items.map(inside));
    const at = (k: Term): Value => {
      // A `v` inside the position `k` is the caller's variable, and must not be replaced.
      if (!k.free.includes(v)) return inside(value.at(k));
      const w = variable();
      return substituted(inside(value.at(w)), w, k);
    };
    return new Arr(inTerm(value.length), at, undefined, value.names && inTerm(value.names));
  }
  const hasIdentity = typeof value === "function" || value instanceof Builtin;
  return hasIdentity ? refuse("a callback that returns a function or a collection") : value;
}

const refuseUnsafe = (_: Value): void =>
  refuse("a search for a number that may be no safe integer");

/**
 * `===`. The identity of objects is not modelled. `FRACTION` includes the integers from 2^53 on,
 * which a sum of sizes may reach. So `demandSafe` gets each integer that is compared with it.
 */
export function same(a: Value, b: Value, demandSafe = refuseUnsafe): Term {
  refuseOpaque(a);
  refuseOpaque(b);
  const equal = (x: Value, y: Value): Term => {
    const isObject = (it: Value): boolean =>
      (typeof it === "object" && it !== null && !(it instanceof Term)) ||
      typeof it === "function" ||
      typeOf(it) === "Effect";
    if (x instanceof Quotient || y instanceof Quotient) refuse("=== on a quotient");
    if (isObject(x) && isObject(y)) refuse("=== on two objects");
    const isInexact = [x, y].every((it) => it === FRACTION || it === INFINITY);
    if (isInexact && [x, y].includes(FRACTION)) refuse("=== on numbers that are no integers");
    const other = x === FRACTION ? y : y === FRACTION ? x : null;
    if (typeOf(other) === "Int" && (other as Term).op !== "const") demandSafe(other);
    if (typeOf(x) !== typeOf(y)) return FALSE;
    return x instanceof Term ? eq(x, y as Term) : TRUE;
  };
  return or(...casesOf(a).flatMap(([g, x]) => casesOf(b).map(([h, y]) => and(g, h, equal(x, y)))));
}

/** An integer divided by a positive constant. It can be rounded and compared. */
export class Quotient extends Builtin {
  readonly dividend: Term;
  readonly divisor: number;

  constructor(dividend: Term, divisor: number) {
    super("a quotient");
    this.dividend = dividend;
    this.divisor = divisor;
  }
}

/** Whether `if (value)` takes its first branch. */
export function truthy(value: Value): Term {
  refuseOpaque(value);
  const of = (one: Value): Term => {
    if (one === FRACTION || one instanceof Quotient)
      refuse("a test of a number that is no integer");
    if (!(one instanceof Term)) return one === null || one === undefined ? FALSE : TRUE;
    if (one.sort === "Bool" || one.sort === "Effect") return one.sort === "Bool" ? one : TRUE;
    return not(eq(one, one.sort === "Int" ? ZERO : str("")));
  };
  return or(...casesOf(value).map(([when, it]) => and(when, of(it))));
}
