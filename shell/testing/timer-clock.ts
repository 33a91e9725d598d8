/**
 * A clock that keeps step with the global timers, whether they are real or fake. `node:test` fakes
 * no monotonic clock. So this one skips ahead whenever a timer shows that more time has passed.
 */

import type { Clock } from "../base/clock.ts";
import { systemClock } from "../base/clock.ts";
import type { Cancel } from "../base/task.ts";
export function timerClock(): Clock {
  let [latest, skipped] = [Number.NEGATIVE_INFINITY, 0];
  /** Never goes back, although `performance.now()` does when a test switches its timers. */
  const now = (atLeast = latest): number => {
    const reading = performance.now() + skipped;
    latest = Math.max(latest, atLeast, reading);
    skipped += latest - reading;
    return latest;
  };
  const after = (ms: number, act: () => void): Cancel => {
    const due = now() + ms;
    const cancel = systemClock.after(ms, () => {
      // `node:test` runs a timer again if its callback has called `setImmediate`.
      cancel();
      now(due);
      act();
    });
    return cancel;
  };
  return { now, after };
}
