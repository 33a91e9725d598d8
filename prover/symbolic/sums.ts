/**
 * Sums over a range. Each is a difference of two prefix sums. The solver cannot do induction, so
 * this file states a few facts about sums that would need it.
 */
import {
  add,
  and,
  app,
  eq,
  implies,
  ite,
  le,
  lt,
  not,
  ONE,
  or,
  replaced,
  sub,
  substitute,
  type Term,
  within,
  ZERO,
} from "../smt/terms.ts";
import type { Execution, Sum } from "./execution.ts";
import { NOTHING, refuse, type Value } from "./values.ts";

const anyPosition = (): Term => app("position", "Int");

/** The fact that `other` equals the part of `own` from `start` on, unless a summand differs. */
function agree(run: Execution, own: Sum, start: Term, other: Sum): Term {
  const [k, length] = [run.fresh("Int", "differs"), sub(other.to, other.from)];
  const isSame = eq(own.valueAt(add(start, k)), other.valueAt(add(other.from, k)));
  const part = sub(own.upTo(add(start, length)), own.upTo(start));
  const isPart = eq(part, sub(other.upTo(other.to), other.upTo(other.from)));
  return or(lt(length, ZERO), isPart, and(within(ZERO, k, length), not(isSame)));
}

export function sum(run: Execution, from: Term, to: Term, summand: (k: Term) => Value): Term {
  if (run.binders.length > 0) refuse("a sum inside a callback");
  const { v, body } = run.bind(from, to, (k) => run.expect(summand(k), "Int"));
  if (body === NOTHING) return ZERO;
  const valueAt = (k: Term): Term => substitute(body as Term, v, k);
  // Sums with the same summand share one SMT function for their prefix sums.
  const upTo = (k: Term): Term => app(`sum${valueAt(anyPosition()).id}`, "Int", [k]);
  const own = { from, to, valueAt, upTo };
  const [second, last, k] = [add(from, ONE), sub(to, ONE), run.fresh("Int", "negative")];
  const facts = [
    ...[from, last].map((it) => eq(upTo(add(it, ONE)), add(upTo(it), valueAt(it)))),
    implies(le(second, to), or(le(upTo(second), upTo(to)), lt(valueAt(k), ZERO))),
  ];
  for (const other of run.mode === "claim" ? run.sums : []) {
    const atTheEnd = sub(to, sub(other.to, other.from));
    facts.push(agree(run, own, other.from, other), agree(run, own, atTheEnd, other));
  }
  run.state(and(...facts), "sums");
  run.sums.push(own);
  return ite(run.decide(lt(to, from)), ZERO, sub(upTo(to), upTo(from)));
}

/**
 * What one call of a `reduce` adds. If JavaScript may round, that depends on the `accumulator`,
 * which is a new symbol in each `reduce`. But two of them that calculate alike, from the same start
 * and offset, also round alike. So the result names the accumulator after the calculation.
 */
export function withNamedAccumulator(
  gain: Term,
  accumulator: Term,
  place: readonly [start: Term, offset: Term, position: Term],
): Term {
  const named = (name: string): Term => replaced(gain, accumulator, app(name, "Int", place));
  return named(`accumulator${substitute(named("accumulator"), place[2], anyPosition()).id}`);
}
