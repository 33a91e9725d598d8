/** Two cores side by side: whether they agree, or one has grown from the other. */

import type { Clause } from "../raft/subject.ts";
import { and, eq, implies, le, max, or, type Term, ZERO } from "../smt/terms.ts";
import { type Callable, merge, type Rec, rec, truthy, type Value } from "../symbolic/values.ts";
import type { Link } from "./link.ts";
import { anyInt, anyName, higher } from "./stage.ts";
import { termOf } from "./states.ts";
import type { Instances } from "./tla-reader.ts";

export const partOf = (core: Value, key: string, ...args: Value[]): Term =>
  ((core as Rec).raw(key) as Callable)(...args) as Term;

/** The least core that has all of `g`, and all else of `h`. If `g` has grown to `h`, it is `h`. */
export function grown(g: Rec, h: Rec): Rec {
  const both = (key: string, join: (a: Term, b: Term) => Term): [string, Callable] => [
    key,
    (...args) => join(partOf(g, key, ...args), partOf(h, key, ...args)),
  ];
  const [before, after] = [g.raw("lastCommitted"), h.raw("lastCommitted")] as [Term, Term];
  const entryOf = (key: string, isOld: Term, ...args: Value[]): Value =>
    merge(isOld, partOf(g, key, ...args), partOf(h, key, ...args));
  return rec({
    ...Object.fromEntries([
      ...["last", "stored", "termOnDisk"].map((key) => both(key, max)),
      ...["hasLeader", "isCommitted", "requested", "voted", "hasLed"].map((key) => both(key, or)),
    ]),
    entry: (t, i) => entryOf("entry", le(termOf(i), partOf(g, "last", t)), t, i),
    committed: (i) => entryOf("committed", le(termOf(i), before), i),
    lastCommitted: max(before, after),
  });
}

export interface Agreement {
  /** For arbitrary arguments, wherever the modules define a value. */
  readonly clauses: readonly Clause[];
  /** What these arguments are. */
  readonly instances: Instances;
}

/** That the cores `a` and `b` agree in all parts of `b`. `others` give further instances. */
export function agreement(link: Link, a: Rec, b: Rec, ...others: readonly Rec[]): Agreement {
  const [p, q] = ["p", "q"].map(anyName) as [Term, Term];
  const [t, u, i] = ["t", "u", "i"].map(anyInt) as [Term, Term, Term];
  const parts = (key: string, ...args: Value[]): [Term, Term] =>
    link.within(() => [partOf(a, key, ...args), partOf(b, key, ...args)]);
  const sameEntry = (last: Term, key: string, ...args: Value[]): Term =>
    implies(le(i, last), link.sameRecord(...(parts(key, ...args) as Value[] as [Rec, Rec])));
  const same = (key: string, ...args: Value[]): Clause => {
    const [x, y] = parts(key, ...args);
    return [key, x.sort === "Int" ? eq(x, y) : eq(truthy(x), truthy(y))];
  };
  const ofCore: Clause[] = [
    ...[same("last", t), same("hasLeader", t), same("isCommitted", t, i), same("stored", p, t)],
    ...[same("requested", p, t, i, u), same("voted", p, t, q), same("termOnDisk", p)],
    ["entry", sameEntry(parts("last", t)[1], "entry", t, i)],
  ];
  const ofHistory = (last = b.raw("lastCommitted") as Term): Clause[] => [
    same("hasLed", p, t),
    ["lastCommitted", eq(a.raw("lastCommitted") as Term, last)],
    ["committed", sameEntry(last, "committed", i)],
  ];
  const areNatural = and(...[t, u, i].map((it) => le(ZERO, it)));
  const all = [...ofCore, ...(b.keys.includes("committed") ? ofHistory() : [])];
  const stored = link.within(() => [a, b, ...others].map((it) => partOf(it, "stored", p, t)));
  return {
    clauses: all.map(([label, holds]) => [label, implies(areNatural, holds)]),
    instances: { Server: [p, q, link.id], Term: [t, u], Index: [i, ...stored].map(higher) },
  };
}
