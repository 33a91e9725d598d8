/**
 * Models of the array methods. None changes its array: the interpreter treats a change in place as
 * the assignment of a new array.
 */

import {
  add,
  and,
  app,
  elem,
  eq,
  every,
  FALSE,
  has,
  implies,
  ite,
  le,
  lt,
  max,
  min,
  not,
  num,
  ONE,
  pos,
  sub,
  substitute,
  type Term,
  TRUE,
  within,
  ZERO,
} from "../smt/terms.ts";
import type { Execution } from "./execution.ts";
import { FieldList } from "./field-list.ts";
import { element, someText } from "./operators.ts";
import { count, first, includes, namesOf, namesWith, predicateOn } from "./searching.ts";
import { sum, withNamedAccumulator } from "./sums.ts";
import {
  Arr,
  Builtin,
  type Callable,
  concat,
  list,
  mapCases,
  merge,
  NOTHING,
  refuse,
  same,
  truthy,
  typeOf,
  type Value,
} from "./values.ts";

type Method = (run: Execution, array: Arr, ...args: Value[]) => Value;

/**
 * Refuses a callback with more than `most` parameters. JavaScript passes the array itself as the
 * next argument, and the model does not.
 */
export function callbackOf(value: Value, most = 2): Callable {
  if (typeof value !== "function") return refuse("a callback that is no known function");
  return value.length <= most ? value : refuse("a callback that takes the array");
}

/**
 * How many elements to visit one by one, or null if the length has no bound. The search for
 * concrete inputs visits more than its `unrolling`, because the code may have extended a list.
 */
function mostOf({ unrolling }: Execution, { items }: Arr): number | null {
  return items?.length ?? (unrolling === null ? null : 2 * unrolling + 1);
}

/**
 * The first position at which `test` holds, or the length if there is none. `test` may assign to
 * outer integer variables. Unless the search is unrolled, those variables then have arbitrary
 * values during the search and after it.
 */
function search(run: Execution, array: Arr, test: (element: Value, k: Term) => Value): Term {
  const { items, length } = array;
  const known = mostOf(run, array);
  const holds = (k: Term): Value => test(array.at(k), k);
  const unrolled = (at: number): Value => {
    if (at === known) return length;
    const isHit = (): Value => truthy(holds(num(at)));
    const found = run.branch(lt(num(at), length), isHit, () => FALSE) as Term;
    return run.branch(
      found,
      () => num(at),
      () => unrolled(at + 1),
    );
  };
  if (items) return unrolled(0) as Term;
  const k = run.fresh("Int", "trial");
  const cells = [...run.trial(() => holds(k)).keys()];
  if (cells.length > 0 && known !== null) return unrolled(0) as Term;
  const forget = (): readonly Value[] =>
    cells.map((cell) => {
      if (typeOf(run.read(cell)) !== "Int") refuse("a callback that changes more than numbers");
      return run.read(run.write(cell, run.fresh("Int", "some")));
    });
  let during: readonly Value[] = [];
  // `first` refuses a change of any cell that the trial has missed.
  const found = first(run, ZERO, length, (position) => {
    const before = cells.map((cell) => run.read(cell));
    during = forget();
    const result = holds(position);
    for (const [at, cell] of cells.entries()) {
      const after = run.expect(run.read(cell), "Int");
      run.standIn(during[at], () => [before[at], after], {
        position,
        element: () => array.at(position),
      });
      run.write(cell, before[at]);
    }
    return result;
  });
  for (const [at, it] of forget().entries()) run.standIn(it, () => [during[at]]);
  return found;
}

function reversed(array: Arr): Arr {
  if (array.items) return list(array.items.toReversed());
  return new Arr(array.length, (k) => array.at(sub(sub(array.length, ONE), k)));
}

/** The last position at which `test` holds, or -1. */
function searchBack(run: Execution, array: Arr, test: Callable): Term {
  const mirrored = (k: Term): Term => sub(sub(array.length, ONE), k);
  return mirrored(search(run, reversed(array), (it, k) => test(it, mirrored(k))));
}

