import { AsyncResource } from "node:async_hooks";

/** The inputs of a driver. All that arrive in one turn of the event loop are one batch. */
export class Inbox<A> {
  #inputs: A[] = [];
  #handle: ((batch: readonly A[]) => void) | null = null;
  readonly #lossy = new Map<string, number>();

  /** Drops `input` if `max` of its kind wait already. No other input takes their room. */
  offerLossy(input: A, kind: string, max: number): boolean {
    const waiting = this.#lossy.get(kind) ?? 0;
    if (waiting >= max) return false;
    this.#lossy.set(kind, waiting + 1);
    return this.offer(input);
  }

  readonly offer = (input: A): boolean => {
    if (this.#inputs.push(input) === 1 && this.#handle !== null) setImmediate(this.#deliver);
    return true;
  };

  /** Gives the waiting inputs to `handle` now, and each later batch. */
  deliverTo(handle: (batch: readonly A[]) => void): void {
    // Or a batch would see the `AsyncLocalStorage` of whichever caller came first.
    this.#handle = AsyncResource.bind(handle);
    this.#deliver();
  }

  readonly #deliver = (): void => {
    const batch = this.#inputs;
    this.#inputs = [];
    this.#lossy.clear();
    if (batch.length > 0) this.#handle?.(batch);
  };
}
