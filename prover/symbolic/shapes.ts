/**
 * Shapes: sets of values, given like types. A shape makes an arbitrary value of its set, and says
 * whether a value belongs to it. The compiler checks that a `Shape<T>` covers all of `T`.
 */
import {
  and,
  app,
  bool,
  eq,
  every,
  FALSE,
  isConst,
  len,
  num,
  or,
  type Sort,
  str,
  Term,
  TRUE,
  variable,
  ZERO,
} from "../smt/terms.ts";
import { identityIn, Listing } from "./identities.ts";
import {
  ABSENT,
  Arr,
  arrayOfNames,
  casesOf,
  type Family,
  INFINITY,
  isOfFamily,
  isType,
  merge,
  NOTHING,
  OTHER_FIELDS,
  Rec,
  refuse,
  type Value,
} from "./values.ts";

export interface Shape<in T = never> {
  /** An arbitrary value. Its symbols begin with `name`, and are functions of `positions`. */
  readonly any: (name: string, positions: readonly Term[]) => Value;
  readonly fits: (value: Value) => Term;
  /** The shapes among which this one chooses, if `oneOf` made it. */
  readonly alternatives?: readonly Shape[];
  /** Never set. It makes the compiler check `T`. */
  readonly covers?: (value: T) => void;
}

/** Whether the case that `value` takes passes `test`. */
function inEachCase(value: Value, test: (one: Value) => Term): Term {
  if (value === NOTHING) return TRUE;
  return or(...casesOf(value).map(([when, it]) => and(when, test(it))));
}

function ofSort<T>(sort: Sort): Shape<T> {
  return {
    any: (name, positions) => app(name, sort, positions),
    fits: (value) => (value === NOTHING ? TRUE : isType(value, sort)),
  };
}

export const integer = ofSort<number>("Int");
export const boolean = ofSort<boolean>("Bool");
export const text = ofSort<string>("Str");

function exactly<T>(make: () => Value): Shape<T> {
  const isIt = (one: Value, it = make()): Term => {
    if (!(one instanceof Term && it instanceof Term)) return bool(one === it);
    return one.sort === it.sort ? eq(one, it) : FALSE;
  };
  return { any: make, fits: (value) => inEachCase(value, (one) => isIt(one)) };
}

export function literal<const T extends string | number | boolean | null>(value: T): Shape<T> {
  return exactly(() => {
    if (value === null || typeof value === "boolean") return value === null ? null : bool(value);
    return typeof value === "string" ? str(value) : num(value);
  });
}

type Covered<S> = S extends Shape<infer T> ? T : never;

export function oneOf<S extends readonly Shape[]>(...given: S): Shape<Covered<S[number]>> {
  // Flatten nested choices. They would share their boolean symbols, and so lose an alternative.
  const shapes = given.flatMap((it) => it.alternatives ?? it);
  return {
    alternatives: shapes,
    any: (name, positions) =>
      shapes
        .map((it) => it.any(name, positions))
        .reduceRight((rest, it, at) => merge(app(`${name}?${at}`, "Bool", positions), it, rest)),
    fits: (value) => inEachCase(value, (one) => or(...shapes.map((shape) => shape.fits(one)))),
  };
}

/** A field that may be absent. */
export function optional<T>(shape: Shape<T>): Shape<T | undefined> {
  return oneOf(
    exactly<undefined>(() => ABSENT),
    shape,
  ) as Shape<T | undefined>;
}

export function nullable<T>(shape: Shape<T>): Shape<T | null> {
  return oneOf(literal(null), shape) as Shape<T | null>;
}

/** An integer, or `Infinity`. */
export const limit: Shape<number> = oneOf(
  exactly<number>(() => INFINITY),
  integer,
);

export function array<T>(element: Shape<T>): Shape<readonly T[]> {
  const fits = (one: Value): Term =>
    one instanceof Arr ? every(ZERO, one.length, (k) => element.fits(one.at(k))) : FALSE;
  return {
    // The length is the `len` of a new list, because an axiom says that `len` is not negative.
    any: (name, positions) =>
      new Arr(len(app(name, "Names", positions)), (k) =>
        element.any(`${name}[]`, [...positions, k]),
      ),
    fits: (value) => inEachCase(value, fits),
  };
}

export const names: Shape<readonly string[]> = {
  any: (name, positions) => arrayOfNames(app(name, "Names", positions)),
  fits: array(text).fits,
};

export type Fields<T> = { readonly [K in keyof Required<T>]: Shape<T[K]> };

