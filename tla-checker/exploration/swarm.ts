/**
 * The random choices of one walk, in the style of swarm testing: each walk gives each disjunct its
 * own weight. With equal weights, actions that are always enabled (a timeout, a crash) would
 * interrupt every long exchange of messages, in every walk.
 */
import type { BranchOrder } from "../evaluator/machine.ts";

/** The weights of two disjuncts differ by this factor at most. */
const SPREAD = 100;

export class SwarmOrder implements BranchOrder {
  private readonly random: () => number;
  private readonly weights = new Map<object, number>();

  constructor(random: () => number) {
    this.random = random;
  }

  /** Each disjunct draws an exponential delay with its weight as the rate. */
  disjuncts<T extends object>(all: readonly T[]): readonly T[] {
    return all
      .map((it) => ({ it, delay: -Math.log(1 - this.random()) / this.weightOf(it) }))
      .sort((a, b) => a.delay - b.delay)
      .map(({ it }) => it);
  }

  /** A Fisher-Yates shuffle. */
  elements<T>(all: readonly T[]): readonly T[] {
    const shuffled = all.slice();
    for (let i = 1; i < all.length; i++) {
      const j = Math.floor(this.random() * (i + 1));
      shuffled[i] = shuffled[j] as T;
      shuffled[j] = all[i] as T;
    }
    return shuffled;
  }

  private weightOf(disjunct: object): number {
    const weight = this.weights.get(disjunct) ?? SPREAD ** this.random();
    this.weights.set(disjunct, weight);
    return weight;
  }
}
