/**
 * Finds an invariant with braces and no `return`, such as `(s) => { s.balance >= 0; }`. Like one
 * that asserts, it returns nothing, but it does not throw for other numbers either.
 *
 * That shows only if it reads nothing but numbers, and uses those for arithmetic, `<` and `>`.
 * Nothing reveals the other side of a `===`, so any other use of a value ends the search.
 */
import { randomIntegers } from "../lib/tables/random-numbers.ts";

const TRIALS_PER_STATE = 12;
const SMALL = [-1, 0, 0.5, 1, 2, Number.NaN];
const ANY = [...SMALL, ...[-1, 1, 1].map((sign) => sign * Number.MAX_VALUE)];
/** A huge number could make a loop endless. Most invariants have thrown before so many trials. */
const SMALL_TRIALS = 100;

type Call = (...states: readonly unknown[]) => unknown;

export class UnusedComparisons {
  readonly #call: Call;
  readonly #below = randomIntegers(1);
  #trials = 0;
  #mayFail = false;
  #hasCompared = false;
  /** The stand-ins of this trial that were handed out, but neither read nor taken as a number. */
  readonly #unused = new Set<unknown>();

  constructor(call: Call) {
    this.#call = call;
  }

  offer(states: readonly unknown[], returned: unknown): void {
    this.#mayFail ||= returned !== undefined;
    for (let at = 0; at < TRIALS_PER_STATE; at++) this.#mayFail ||= this.#try(states);
  }

  get gap(): string | null {
    if (this.#mayFail || !this.#hasCompared) return null;
    return "it returns nothing, and does not throw even for wrong numbers. Is `return` missing?";
  }

  /** Whether the invariant fails for other numbers, or does something that might. */
  #try(states: readonly unknown[]): boolean {
    this.#trials++;
    try {
      const [state, before] = states.map((it) => this.#standInFor(it));
      this.#unused.delete(before);
      return this.#call(state, before) !== undefined || this.#unused.size > 0;
    } catch {
      return true;
    }
  }

  #standInFor(value: unknown): unknown {
    const isNumber = typeof value === "number";
    // Only plain numbers can be equal.
    if (isNumber && this.#trials % 2 === 1) return this.#oneOf(SMALL);
    if (!isNumber && (typeof value !== "object" || value === null)) giveUp();
    const get = (_: object, key: string | symbol): unknown => {
      this.#unused.delete(standIn);
      if (!isNumber) return this.#standInFor(Reflect.get(value as object, key));
      if (key !== Symbol.toPrimitive) giveUp();
      this.#hasCompared = true;
      return () => this.#oneOf(this.#trials > SMALL_TRIALS ? ANY : SMALL);
    };
    const standIn = new Proxy({}, { get, ...OTHER_USES });
    this.#unused.add(standIn);
    return standIn;
  }

  #oneOf(numbers: readonly number[]): number {
    return numbers[this.#below(numbers.length)] as number;
  }
}

function giveUp(): never {
  throw new TypeError("no comparison of numbers");
}

const OTHER_USES: ProxyHandler<object> = {
  has: giveUp,
  ownKeys: giveUp,
  getOwnPropertyDescriptor: giveUp,
  getPrototypeOf: giveUp,
};
