/** Random choices from a seeded source. Tokens and traces depend on how each draws its numbers. */

export class Chance {
  /** From 0 up to 1. */
  readonly next: () => number;

  constructor(next: () => number) {
    this.next = next;
  }

  happens(probability: number): boolean {
    return this.next() < probability;
  }

  below(end: number): number {
    return Math.floor(this.next() * end);
  }

  pick<const T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }

  shuffled<T>(items: readonly T[]): T[] {
    const keyed = items.map((item) => ({ item, key: this.next() }));
    return keyed.sort((a, b) => a.key - b.key).map(({ item }) => item);
  }
}