/** A negative position counts from the end. */
function fromStart(run: Execution, array: Arr, position: Value): Term {
  const k = run.expect(position, "Int");
  return ite(run.decide(lt(k, ZERO)), add(array.length, k), k);
}

function slice(run: Execution, array: Arr, start: Value = ZERO, end: Value = array.length): Arr {
  const { length } = array;
  const clamped = (value: Value): Term => {
    const k = run.expect(value, "Int");
    if (k === ZERO || k === length) return k;
    const inside = ite(run.decide(lt(k, length)), k, length);
    return ite(run.decide(lt(k, ZERO)), max(ZERO, add(length, k)), inside);
  };
  const [from, to] = [clamped(start), clamped(end)];
  if (from === ZERO && to === length) return array;
  return new Arr(from === ZERO ? to : max(ZERO, sub(to, from)), (k) => array.at(add(from, k)));
}

/** Models `filter` by two new functions, from positions in the result to `array` and back. */
function filter(run: Execution, array: Arr, test: Callable): Arr {
  const { length } = array;
  const isKept = (k: Term): Value => test(array.at(k), k);
  const { v, body } = predicateOn(run, ZERO, length, isKept);
  if (length === ZERO || body === FALSE) return list([]);
  const keeps = (k: Term): Term => substitute(body, v, k);
  const isCounted = array.names !== undefined && run.binders.length === 0;
  const kept = isCounted ? count(run, length, keeps, "result") : run.fresh("Int", "kept");
  const { bound } = run;
  const [source, target] = [run.newName("source"), run.newName("target")].map(
    (name) => (k: Term) => app(name, "Int", [...bound, k]),
  ) as [(k: Term) => Term, (k: Term) => Term];
  const isFromSource = (k: Term): Term => {
    const ascends = every(ZERO, k, (j) => lt(source(j), source(k)));
    return and(
      within(ZERO, source(k), length),
      keeps(source(k)),
      eq(target(source(k)), k),
      ascends,
    );
  };
  const isInResult = (j: Term): Term =>
    implies(keeps(j), and(within(ZERO, target(j), kept), eq(source(target(j)), j)));
  const inRange = and(le(ZERO, kept), le(kept, max(ZERO, length)));
  run.define(
    and(inRange, every(ZERO, kept, isFromSource), every(ZERO, length, isInResult, "last")),
  );
  const result = new Arr(kept, (k) => array.at(source(k)));
  filtered.set(result, { length, keeps, source });
  return result;
}

const filtered = new WeakMap<Arr, Filtering>();

/** How `filter` made an array: the length of its source, its test, and where each element was. */
export interface Filtering {
  readonly length: Term;
  readonly keeps: (k: Term) => Term;
  readonly source: (k: Term) => Term;
}

/**
 * States what only induction could derive for the result of a `filter`: if the test holds exactly
 * in `start <= k < end`, then the result is that slice.
 */
export function stateFilterIsSlice(run: Execution, result: Arr, start: Term, end: Term): void {
  const filtering = filtered.get(result);
  if (filtering === undefined) return;
  const { length, keeps, source } = filtering;
  const from = max(ZERO, min(start, length));
  const to = max(from, min(end, length));
  const isRange = every(ZERO, length, (k) => eq(keeps(k), within(from, k, to)));
  const isSlice = and(
    eq(result.length, sub(to, from)),
    every(ZERO, result.length, (k) => eq(source(k), add(from, k))),
  );
  run.assume(implies(isRange, isSlice), "");
}

/**
 * Models `reduce`. Over an array of unknown length, the result must be an integer: `start` plus
 * what each call adds to the accumulator. Each call is run with an arbitrary accumulator.
 */
