/** The time of a server, and how its parts wait for a change without polling. */
import type { Cancel } from "./task.ts";

export interface Clock {
  /** Milliseconds, which never go back. */
  readonly now: () => number;
  readonly after: (ms: number, act: () => void) => Cancel;
}

/** Node would run a timer with a longer delay at once. */
const LONGEST_DELAY = 2 ** 31 - 1;

/** It looks up the global functions at each call, so the fake timers of a test replace them. */
export const systemClock: Clock = {
  now: () => performance.now(),
  after: (ms, act) => {
    const timer = setTimeout(act, Math.min(ms, LONGEST_DELAY));
    return () => clearTimeout(timer);
  },
};

/** Tells those who wait that something may have changed. */
export class News {
  readonly #listeners = new Set<() => void>();

  listen(listener: () => void): Cancel {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  tell(): void {
    if (this.#listeners.size === 0) return;
    // A copy, because a listener may begin to wait again at once.
    for (const listener of [...this.#listeners]) if (this.#listeners.has(listener)) listener();
  }
}

/** Something to wait for. Only `news` can make it true. */
export interface Condition {
  readonly news: News;
  readonly holds: () => boolean;
}

/**
 * Calls `then` when `condition` holds, or after `ms`. That is never before it has returned, so that
 * a loop of waits leaves the event loop its turns. `then` gets the time waited, which is at most
 * `ms` even if the event loop was blocked.
 */
export function wait(
  clock: Clock,
  ms: number,
  condition: Condition,
  then: (waitedMs: number) => void,
): Cancel {
  const beganAt = clock.now();
  const delay = condition.holds() ? Math.min(1, ms) : ms;
  const stopTimer = clock.after(delay, () => {
    stopListening();
    then(delay);
  });
  const cancel = (): void => {
    stopListening();
    stopTimer();
  };
  const stopListening = condition.news.listen(() => {
    if (!condition.holds()) return;
    cancel();
    then(Math.min(clock.now() - beganAt, ms));
  });
  return cancel;
}

/** Whether `condition` holds now, or comes to hold within `ms`. */
export async function holdsWithin(
  clock: Clock,
  ms: number,
  condition: Condition,
): Promise<boolean> {
  if (!condition.holds()) await new Promise((done) => wait(clock, ms, condition, done));
  return condition.holds();
}

/** Waits until `work` has ended, but at most `ms`. */
export async function atMost(clock: Clock, ms: number, work: Promise<unknown>): Promise<void> {
  const { promise: timeout, resolve } = Promise.withResolvers<void>();
  const stopTimer = clock.after(ms, resolve);
  await Promise.race([work, timeout]).finally(stopTimer);
}

/** Waits for `ms`, or until `signal` aborts. */
export async function sleep(clock: Clock, ms: number, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) return;
  const { promise: aborted, resolve } = Promise.withResolvers<unknown>();
  signal?.addEventListener("abort", resolve);
  await atMost(clock, ms, aborted);
  signal?.removeEventListener("abort", resolve);
}
