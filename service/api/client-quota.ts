/** A limited amount of something, of which one client address may hold at most half. */
export class ClientQuota {
  readonly #max: number;
  readonly #held = new Map<string, number>();
  #total = 0;

  constructor(max: number) {
    this.#max = max;
  }

  /** Gives `holder` this much more. Returns false, and gives nothing, if that is too much. */
  take(holder: string, amount: number): boolean {
    const held = (this.#held.get(holder) ?? 0) + amount;
    if (this.#total + amount > this.#max || held > Math.ceil(this.#max / 2)) return false;
    this.#held.set(holder, held);
    this.#total += amount;
    return true;
  }

  /** Takes back what `holder` was given. */
  give(holder: string, amount: number): void {
    const held = (this.#held.get(holder) ?? 0) - amount;
    if (held > 0) this.#held.set(holder, held);
    else this.#held.delete(holder);
    this.#total -= amount;
  }
}