function reduce(run: Execution, array: Arr, step: Value, start: Value): Value {
  if (start === undefined) refuse("reduce without an initial value");
  const f = callbackOf(step, 3);
  const known = mostOf(run, array);
  let result: Value = start;
  for (let at = 0; at < (known ?? 0); at++) {
    const [k, before] = [num(at), result];
    result = run.branch(
      lt(k, array.length),
      () => f(before, array.at(k), k),
      () => before,
    );
  }
  if (known !== null) return result;
  if (typeOf(start) !== "Int") refuse("reduce over anything but integers");
  const { offset, length } = array;
  let accumulator = ZERO;
  const gainAt = (position: Term): Term => {
    const [before, k] = [run.fresh("Int", "sum"), sub(position, offset)];
    accumulator = before;
    const after = run.expect(f(before, array.at(k), k), "Int");
    run.standIn(before, () => [start, after], { position, element: () => array.at(k) });
    return sub(after, before);
  };
  if (run.binders.length > 0) {
    run.bind(offset, add(offset, length), gainAt);
    return run.standIn(run.fresh("Int", "sum"), () => [accumulator]);
  }
  const earlier = run.sums.length;
  const gains = sum(run, offset, add(offset, length), (position) =>
    withNamedAccumulator(gainAt(position), accumulator, [start as Term, offset, position]),
  );
  for (const { upTo } of run.sums.slice(earlier))
    run.notes.push({ kind: "prefix sums", upTo, accumulator });
  return add(start as Term, gains);
}

/**
 * Sorts integers. The solver learns only that the value at position `m` is an element of the array,
 * that at most `m` elements sort before it, and that more than `m` do not sort after it.
 */
function sortedNumbers(run: Execution, array: Arr, compare: Callable): Arr {
  const [x, y] = [run.fresh("Int"), run.fresh("Int")];
  // Node calls `compare` any number of times, so `bind` checks that it has no side effect.
  const difference = run.bind(ZERO, ONE, () => compare(x, y)).body;
  if (difference !== sub(x, y) && difference !== sub(y, x)) refuse("sort in this order");
  const isAhead = (a: Term, b: Term): Term => (difference === sub(x, y) ? lt(a, b) : lt(b, a));
  const { length } = array;
  const { at, body } = run.bind(ZERO, length, (k) => run.expect(array.at(k), "Int"));
  for (const it of [x, y]) run.standIn(it, () => [body]);
  if (run.binders.length > 0) refuse("sort inside a callback");
  const elements = new Map<Term, Term>();
  return new Arr(length, (m) => {
    if (m.free.length > 0 || run.binders.length > 0) refuse("a search in sorted numbers");
    if (length === ZERO || at(m) === NOTHING) return NOTHING;
    const [value, place] = [
      elements.get(m) ?? run.fresh("Int", "sorted"),
      run.fresh("Int", "place"),
    ];
    elements.set(m, value);
    run.standIn(value, () => [body]);
    const ahead = count(run, length, (k) => isAhead(at(k) as Term, value), "other");
    const notBehind = count(run, length, (k) => not(isAhead(value, at(k) as Term)), "rank");
    const isElement = and(within(ZERO, place, length), eq(value, at(place) as Term));
    run.define(implies(within(ZERO, m, length), and(isElement, le(ahead, m), lt(m, notBehind))));
    return value;
  });
}

export function areDistinct(names: Term, length: Term): Term {
  return every(ZERO, length, (k) => eq(pos(names, elem(names, k)), k));
}

/** Without `compare`, only strings are sorted, and into an order that is not known. */
function sort(run: Execution, array: Arr, compare: Value): Arr {
  if (compare !== undefined) return sortedNumbers(run, array, callbackOf(compare));
  const { names, length } = array;
  const sorted = namesWith(run, array, (name) => includes(run, array, name));
  const staysDistinct =
    names && implies(areDistinct(names, length), areDistinct(sorted.names as Term, length));
  run.define(and(eq(sorted.length, max(ZERO, length)), staysDistinct ?? TRUE));
  return sorted;
}

