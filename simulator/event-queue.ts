/** What is going to happen in virtual time. Things of the same time happen in the order of `at`. */
export class EventQueue {
  now = 0;
  /** The next thing is the last. */
  readonly #items: { readonly time: number; readonly act: () => void }[] = [];

  /** Lets `act` happen `milliseconds` from now. */
  after(milliseconds: number, act: () => void): void {
    const time = this.now + Math.max(0, Math.ceil(milliseconds));
    let at = this.#items.length;
    while (at > 0 && (this.#items[at - 1] as { time: number }).time <= time) at--;
    this.#items.splice(at, 0, { time, act });
  }

  /** When the next thing happens. */
  get next(): number {
    return this.#items.at(-1)?.time ?? Number.POSITIVE_INFINITY;
  }

  /** Takes the next thing. */
  take(): () => void {
    return this.#items.pop()?.act ?? (() => {});
  }
}
