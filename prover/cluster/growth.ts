/** Two cores side by side: whether they agree, or one has grown from the other. */
import { builtIn, named } from "../argument/argument.ts";
import { proved } from "../argument/grounds.ts";
import type { Clause } from "../interpreter/clauses.ts";
import { and, eq, implies, le, max, or, type Term, ZERO } from "../smt/terms.ts";
import { type Callable, merge, type Rec, rec, type Value } from "../symbolic/values.ts";
import type { Link } from "./link.ts";
import { anyCore } from "./states.ts";
import type { Instances } from "./tla-reader.ts";
import { anyInt, anyName, fieldAt, partOf, recordOf, termOf } from "./values.ts";

export const GROWS = "each step of the modules leads to a core that has grown";

/** The least core that has all of `g`, and all else of `h`. If `g` has grown to `h`, it is `h`. */
export function grown(g: Rec, h: Rec): Rec {
  const both = (key: string, join: (a: Term, b: Term) => Term): [string, Callable] => [
    key,
    (...args) => join(partOf(g, key, ...args), partOf(h, key, ...args)),
  ];
  const before = partOf(g, "lastCommitted");
  const entryOf = (key: string, isOld: Term, ...args: Value[]): Value =>
    merge(isOld, fieldAt(g, key, ...args), fieldAt(h, key, ...args));
  return rec({
    ...Object.fromEntries([
      ...["last", "stored", "termOnDisk"].map((key) => both(key, max)),
      ...["hasLeader", "isCommitted", "requested", "voted", "hasLed"].map((key) => both(key, or)),
    ]),
    entry: (t, i) => entryOf("entry", le(termOf(i), partOf(g, "last", t)), t, i),
    committed: (i) => entryOf("committed", le(termOf(i), before), i),
    lastCommitted: max(before, partOf(h, "lastCommitted")),
  });
}

/** The core at any time after it was `g`. */
export function anyLaterCore(link: Link, g: Rec): Rec {
  link.given(builtIn(GROWS), proved());
  return named("later", grown(g, anyCore("h")));
}

export interface Agreement {
  /** For arbitrary arguments, wherever the modules define a value. */
  readonly clauses: readonly Clause[];
  /** What these arguments are. */
  readonly instances: Instances;
}

/** That the cores `a` and `b` agree in all parts of `b`. `others` give further instances. */
export function agreement(link: Link, a: Rec, b: Rec, ...others: readonly Rec[]): Agreement {
  const p = anyName("p");
  const q = anyName("q");
  const t = anyInt("t");
  const u = anyInt("u");
  const i = anyInt("i");
  const part = (core: Rec, key: string, ...args: Value[]): Value =>
    link.within(() => fieldAt(core, key, ...args));
  const agree = (key: string, ...args: Value[]): Clause => [
    key,
    eq(termOf(part(a, key, ...args)), termOf(part(b, key, ...args))),
  ];
  const agreeUpTo = (end: Value, key: string, ...args: Value[]): Clause => {
    const entryIn = (core: Rec): Rec => recordOf(part(core, key, ...args));
    return [key, implies(le(i, termOf(end)), link.sameRecord(entryIn(a), entryIn(b)))];
  };
  const clauses = [
    agree("last", t),
    agree("hasLeader", t),
    agree("isCommitted", t, i),
    agree("stored", p, t),
    agree("requested", p, t, i, u),
    agree("voted", p, t, q),
    agree("termOnDisk", p),
    agreeUpTo(part(b, "last", t), "entry", t, i),
  ];
  const areNatural = and(...[t, u, i].map((it) => le(ZERO, it)));
  if (b.keys.includes("committed")) {
    clauses.push(agree("hasLed", p, t), agree("lastCommitted"));
    clauses.push(agreeUpTo(part(b, "lastCommitted"), "committed", i));
  }
  const stored = [a, b, ...others].map((it) => part(it, "stored", p, t));
  return {
    clauses: clauses.map(([label, holds]) => [label, implies(areNatural, holds)]),
    instances: { Server: [p, q, link.id], Term: [t, u], Index: [i, ...stored] },
  };
}
