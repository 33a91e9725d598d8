/** Lemmas about counts, on which quorums rest. Z3 checks the base and the step of each. */
import { by, type Premise, type Sentence, sentence } from "../argument/argument.ts";
import { ABOVE, DEFINITION, hypothesis, proved } from "../argument/grounds.ts";
import {
  add,
  and,
  elem,
  eq,
  every,
  implies,
  ite,
  le,
  lt,
  not,
  ONE,
  pos,
  type Term,
  TRUE,
  within,
  ZERO,
} from "../smt/terms.ts";
import { countOf } from "../symbolic/searching.ts";
import type { Arr, Value } from "../symbolic/values.ts";
import type { Link, LinkCase } from "./link.ts";
import { anyInt, termOf, unknown } from "./values.ts";

export type NameSet = (id: Value) => Term;
type Holds = (position: Term) => Term;

/** The definition of a count, at `k`. */
function unfolds(a: Holds, k: Term): Premise {
  const next = eq(countOf(a, add(k, ONE)), add(countOf(a, k), ite(a(k), ONE, ZERO)));
  const both = and(eq(countOf(a, ZERO), ZERO), implies(le(ZERO, k), next));
  return by(sentence("a count begins at 0, and rises where its test holds", both), DEFINITION);
}

export const always: Holds = () => TRUE;

const isBounded = (a: Holds, n: Term): Sentence =>
  sentence("a count is in its range", within(ZERO, countOf(a, n), add(n, ONE)));

export const countsAll = (n: Term): Sentence =>
  sentence("all positions count", eq(countOf(always, n), n));

/** Two disjoint sets of positions below `n` have at most `n` elements together. */
export function meet(a: Holds, b: Holds, n: Term): Sentence {
  const areApart = every(ZERO, n, (k) => not(and(a(k), b(k))));
  return sentence("large sets meet", implies(areApart, le(add(countOf(a, n), countOf(b, n)), n)));
}

const without =
  (a: Holds, x: Term): Holds =>
  (k) =>
    and(a(k), not(eq(k, x)));

function removes(a: Holds, x: Term, n: Term): Sentence {
  const fewer = add(countOf(without(a, x), n), ite(lt(x, n), ONE, ZERO));
  return sentence(
    "a position less counts one less",
    implies(and(le(ZERO, x), a(x)), eq(countOf(a, n), fewer)),
  );
}

const EMBEDS = "a set counts as many as one that is embedded in it";

/**
 * If `f` maps the positions of `b` below `m` one-to-one to positions of `a` below `n`, then `a` has
 * at least as many positions as `b`.
 */
function embeds(b: Holds, m: Term, a: Holds, n: Term, f: Holds): Sentence {
  const isInto = every(ZERO, m, (j) => implies(b(j), and(within(ZERO, f(j), n), a(f(j)))));
  const isOneToOne = every(ZERO, m, (j) => every(ZERO, j, (i) => not(eq(f(i), f(j)))));
  return sentence(EMBEDS, implies(and(isInto, isOneToOne), le(countOf(b, m), countOf(a, n))));
}

const LENGTH = "the length of a list";

export const COUNTING_CASE: LinkCase = {
  title: "lemmas about counts",
  explore(link) {
    const a = unknown("a", "Bool");
    const b = unknown("b", "Bool");
    const f = unknown("f", "Int");
    const k = anyInt("k");
    const n = anyInt("n");
    const x = anyInt("x");
    link.given(sentence("k and n are lengths", and(le(ZERO, k), le(ZERO, n))), DEFINITION);
    const induction = (
      claim: (at: Term) => Sentence,
      from: Premise[],
      ...more: Sentence[]
    ): void => {
      link.show(claim(ZERO), { from, baseOf: LENGTH });
      const hypotheses = [claim(k), ...more].map((it) => by(it, hypothesis(LENGTH)));
      link.show(claim(add(k, ONE)), { from: [...hypotheses, ...from] });
    };
    induction((at) => isBounded(a, at), [unfolds(a, k)]);
    induction(countsAll, [unfolds(always, k)]);
    induction((at) => meet(a, b, at), [unfolds(a, k), unfolds(b, k)]);
    induction((at) => removes(a, x, at), [unfolds(a, k), unfolds(without(a, x), k)]);
    // This induction is for all `a` at once, so its step may assume the claim of another set too.
    induction(
      (at) => embeds(b, at, a, n, f),
      [unfolds(b, k), by(isBounded(a, n), ABOVE), by(removes(a, f(k), n), ABOVE)],
      embeds(b, k, without(a, f(k)), n, f),
    );
  },
};

export const inList =
  (names: Arr, set: NameSet): Holds =>
  (k) =>
    set(names.at(k));

/** Assumes `embeds` for two maps from `from` to `to`: by equal names, and by equal positions. */
export function givenEmbeddings(link: Link, from: Arr, p: NameSet, to: Arr, q: NameSet): void {
  const byName: Holds = (k) => pos(termOf(to.names), elem(termOf(from.names), k));
  const b = inList(from, p);
  const a = inList(to, q);
  link.given(embeds(b, from.length, a, to.length, byName), proved());
  const isInto = every(ZERO, from.length, (k) => implies(b(k), a(k)));
  const isLess = le(countOf(b, from.length), countOf(a, to.length));
  link.given(sentence(EMBEDS, implies(and(le(from.length, to.length), isInto), isLess)), proved());
}
