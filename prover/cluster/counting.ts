/**
 * What the modules assume of quorums, and `quorums.ts` of the contract's text. It rests on
 * lemmas about counts. Z3 checks the base and the step of the induction for each.
 */
import * as shapes from "../raft/shapes.ts";
import {
  add,
  and,
  app,
  elem,
  eq,
  every,
  forAllNames,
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
import type { Arr, Callable, Rec, Value } from "../symbolic/values.ts";
import type { Link } from "./link.ts";
import { anyInt, type LinkCase } from "./stage.ts";

type Holds = (position: Term) => Term;

/** The definition of a count, at `k`. */
function unfolds(a: Holds, k: Term): Term {
  const next = eq(countOf(a, add(k, ONE)), add(countOf(a, k), ite(a(k), ONE, ZERO)));
  return and(eq(countOf(a, ZERO), ZERO), implies(le(ZERO, k), next));
}

const isBounded = (a: Holds, n: Term): Term => within(ZERO, countOf(a, n), add(n, ONE));

const countsAll = (n: Term): Term =>
  eq(
    countOf(() => TRUE, n),
    n,
  );

/** Two sets that count more than there are positions share one. */
function meet(a: Holds, b: Holds, n: Term): Term {
  const areApart = every(ZERO, n, (k) => not(and(a(k), b(k))));
  return implies(areApart, le(add(countOf(a, n), countOf(b, n)), n));
}

const without =
  (a: Holds, x: Term): Holds =>
  (k) =>
    and(a(k), not(eq(k, x)));

function removes(a: Holds, x: Term, n: Term): Term {
  const fewer = add(countOf(without(a, x), n), ite(lt(x, n), ONE, ZERO));
  return implies(and(le(ZERO, x), a(x)), eq(countOf(a, n), fewer));
}

/** If `f` takes the positions of `b` to different ones of `a`, then `a` counts as many. */
function embeds([b, m]: readonly [Holds, Term], [a, n]: readonly [Holds, Term], f: Holds): Term {
  const isInto = every(ZERO, m, (j) => implies(b(j), and(within(ZERO, f(j), n), a(f(j)))));
  const isOneToOne = every(ZERO, m, (j) => every(ZERO, j, (i) => not(eq(f(i), f(j)))));
  return implies(and(isInto, isOneToOne), le(countOf(b, m), countOf(a, n)));
}

const lemmas: LinkCase = {
  title: "lemmas about counts",
  explore(link) {
    const [a, b] = ["a", "b"].map(
      (it): Holds =>
        (k) =>
          app(it, "Bool", [k]),
    ) as [Holds, Holds];
    const f: Holds = (k) => app("f", "Int", [k]);
    const [k, n, x] = ["k", "n", "x"].map(anyInt) as [Term, Term, Term];
    link.run.assume(and(le(ZERO, k), le(ZERO, n)));
    const induction = (label: string, claim: (at: Term) => Term, ...given: Term[]): void => {
      link.show(`${label}: the base`, claim(ZERO), and(...given));
      link.show(`${label}: the step`, claim(add(k, ONE)), and(claim(k), ...given));
    };
    induction("a count is in its range", (at) => isBounded(a, at), unfolds(a, k));
    induction(
      "all positions count",
      countsAll,
      unfolds(() => TRUE, k),
    );
    induction("large sets meet", (at) => meet(a, b, at), unfolds(a, k), unfolds(b, k));
    induction(
      "a position less",
      (at) => removes(a, x, at),
      unfolds(a, k),
      unfolds(without(a, x), k),
    );
    // This induction is for all `a` at once, so its step may assume the claim of another set too.
    const less = without(a, f(k));
    const ofLess = embeds([b, k], [less, n], f);
    const given = [unfolds(b, k), isBounded(a, n), removes(a, f(k), n)];
    link.show("an embedding: the base", embeds([b, ZERO], [a, n], f), and(...given));
    link.show(
      "an embedding: the step",
      embeds([b, add(k, ONE)], [a, n], f),
      and(embeds([b, k], [a, n], f), ofLess, ...given),
    );
  },
};

const anyMembers = (name: string): Rec => shapes.configuration.any(name, []) as Rec;
const anySet =
  (name: string): Callable =>
  (id) =>
    app(name, "Bool", [id as Term]);
const listOf = (members: Rec, key: string): Arr => members.raw(key) as Arr;
const inList =
  (list: Arr, set: Callable): Holds =>
  (k) =>
    set(list.at(k)) as Term;

/** Instances of `embeds`: a list's positions go to the same ones, or to those of the same names. */
function assumeEmbeddings(
  link: Link,
  [from, p]: readonly [Arr, Callable],
  [to, q]: readonly [Arr, Callable],
): void {
  const byName: Holds = (k) => pos(to.names as Term, elem(from.names as Term, k));
  const counts = [
    [inList(from, p), from.length],
    [inList(to, q), to.length],
  ] as const;
  link.run.assume(embeds(...counts, byName), "counting");
  const isInto = every(ZERO, from.length, (k) => implies(counts[0][0](k), counts[1][0](k)));
  const isLess = le(countOf(...counts[0]), countOf(...counts[1]));
  link.run.assume(implies(and(le(from.length, to.length), isInto), isLess), "counting");
}

const isQuorum = (link: Link, members: Value, set: Callable): Term =>
  link.holds("terms.isQuorum", members, set);

const near: LinkCase = {
  title: "the quorums of near configurations meet",
  counts: true,
  explore(link) {
    const [c, d, p, q] = [anyMembers("c"), anyMembers("d"), anySet("P"), anySet("Q")];
    const voters = listOf(c, "voters");
    link.run.assume(forAllNames((id) => not(and(p(id) as Term, q(id) as Term))));
    link.run.assume(meet(inList(voters, p), inList(voters, q), voters.length), "counting");
    link.run.assume(isQuorum(link, c, p));
    link.show("those of one configuration meet", not(isQuorum(link, c, q)));
    for (const key of ["voters", "outgoingVoters"])
      assumeEmbeddings(link, [listOf(d, key), q], [voters, q]);
    link.show("those of two meet", not(isQuorum(link, d, q)), link.holds("terms.areNear", c, d));
  },
};

const monotone: LinkCase = {
  title: "a quorum has a member, may grow, and does not depend on the order of voters",
  counts: true,
  explore(link) {
    const [c, d, p, q] = [anyMembers("c"), anyMembers("d"), anySet("P"), anySet("Q")];
    const voters = listOf(c, "voters");
    link.run.assume(isQuorum(link, c, p));
    link.show("it has voters", lt(ZERO, voters.length));
    const isEmpty = forAllNames((id) => not(p(id) as Term));
    const [counted, all] = [inList(voters, p), (): Term => TRUE];
    const given = [meet(counted, all, voters.length), countsAll(voters.length)];
    link.show("it has a member", not(isEmpty), and(...given));
    for (const key of ["voters", "outgoingVoters"])
      assumeEmbeddings(link, [listOf(c, key), p], [listOf(d, key), q]);
    link.run.assume(forAllNames((id) => implies(p(id) as Term, q(id) as Term)));
    link.show(
      "a larger set is one of the same voters",
      link.goal("terms.isQuorum", d, q),
      link.holds("cluster/members.haveSameVoters", c, d),
    );
  },
};

export const COUNTING_CASES: readonly LinkCase[] = [lemmas, near, monotone];
