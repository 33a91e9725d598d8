/** The timers and the I/O of one run of a server, which end with it. */

import type { Clock } from "./clock.ts";
import type { Cancel } from "./task.ts";
export class Lifetime {
  readonly clock: Clock;
  readonly #ended = new AbortController();
  readonly #timers = new Set<Cancel>();
  readonly #work = new Set<Promise<unknown>>();
  /** Aborts at the end. */
  readonly signal: AbortSignal = this.#ended.signal;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** As `Clock.after`, but the end cancels the timer. */
  readonly after: Clock["after"] = (ms, act) => {
    if (this.signal.aborted) return () => {};
    const cancel = (): void => {
      this.#timers.delete(cancel);
      stopTimer();
    };
    const stopTimer = this.clock.after(ms, () => {
      this.#timers.delete(cancel);
      act();
    });
    this.#timers.add(cancel);
    return cancel;
  };

  /** The end waits for `work`, so that nothing is written after a file is closed or unlocked. */
  track<A>(work: Promise<A>): Promise<A> {
    const forget = (): void => void this.#work.delete(work);
    this.#work.add(work);
    work.then(forget, forget);
    return work;
  }

  async end(): Promise<void> {
    this.#ended.abort();
    for (const cancel of this.#timers) cancel();
    while (this.#work.size > 0) await Promise.allSettled(this.#work);
  }
}
