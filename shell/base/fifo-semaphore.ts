/**
 * A semaphore that serves in the order of arrival. That of `effect` visits every waiter at each
 * release, so its queue takes quadratic time, and it lets small claims starve a large one.
 */

export interface Claim {
  readonly place: number;
  readonly amount: number;
  isTaken: boolean;
  wake: (() => void) | null;
}

export class FifoSemaphore {
  /** A change counts from the next release on. */
  max: number;
  /** By their places. A claim that is released early leaves a gap. */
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

  /**
   * A claim that is not taken at once is woken in its turn. An amount above the maximum is granted
   * when nothing else is taken.
   */
  claim(amount: number): Claim {
    const isTaken = this.#waiting.size === 0 && this.#hasRoom(amount);
    const claim: Claim = { place: isTaken ? -1 : this.#end++, amount, isTaken, wake: null };
    this.#claimed += amount;
    if (isTaken) this.#taken += amount;
    else this.#waiting.set(claim.place, claim);
    return claim;
  }

  #hasRoom(amount: number): boolean {
    return this.#taken === 0 || this.#taken + amount <= this.max;
  }

  release({ place, amount, isTaken }: Claim): void {
    this.#claimed -= amount;
    if (isTaken) this.#taken -= amount;
    else this.#waiting.delete(place);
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
    if (claim === undefined || !this.#hasRoom(claim.amount)) return null;
    claim.isTaken = true;
    this.#waiting.delete(claim.place);
    this.#taken += claim.amount;
    return claim;
  }
}
