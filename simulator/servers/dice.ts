/** Choices from a stream of random numbers. */
export class Dice {
  readonly next: () => number;

  constructor(next: () => number) {
    this.next = next;
  }

  below(end: number): number {
    return Math.floor(this.next() * end);
  }

  chance(probability: number): boolean {
    return this.next() < probability;
  }

  one<const T>(of: readonly T[]): T {
    return of[this.below(of.length)] as T;
  }
}