/** A record with these fields and no others. */
export function record<T>(fields: Fields<T>): Shape<T> {
  const shapes = fields as Readonly<Record<string, Shape>>;
  const fitsAt = (one: Rec, key: string): Term =>
    Object.hasOwn(shapes, key)
      ? (shapes[key] as Shape).fits(one.raw(key))
      : isType(one.raw(key), ABSENT);
  const fits = (one: Value): Term => {
    if (!(one instanceof Rec)) return FALSE;
    let result = TRUE;
    for (const key of new Set([...Object.keys(shapes), ...one.keys])) {
      if (result !== FALSE) result = and(result, fitsAt(one, key));
    }
    return result;
  };
  return {
    any: (name, positions) =>
      new Rec(Object.keys(shapes), (key) =>
        (shapes[key] as Shape).any(
          `${name}.${/^\w+$/.test(key) ? key : JSON.stringify(key)}`,
          positions,
        ),
      ),
    fits: (value) => inEachCase(value, fits),
  };
}

/** The records of `shape` with any further fields, as an argument from the host may have. */
export function open<T>(shape: Shape<T>): Shape<T> {
  const closed = (one: Value): Value =>
    one instanceof Rec
      ? new Rec(
          one.keys.filter((it) => it !== OTHER_FIELDS),
          (key) => one.raw(key),
        )
      : one;
  return {
    any(name, positions) {
      const known = shape.any(name, positions) as Rec;
      const other = optional(literal(true)).any(`${name}.(other)`, positions);
      return new Rec([...known.keys, OTHER_FIELDS], (key) =>
        key === OTHER_FIELDS ? other : known.raw(key),
      );
    },
    fits: (value) => inEachCase(value, (one) => shape.fits(closed(one))),
  };
}

export function orUndefined<T>(shape: Shape<T>): Shape<T | undefined> {
  return oneOf(
    shape,
    exactly<undefined>(() => undefined),
  ) as Shape<T | undefined>;
}

/** A field that may be absent, or present with the value `undefined`. */
export function omissible<T>(shape: Shape<T>): Shape<T | undefined> {
  return orUndefined(optional(shape));
}

type OfKind<T, K> = T extends { readonly kind: infer Own } ? (K extends Own ? T : never) : never;

/** One shape for each kind of a union. */
export type Variants<T extends { readonly kind: string }> = Readonly<Record<T["kind"], Shape<T>>>;

export function variants<T extends { readonly kind: string }>(
  kinds: { readonly [K in T["kind"]]: Fields<Omit<OfKind<T, K>, "kind">> },
): Variants<T> {
  const shapes = Object.entries(kinds).map(([kind, fields]) => {
    return [kind, record<never>({ kind: literal(kind), ...(fields as object) } as never)];
  });
  return Object.fromEntries(shapes);
}

export function anyVariant<T extends { readonly kind: string }>(all: Variants<T>): Shape<T> {
  return oneOf(...Object.values<Shape<T>>(all)) as Shape<T>;
}

export function memberOf<T>(family: Family): Shape<T> {
  return {
    any: (name, positions) => family.at(app(name, "Int", positions)),
    fits: (value) => (value === NOTHING ? TRUE : (identityIn(family, value)?.when ?? FALSE)),
  };
}

/**
 * A list of distinct members of `family`. A run may have only one such list for a family, because
 * two would have the same member at each position.
 */
export function listingOf<T>(family: Family): Shape<readonly T[]> {
  return { any: (name) => new Listing(len(app(name, "Names")), family), fits: () => FALSE };
}

const isEmpty = (value: Value): Term => (value instanceof Arr ? eq(value.length, ZERO) : FALSE);

/** A shape that `sample` fits: its numbers are arbitrary, and its literal strings stay. */
export function shapeLike(sample: Value): Shape {
  const shapes = casesOf(sample).map(([, it]): Shape => {
    if (isOfFamily(it)) return memberOf(it.family);
    if (it instanceof Term)
      return isConst(it) && it.sort === "Str" ? exactly(() => it) : ofSort(it.sort);
    if (it instanceof Arr && it.length === ZERO) return { any: () => it, fits: isEmpty };
    if (it instanceof Arr) {
      const element = it.at(variable());
      const isName = element instanceof Term && element.sort === "Str";
      return isName || element === NOTHING ? names : array(shapeLike(element));
    }
    if (it instanceof Rec) {
      return record<never>(
        Object.fromEntries(it.keys.map((key) => [key, shapeLike(it.raw(key))])) as never,
      );
    }
    const isPlain = it === null || it === undefined || typeof it === "string";
    return isPlain ? exactly(() => it) : refuse("a loop that changes a function or a collection");
  });
  // The alternatives have different sorts, so their symbols need different names.
  const apart = shapes.map(({ any, fits }, at): Shape => {
    return { any: (name, positions) => any(name + "'".repeat(at), positions), fits };
  });
  return oneOf(...apart);
}
