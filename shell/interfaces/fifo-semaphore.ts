/**
 * A semaphore that serves in the order of arrival. That of `effect` visits every waiter at each
 * release, so its queue takes quadratic time, and it lets small claims starve a large one.
 */
import * as Effect from "effect/Effect";

interface Claim {
  readonly place: number;
  readonly amount: number;
  wake: (() => void) | null;
}

export class FifoSemaphore {
  /** A change counts from the next release on. */
  max: number;
  /** By their places. An interrupted claim leaves a gap. */
  readonly #waiting = new Map<number, Claim>();
  #first = 0;
  #end = 0;
  #claimed = 0;
  #taken = 0;
  #isGrantDue = false;

  constructor(max: number) {
    this.max = max;
  }

  /** What is taken, and what is waited for. */
  get claimed(): number {
    return this.#claimed;
  }

  get hasWaiters(): boolean {
    return this.#waiting.size > 0;
  }

  /** Runs `effect` once `amount` is free. An amount above the maximum runs alone. */
  use<A, E>(amount: number, effect: Effect.Effect<A, E>): Effect.Effect<A, E> {
    return Effect.acquireUseRelease(
      Effect.sync(() => this.#claim(amount)),
      (claim) =>
        Effect.callback<A, E>((resume) => {
          if (this.#waiting.has(claim.place)) claim.wake = () => resume(effect);
          else resume(effect);
        }),
      (claim) => Effect.sync(() => this.#release(claim)),
    );
  }

  #claim(amount: number): Claim {
    const claim: Claim = { place: this.#end++, amount, wake: null };
    this.#claimed += amount;
    this.#waiting.set(claim.place, claim);
    if (this.#waiting.size === 1) this.#takeNext();
    return claim;
  }

  #release({ place, amount }: Claim): void {
    this.#claimed -= amount;
    if (!this.#waiting.delete(place)) this.#taken -= amount;
    if (this.#waiting.size === 0 || this.#isGrantDue) return;
    // Not at once: what has ended this claim, such as an abort, may be about to end the next.
    this.#isGrantDue = true;
    setImmediate(() => this.#grant());
  }

  #grant(): void {
    this.#isGrantDue = false;
    for (let claim = this.#takeNext(); claim !== null; claim = this.#takeNext()) claim.wake?.();
  }

  #takeNext(): Claim | null {
    while (this.#first < this.#end && !this.#waiting.has(this.#first)) this.#first++;
    const claim = this.#waiting.get(this.#first);
    if (claim === undefined) return null;
    if (this.#taken > 0 && this.#taken + claim.amount > this.max) return null;
    this.#waiting.delete(claim.place);
    this.#taken += claim.amount;
    return claim;
  }
}
