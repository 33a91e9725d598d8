/** Searching and counting in arrays, with as few quantifiers as possible. */
import {
  add,
  and,
  app,
  elem,
  eq,
  FALSE,
  forall,
  has,
  implies,
  ite,
  le,
  len,
  lt,
  max,
  not,
  ONE,
  or,
  sub,
  substitute,
  Term,
  TRUE,
  term,
  variable,
  within,
  ZERO,
} from "../smt/terms.ts";
import type { Count, CountUse, Execution } from "./execution.ts";
import { type Arr, arrayOfNames, NOTHING, refuse, same, truthy, type Value } from "./values.ts";

/** A predicate on the positions of a range, which is run once for all of them. */
export function predicateOn(
  run: Execution,
  from: Term,
  to: Term,
  holds: (k: Term) => Value,
): { readonly v: Term; readonly body: Term } {
  const { v, body } = run.bind(from, to, (k) => truthy(holds(k)));
  // `NOTHING` means that the predicate fails on every path, which demands an empty range.
  return { v, body: body === NOTHING ? FALSE : (body as Term) };
}

/** The first position of the range at which `holds`. If there is none, the end of the range. */
export function first(run: Execution, from: Term, to: Term, holds: (k: Term) => Value): Term {
  const { v, body } = predicateOn(run, from, to, holds);
  if (body === FALSE) return max(from, to);
  // In a formula the result is defined on every path, so equal searches can share one symbol.
  const key = [from, to, substitute(body, v, app("position", "Int"))].map(({ id }) => id).join();
  const isShared = run.mode !== "code" && run.binders.length === 0 && !run.isInTrial;
  const known = isShared ? run.searches.get(key) : undefined;
  const found = known ?? run.standIn(run.fresh("Int", "first"), () => [from, to]);
  run.learn(le(from, found));
  if (known !== undefined) return known;
  if (isShared) run.searches.set(key, found);
  const isHit = implies(lt(found, to), substitute(body, v, found));
  const noneBefore = forall(v, from, found, not(body), "last");
  run.define(and(le(from, found), le(found, max(from, to)), isHit, noneBefore));
  return found;
}

/** The element at `k` if it is a string at every position. Else null. */
function nameAt(array: Arr, k: Term): Term | null {
  const element = array.at(k);
  return element instanceof Term && element.sort === "Str" ? element : null;
}

/** Whether `array` holds only strings, and depends on no bound variable of a callback. */
function isClosedListOfNames(array: Arr): boolean {
  const v = variable();
  const name = nameAt(array, v);
  return name !== null && [array.length, name].every(({ free }) => free.every((it) => it === v));
}

/** An array of strings as one term. */
export function namesOf(run: Execution, array: Arr): Term {
  if (array.names !== undefined) return array.names;
  if (!isClosedListOfNames(array)) refuse("this array as a list of names");
  const v = variable();
  const name = nameAt(array, v) as Term;
  const names = app(run.newName("names"), "Names");
  const elements = forall(v, ZERO, array.length, eq(elem(names, v), name));
  run.state(and(eq(len(names), max(ZERO, array.length)), elements), "");
  if (!run.isInTrial) array.names = names;
  return names;
}

/** `array.includes(value)`. */
export function includes(run: Execution, array: Arr, value: Value): Term {
  const { origin } = array;
  const inPart = (part: Arr): Term => includes(run, part, value);
  if (origin?.kind === "items") return or(...origin.items.map((it) => same(it, value)));
  if (origin?.kind === "concat") return or(inPart(origin.first), inPart(origin.second));
  if (origin?.kind === "merge") return ite(origin.when, inPart(origin.yes), inPart(origin.no));
  const isName = value instanceof Term && value.sort === "Str";
  if (isName && (array.names !== undefined || isClosedListOfNames(array))) {
    return has(namesOf(run, array), value);
  }
  const found = first(run, ZERO, array.length, (k) => same(array.at(k), value));
  return lt(found, array.length);
}

/**
 * A new list of the strings that satisfy `isMember`, in an unknown order. `isMember` must be false
 * of every string outside `source`.
 */
export function namesWith(run: Execution, source: Arr, isMember: (name: Term) => Term): Arr {
  // A formula would define the list on all paths, but on some of them no such list may exist.
  if (run.mode !== "code") refuse("in a formula, sorting strings or listing a Set");
  const leavesOf = (it: Arr): readonly Term[] =>
    it.origin?.kind === "concat"
      ? [...leavesOf(it.origin.first), ...leavesOf(it.origin.second)]
      : [namesOf(run, it)];
  const leaves = leavesOf(source);
  const [names, name] = [run.fresh("Names", "names"), variable("Str")];
  const members = eq(has(names, name), isMember(name));
  run.define(term("forall-names", "Bool", [name, members, names, ...leaves]));
  return arrayOfNames(names);
}

/** The term for a count, without any facts about it. Equal predicates share one SMT function. */
export function countOf(holds: (k: Term) => Term, length: Term): Term {
  return app(`count${holds(app("position", "Int")).id}`, "Int", [length]);
}

/** How many positions below `length` satisfy `holds`. */
export function count(
  run: Execution,
  length: Term,
  holds: (k: Term) => Value,
  use: CountUse,
): Term {
  if (run.binders.length > 0) refuse("counting inside a callback");
  if (length === ZERO) return ZERO;
  const { v, body } = predicateOn(run, ZERO, length, holds);
  const holdsAt = (k: Term): Term => substitute(body, v, k);
  const upTo = (k: Term): Term => countOf(holdsAt, k);
  const total = upTo(length);
  if (run.counts.some((it) => it.total === total && it.use === use)) return total;
  run.state(and(le(ZERO, total), le(total, max(ZERO, length))), "");
  if (use === "round") {
    const last = sub(length, ONE);
    const step = eq(total, add(upTo(last), ite(holdsAt(last), ONE, ZERO)));
    run.state(and(implies(lt(ZERO, length), step), eq(upTo(ZERO), ZERO)), "unfolding");
  }
  const own = { total, length, holds: holdsAt, use };
  for (const other of use === "goal" || use === "duty" ? run.counts : []) {
    if (other.use === "rank" || other.use === "result")
      run.state(isAtMost(run, other, own), `monotone ${other.use}`);
    if (use === "duty" && (other.use === "result" || other.use === "other"))
      run.state(isAtMost(run, own, other), "bound from below");
  }
  run.counts.push(own);
  return total;
}

/**
 * The fact that counting is monotone: `a` is at most `b`, unless `a` has a longer range or counts
 * some position that `b` does not.
 */
function isAtMost(run: Execution, a: Count, b: Count): Term {
  const k = run.fresh("Int", "more");
  const countsMore = and(within(ZERO, k, a.length), a.holds(k), not(b.holds(k)));
  return or(le(a.total, b.total), lt(b.length, a.length), countsMore);
}

/** Whether `holds` at every position of the range. */
export function all(
  run: Execution,
  from: Term,
  to: Term,
  holds: (k: Term) => Value,
  hint: "" | "last" = "",
): Term {
  const { v, body } = run.bind(from, to, (k) => truthy(holds(k)));
  return body === NOTHING ? TRUE : forall(v, from, to, body as Term, hint);
}
