/** Symbolic values of TLA+. Numbers, names and records are those of the kernel's prover. */
import type { Term } from "../smt/terms.ts";
import { merge, refuse, type Value } from "../symbolic/values.ts";

/** A function on the set with the name `domain`. */
export class Fn {
  readonly domain: string;
  readonly at: (argument: Value) => Tla;

  constructor(domain: string, at: Fn["at"]) {
    this.domain = domain;
    this.at = at;
  }
}

/** Its positions count from 1. */
export class Sequence {
  readonly length: Term;
  readonly at: (position: Term) => Tla;

  constructor(length: Term, at: Sequence["at"]) {
    this.length = length;
    this.at = at;
  }
}

/** A set. If it is one of tuples, `factors` may name the sets of their parts. */
export class Members {
  readonly has: (element: Tla) => Term;
  readonly factors: readonly string[] | undefined;

  constructor(has: Members["has"], factors?: readonly string[]) {
    this.has = has;
    this.factors = factors;
  }
}

/** An array is a tuple, and a JavaScript function a set of servers. */
export type Tla = Value | Fn | Sequence | Members | readonly Tla[];

export const isTuple = (value: Tla): value is readonly Tla[] => Array.isArray(value);

/** `IF when THEN yes ELSE no`, for values of one kind. */
export function choice(when: Term, yes: Tla, no: Tla): Tla {
  if (yes instanceof Fn && no instanceof Fn) {
    return new Fn(yes.domain, (x) => choice(when, yes.at(x), no.at(x)));
  }
  if (yes instanceof Sequence && no instanceof Sequence) {
    const length = merge(when, yes.length, no.length) as Term;
    return new Sequence(length, (i) => choice(when, yes.at(i), no.at(i)));
  }
  return merge(when, plain(yes), plain(no));
}

export function notRead(what: string): never {
  return refuse(`in TLA+, ${what}`);
}

export function plain(value: Tla): Value {
  const isPlain = ![Fn, Sequence, Members, Array].some((it) => value instanceof it);
  return isPlain ? (value as Value) : notRead("a function, a sequence or a set here");
}
