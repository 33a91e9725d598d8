/** A limited resource, of which one client may hold at most a share. */
export class ClientQuota {
  readonly #max: number;
  readonly #share: number;
  readonly #held = new Map<string, number>();
  #total = 0;

  constructor(max: number, share: number = Math.ceil(max / 2)) {
    this.#max = max;
    this.#share = share;
  }

  /** Reserves `amount` for `client`. Returns false, and reserves nothing, if that is too much. */
  take(client: string, amount: number): boolean {
    const held = (this.#held.get(client) ?? 0) + amount;
    if (this.#total + amount > this.#max || held > this.#share) return false;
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
