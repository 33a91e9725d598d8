/** A limited resource, of which one client address may hold at most half. */
export class ClientQuota {
  readonly #max: number;
  readonly #held = new Map<string, number>();
  #total = 0;

  constructor(max: number) {
    this.#max = max;
  }

  /** Reserves `amount` for `client`. Returns false, and reserves nothing, if that is too much. */
  take(client: string, amount: number): boolean {
    const held = (this.#held.get(client) ?? 0) + amount;
    if (this.#total + amount > this.#max || held > Math.ceil(this.#max / 2)) return false;
    this.#held.set(client, held);
    this.#total += amount;
    return true;
  }

  release(client: string, amount: number): void {
    const held = (this.#held.get(client) ?? 0) - amount;
    if (held > 0) this.#held.set(client, held);
    else this.#held.delete(client);
    this.#total -= amount;
  }
}
