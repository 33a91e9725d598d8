/**
 * For the search for concrete inputs: terms without quantifiers, which say the same if no list is
 * longer than a bound. Numbers stay unbounded. No proof rests on this file.
 */
import { instanceOf } from "./patterns.ts";
import {
  add,
  and,
  elem,
  eq,
  ite,
  le,
  len,
  lt,
  num,
  or,
  rebuilt,
  sub,
  substitute,
  type Term,
  TooLarge,
  within,
  ZERO,
} from "./terms.ts";

/** The length of every string that is no literal. */
const TEXT_LENGTH = 2;

/** The terms of one search. More would need gigabytes, and the solver could not finish. */
const MOST_TERMS = 400_000;

export class Expansion {
  /** The bounds that the terms so far rest on. Whoever asserts them takes them out. */
  readonly bounds: Term[] = [];
  readonly positions: readonly Term[];
  readonly #done = new Map<Term, Term>();

  constructor(size: number) {
    this.positions = Array.from({ length: size }, (_, k) => num(k));
  }

  /** A string that is no literal. Each number has its own. */
  static textAt(position: number): string {
    return (36 * 23 + 1 + position).toString(36);
  }

  of(t: Term): Term {
    if (t.args.length === 0) return t;
    const isQuantifier = t.op === "forall" || t.op === "forall-names";
    const result = this.#done.get(t) ?? (isQuantifier ? this.#instances(t) : this.#inside(t));
    if (result.id > MOST_TERMS) throw new TooLarge();
    this.#done.set(t, result);
    return result;
  }

  #instances(quantifier: Term): Term {
    const { positions } = this;
    const [v, , ...range] = quantifier.args as readonly [Term, Term, Term, Term];
    if (quantifier.op === "forall") {
      this.bounds.push(this.of(le(sub(range[1], range[0]), num(positions.length))));
    }
    const values =
      quantifier.op === "forall"
        ? positions.map((k) => add(range[0], k))
        : range.flatMap((names) => positions.map((k) => elem(names, k)));
    return and(...values.map((it) => this.of(substitute(instanceOf(quantifier), v, it))));
  }

  #inside(t: Term): Term {
    const args = t.args.map((it) => this.of(it));
    const [names, name] = args as [Term, Term];
    const isAt = (k: Term): Term => and(lt(k, this.of(len(t.arg(0)))), eq(elem(names, k), name));
    if (t.op === "=" && names.sort === "Names") {
      const [a, b] = t.args as [Term, Term];
      const isSameAt = (k: Term): Term => or(le(len(a), k), eq(elem(a, k), elem(b, k)));
      return this.of(and(eq(len(a), len(b)), ...this.positions.map(isSameAt)));
    }
    switch (t.op === "app" && t.data) {
      case "has":
        return or(...this.positions.map(isAt));
      case "pos":
        return this.positions.reduceRight((rest, k) => ite(isAt(k), k, rest), num(-1));
      case "chars":
        return num(TEXT_LENGTH);
      case "len":
        this.bounds.push(within(ZERO, rebuilt(t, args), num(this.positions.length + 1)));
        return rebuilt(t, args);
      default:
        return rebuilt(t, args);
    }
  }
}
