/** Future events in virtual time. Events of the same time run in insertion order. */
export class EventQueue {
  now = 0;
  /** Sorted by descending time. */
  readonly #items: { readonly time: number; readonly act: () => void }[] = [];

  after(milliseconds: number, act: () => void): void {
    const time = this.now + Math.max(0, Math.ceil(milliseconds));
    let at = this.#items.length;
    while (at > 0 && (this.#items[at - 1] as { time: number }).time <= time) at--;
    this.#items.splice(at, 0, { time, act });
  }

  get next(): number {
    return this.#items.at(-1)?.time ?? Number.POSITIVE_INFINITY;
  }

  take(): () => void {
    return this.#items.pop()?.act ?? (() => {});
  }
}