function indexOf(run: Execution, array: Arr, value: Value): Term {
  const found = (k: Term): Term => ite(lt(k, array.length), k, num(-1));
  if (array.names === undefined || typeOf(value) !== "Str") {
    return found(search(run, array, (it) => same(it, value)));
  }
  const names = namesOf(run, array);
  return ite(has(names, value as Term), pos(names, value as Term), num(-1));
}

function replacedAt(run: Execution, array: Arr, position: Value, value: Value): Arr {
  const at = fromStart(run, array, position);
  run.demand(within(ZERO, at, array.length), "the position is outside the array");
  return new Arr(array.length, (k) => merge(eq(k, at), value, array.at(k)));
}

/** Models `concat`. As in JavaScript, an argument that is not an array counts as one element. */
function concatAll(run: Execution, array: Arr, ...others: Value[]): Arr {
  const elementsOf = (it: Value): Arr => {
    if (it instanceof Builtin) refuse(`concat with ${it.what}`);
    return it instanceof Arr ? it : list([it]);
  };
  return others.map((it) => mapCases(run.narrow(it), elementsOf) as Arr).reduce(concat, array);
}

/** The largest number of arguments that the model of a method supports, and that model. */
type Modelled = readonly [most: number, method: Method];

/** Checks the callback first, because Node rejects a bad callback even for an empty array. */
function withCallback(method: (run: Execution, array: Arr, f: Callable) => Value): Modelled {
  return [1, (run, array, f) => method(run, array, callbackOf(f))];
}

const METHODS: Readonly<Record<string, Modelled>> = {
  at: [1, (run, array, k) => element(run, array, fromStart(run, array, k))],
  concat: [Number.POSITIVE_INFINITY, concatAll],
  every: withCallback((run, array, f) => {
    const fails = (it: Value, k: Term): Term => not(truthy(f(it, k)));
    return le(array.length, search(run, array, fails));
  }),
  filter: withCallback(filter),
  find: withCallback((run, array, f) => {
    const k = search(run, array, f);
    return merge(lt(k, array.length), array.at(k), undefined);
  }),
  findIndex: withCallback((run, array, f) => {
    const k = search(run, array, f);
    return ite(lt(k, array.length), k, num(-1));
  }),
  findLast: withCallback((run, array, f) => {
    const k = searchBack(run, array, f);
    return merge(le(ZERO, k), array.at(k), undefined);
  }),
  findLastIndex: withCallback(searchBack),
  includes: [1, (run, array, value) => includes(run, array, run.narrow(value))],
  indexOf: [1, (run, array, value) => indexOf(run, array, run.narrow(value))],
  join: [1, (run, array, separator) => someText(run, [array, separator])],
  map: withCallback((run, array, f) => {
    if (array.items) return list(array.items.map((it, k) => f(it, num(k))));
    const { at } = run.bind(ZERO, array.length, (k) => f(array.at(k), k));
    return new Arr(array.length, at);
  }),
  reduce: [2, reduce],
  slice: [2, slice],
  some: withCallback((run, array, f) => lt(search(run, array, f), array.length)),
  toReversed: [0, (_, array) => reversed(array)],
  toSorted: [1, sort],
  with: [2, replacedAt],
};

/** `array.entries()`, for a loop over it. */
export function pairs(array: Arr): Arr {
  if (array.items) return list(array.items.map((it, k) => list([num(k), it])));
  return new Arr(array.length, (k) => list([k, array.at(k)]));
}

/** `array.name(...args)`, for a method that does not change the array. */
export function callArrayMethod(
  run: Execution,
  array: Arr,
  name: string,
  args: readonly Value[],
): Value {
  const [most, method] =
    (Object.hasOwn(METHODS, name) && METHODS[name]) || refuse(`the method ${name}`);
  if (args.length > most) refuse(`${name} with ${args.length} arguments`);
  const [keeps] = args;
  if (array instanceof FieldList && name === "filter" && typeof keeps === "function")
    return array.filter(run, keeps);
  return method(run, array, ...args);
}
