/** The search for values that satisfy terms, with short lists. No proof rests on this file. */
import type { Z3Package } from "../../lib/z3.ts";
import { Expansion } from "./expansion.ts";
import { Script } from "./script.ts";
import { Session } from "./session.ts";
import { and, le, num, type Term } from "./terms.ts";

/** The value of each closed term. A string is its text, and a list of names some number. */
export type Model = (t: Term) => number | boolean | string;

/** The steps of the solver that some searches may still take together. */
export interface Budget {
  left: number;
}

export class Search {
  readonly #budget: Budget;
  readonly #session: Session;
  readonly #script = new Script("inputs");
  readonly #expansion: Expansion;
  /** The integers that a reader will see. */
  readonly #numbers = new Set<Term>();
  readonly #seen = new Set<Term>();

  /** No list is longer than `size`. */
  constructor(z3: Z3Package, size: number, seed: number, budget: Budget) {
    this.#budget = budget;
    this.#expansion = new Expansion(size);
    this.#session = new Session(z3, { isForProof: false, seed });
  }

  get positions(): readonly Term[] {
    return this.#expansion.positions;
  }

  assume(t: Term): void {
    const text = this.#textOf(t);
    this.#session.send(`(assert ${text})`);
  }

  /** Calls `read` with a model in which `t` holds too, with small numbers if it can. Else null. */
  find<T>(t: Term, steps: number, read: (model: Model) => T): T | null {
    const session = this.#session;
    const text = this.#textOf(t);
    const isUpTo = (from: number, to: number): string =>
      this.#textOf(and(...[...this.#numbers].map((it) => and(le(num(from), it), le(it, num(to))))));
    const tries = [isUpTo(0, 9), isUpTo(0, 2 ** 32), isUpTo(-(2 ** 32), 2 ** 32)];
    session.send(`(push)(assert ${text})`);
    let found: T | null = null;
    for (const bound of this.#isSat(steps) ? tries : []) {
      session.send(`(push)(assert ${bound})`);
      if (this.#isSat(steps)) found = read(this.#model());
      session.send("(pop)");
      if (found !== null) break;
    }
    session.send("(pop)");
    return found;
  }

  close(): void {
    this.#session.close();
  }

  #isSat(steps: number): boolean {
    // To Z3, a limit of 0 is none.
    if (this.#budget.left <= 0) return false;
    const result = this.#session.check(Math.min(steps, this.#budget.left));
    this.#budget.left -= result.steps;
    return result.answer === "sat";
  }

  /** Tells the solver all that the text needs. */
  #textOf(t: Term): string {
    const expanded = this.#expansion.of(t);
    this.#script.assert(and(...this.#expansion.bounds.splice(0)));
    this.#collect(expanded);
    const text = this.#script.textOf(expanded);
    this.#session.send(this.#script.take());
    return text;
  }

  #collect(t: Term): void {
    if (this.#seen.has(t)) return;
    this.#seen.add(t);
    const isInput = t.op === "app" && t.sort === "Int" && `${t.data}`.includes(".");
    if (isInput && !`${t.data}`.includes("!")) this.#numbers.add(t);
    for (const it of t.args) this.#collect(it);
  }

  #model(): Model {
    const { literals } = this.#script;
    const values = new Map<Term, number>();
    const others: number[] = [];
    const value = (t: Term): number => {
      if (!values.has(t)) values.set(t, this.#valueOf(t, value));
      return values.get(t) as number;
    };
    return (t) => {
      const it = value(this.#expansion.of(t));
      if (t.sort !== "Str") return t.sort === "Bool" ? it !== 0 : it;
      if (it < 0 && -1 - it < literals.length) return literals[-1 - it] as string;
      if (!others.includes(it)) others.push(it);
      return Expansion.textAt(others.indexOf(it));
    };
  }

  /** Truth is 1. */
  #valueOf(t: Term, value: (t: Term) => number): number {
    const arg = (position: number): number => value(t.arg(position));
    switch (t.op) {
      case "const":
        return t.sort === "Str"
          ? Number(/\d+/.exec(this.#script.textOf(t))?.[0]) * -1
          : Number(t.data);
      case "sum": {
        const [constant = 0, ...factors] = t.data as readonly number[];
        return factors.reduce((sum, factor, at) => sum + factor * arg(at), constant);
      }
      case "div":
        return Math.floor(arg(0) / (t.data as number));
      case "<=0":
        return Number(arg(0) <= 0);
      case "not":
        return 1 - arg(0);
      case "and":
        return Number(t.args.every((it) => value(it) === 1));
      case "ite":
        return arg(arg(0) === 1 ? 1 : 2);
      case "=":
        return Number(arg(0) === arg(1));
      case "app":
        return this.#applied(t, value);
      default:
        throw new Error(`a ${t.op} has no value`);
    }
  }

  /** What the solver was never told of may be anything, so it is the simplest. */
  #applied(t: Term, value: (t: Term) => number): number {
    const name = t.data as string;
    if (!this.#script.isDeclared(name))
      return t.sort === "Names" ? UNKNOWN_NAMES : Number(name.includes("?"));
    const args = t.args.map((it) => {
      const n = value(it);
      return it.sort === "Bool" ? `${n === 1}` : n < 0 ? `(- ${-n})` : `${n}`;
    });
    if (name === "len" && value(t.arg(0)) === UNKNOWN_NAMES) return 0;
    const text = args.length > 0 ? `(|${name}| ${args.join(" ")})` : `|${name}|`;
    const answer = this.#session.send(`(eval ${text} :completion true)`);
    const n = t.sort === "Bool" ? Number(answer === "true") : Number(answer.replace(/[() ]/g, ""));
    return name === "len" && (n < 0 || n > this.positions.length) ? 0 : n;
  }
}

const UNKNOWN_NAMES = Number.MIN_SAFE_INTEGER;
