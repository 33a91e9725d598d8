/** The choices of one move, made from one number that fast-check drew. */
import { randomIntegers } from "../../../../lib/tables/random-numbers.ts";

export class Draw {
  /** A whole number from 0 up to the argument, which is left out. */
  readonly below: (limit: number) => number;

  constructor(seed: number) {
    this.below = randomIntegers(seed);
  }

  oneIn(times: number): boolean {
    return this.below(times) === 0;
  }

  /** One of `items`. There must be one. */
  of<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }

  /** The result of one of `makers`, each with its weight. */
  weighted<T>(...makers: readonly (readonly [weight: number, make: () => T])[]): T {
    let rest = this.below(makers.reduce((sum, [weight]) => sum + weight, 0));
    for (const [weight, make] of makers) {
      rest -= weight;
      if (rest < 0) return make();
    }
    throw new RangeError("nothing has a weight");
  }

  /** A number from `least` to `most`: usually one of `edges` or of these two, or next to one. */
  near(edges: readonly number[], least: number, most: number): number {
    if (this.oneIn(5)) return least + this.below(most - least + 1);
    const number = this.of([...edges, ...edges, least, most]) + this.of([-1, 0, 0, 1]);
    return Math.max(least, Math.min(most, number));
  }

  shuffled<T>(items: readonly T[]): T[] {
    const rest = [...items];
    return items.map(() => rest.splice(this.below(rest.length), 1)[0] as T);
  }
}
