/**
 * Chooses the patterns (triggers) by which Z3 instantiates quantifiers. Z3 matches a pattern
 * without arithmetic, so a quantifier that reads an array at `v` and at `v + 1` gets one copy for
 * each offset. All copies are logically equivalent.
 */
import {
  add,
  and,
  implies,
  ONE,
  rebuilt,
  sub,
  substitute,
  summandsOf,
  type Term,
  term,
  variable,
  within,
} from "./terms.ts";

/** What a quantifier says of one value of its variable. */
export function instanceOf(quantifier: Term): Term {
  const [v, body, from, to] = quantifier.args as readonly [Term, Term, Term, Term];
  return quantifier.op === "forall" ? implies(within(from, v, to), body) : body;
}

/**
 * Finds the function applications in `body` that can serve as patterns for `v`. They are grouped by
 * the argument that contains `v`, which must be `offset + v` or `offset - v`.
 */
function triggersOf(v: Term, body: Term, outer: readonly Term[]): ReadonlyMap<Term, Term[]> {
  const triggers = new Map<Term, Term[]>();
  const seen = new Set<Term>();
  const visit = (t: Term): void => {
    if (seen.has(t) || !t.free.includes(v)) return;
    seen.add(t);
    t.args.forEach(visit);
    if (t.op !== "app" || !t.free.every((it) => it === v || outer.includes(it))) return;
    const [argument, ...others] = t.args.filter((it) => it.free.includes(v)) as [Term, ...Term[]];
    const [first, ...more] = summandsOf(argument)[1].filter(([it]) => it.free.includes(v));
    if (others.length + more.length > 0 || first?.[0] !== v || Math.abs(first[1]) !== 1) return;
    triggers.set(argument, [...(triggers.get(argument) ?? []), t]);
  };
  visit(body);
  return triggers;
}

/** Whether a term is asserted (1), denied (-1), or either (0). */
type Polarity = number;

/** Adds patterns to the quantifiers in terms, and caches the results. */
export class Patterns {
  readonly #done = new Map<string, Term>();

  /** An equivalent term whose quantifiers are all `triggered`. */
  add(t: Term, polarity: Polarity = 1): Term {
    if (!t.isQuantified) return t;
    const key = `${t.id} ${polarity}`;
    const isQuantifier = t.op === "forall" || t.op === "forall-names";
    const result =
      this.#done.get(key) ?? (isQuantifier ? this.#copies(t, polarity) : this.#inside(t, polarity));
    this.#done.set(key, result);
    return result;
  }

  #inside(t: Term, polarity: Polarity): Term {
    const polarityAt = (position: number): Polarity => {
      if (t.op === "not") return -polarity;
      return t.op === "and" || (t.op === "ite" && t.sort === "Bool" && position > 0) ? polarity : 0;
    };
    const args = t.args.map((it, position) => this.add(it, polarityAt(position)));
    return rebuilt(t, args);
  }

  #copies(quantifier: Term, polarity: Polarity): Term {
    const v = quantifier.arg(0);
    const body = instanceOf(quantifier);
    // The solver replaces a negated `forall` by one witness, so it needs no pattern.
    const triggers = polarity < 0 ? [] : [...triggersOf(v, body, quantifier.free)];
    const copies = triggers.map(([argument, patterns]) => {
      const w = variable(v.sort);
      const by = argument === v ? w : solved(argument, v, w);
      const shifted = patterns.map((it) => substitute(it, v, by));
      return term("triggered", "Bool", [
        w,
        this.add(substitute(body, v, by), polarity),
        ...shifted,
      ]);
    });
    if (copies.length === 0) copies.push(term("triggered", "Bool", [v, this.add(body, polarity)]));
    if (quantifier.data === "last" && polarity >= 0) {
      copies.push(this.add(substitute(body, v, sub(quantifier.arg(3), ONE)), polarity));
    }
    return and(...copies);
  }
}

/** The value of `v` for which `argument`, which is `offset + v` or `offset - v`, is `w`. */
function solved(argument: Term, v: Term, w: Term): Term {
  const offset = sub(argument, v);
  return offset.free.includes(v) ? sub(add(argument, v), w) : sub(w, offset);
}
