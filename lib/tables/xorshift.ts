/**
 * The random numbers with which fast-check runs a property: xorshift128+ (Vigna, "Further
 * scramblings of Marsaglia's xorshift generators", 2017), seeded as the package pure-rand seeds it.
 * Version 5 of fast-check has no synchronous way to draw from a seed, and exports no generator.
 */

/** The polynomial that skips 2^64 numbers, lowest bits first. */
const JUMP = [0x635d2dff, 0x8a5cd789, 0x5c472f96, 0x121fd215];

/** What `new fc.Random` takes. */
class Xorshift {
  /** Two words of 64 bits, each with its high half first. */
  #state: Int32Array;

  constructor(state: ArrayLike<number>) {
    this.#state = Int32Array.from(state);
  }

  next(): number {
    const state = this.#state;
    const [aHigh, aLow, bHigh, bLow] = [state[0]!, state[1]!, state[2]!, state[3]!];
    const high = aHigh ^ ((aHigh << 23) | (aLow >>> 9));
    const low = aLow ^ (aLow << 23);
    state[0] = bHigh;
    state[1] = bLow;
    state[2] = high ^ bHigh ^ (high >>> 18) ^ (bHigh >>> 5);
    state[3] = low ^ bLow ^ ((low >>> 18) | (high << 14)) ^ ((bLow >>> 5) | (bHigh << 27));
    return (aLow + bLow) | 0;
  }

  /** The name of `next` in the first releases of fast-check 4. */
  unsafeNext(): number {
    return this.next();
  }

  jump(): void {
    let sum = new Int32Array(4);
    for (const word of JUMP) {
      for (let bit = 1; bit !== 0; bit <<= 1) {
        if (word & bit) sum = sum.map((it, at) => it ^ this.#state[at]!);
        this.next();
      }
    }
    this.#state = sum;
  }

  clone(): Xorshift {
    return new Xorshift(this.#state);
  }

  getState(): readonly number[] {
    return [...this.#state];
  }
}

/** Each call gives the numbers of the next run of `fc.assert(property, { seed })`. */
export function numbersOfRuns(seed: number): () => Xorshift {
  const numbers = new Xorshift([-1, ~seed, seed, 0]);
  return () => {
    numbers.jump();
    return numbers.clone();
  };
}
