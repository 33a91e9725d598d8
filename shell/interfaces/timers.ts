/**
 * The timers that a kernel asks for, kept as deadlines, because nearly every message resets one.
 * Times are milliseconds of a clock that only goes forward.
 */
import { defaultTiming, type Timing } from "../../host/settings.ts";
import type { Event, Timer } from "../../kernel/index.ts";

export { defaultTiming, type Timing, validateTiming, withTiming } from "../../host/settings.ts";

/** All times. Those that are not given follow from the election timeout. */
export function timingOf(given: Partial<Timing> = {}): Timing {
  const { electionTimeout = defaultTiming.electionTimeout } = given;
  const scale = electionTimeout / defaultTiming.electionTimeout;
  const { heartbeatInterval = defaultTiming.heartbeatInterval * scale } = given;
  const { leaseDuration = defaultTiming.leaseDuration * scale } = given;
  return { ...given, electionTimeout, heartbeatInterval, leaseDuration };
}

const TIMERS: readonly Timer[] = ["lease", "heartbeat", "minimum-election", "election"];

export class Timers {
  readonly #timing: Timing;
  readonly #random: () => number;
  readonly #deadlines = new Map<Timer, number>();
  /** Until when a promise to a leader holds each timer back. */
  readonly #promised = new Map<Timer, number>();
  readonly #wallClock: () => number;
  /** What the wall clock showed when the lease timer started. */
  #leaseStart = 0;

  /** `random` gives numbers from 0 up to 1. `wallClock` goes on while the machine is suspended. */
  constructor(timing: Timing, random: () => number, wallClock: () => number = () => 0) {
    this.#timing = timing;
    this.#random = random;
    this.#wallClock = wallClock;
  }

  /** Arms `timer` at the time `now`. No later call lets it run out before `atLeast` has passed. */
  reset(timer: Timer, now: number, atLeast = 0): void {
    const promised = Math.max(this.#promised.get(timer) ?? now, now + atLeast);
    if (atLeast > 0) this.#promised.set(timer, promised);
    // The timer starts later instead of running longer, so election timeouts stay random.
    const start = Math.max(now, promised - this.#timing.electionTimeout);
    this.#deadlines.set(timer, start + this.#duration(timer));
    if (timer === "lease") this.#leaseStart = this.#wallClock();
  }

  /**
   * Whether the lease has run out. If so, its timer is no longer armed. The monotonic clock stands
   * still in a suspend, so the wall clock ends a lease too. If somebody sets that clock, in either
   * direction, the lease at worst ends early.
   */
  takeLease(now: number): boolean {
    if (!this.#deadlines.has("lease")) return false;
    const passed = this.#wallClock() - this.#leaseStart;
    if (passed < 0 || passed >= this.#timing.leaseDuration) return this.#deadlines.delete("lease");
    return this.#take("lease", now);
  }

  /** The event of a timer that has run out and is no longer armed then; null if none has. */
  takeDue(now: number): Event | null {
    const timer = TIMERS.find((it) => this.#take(it, now));
    return timer === undefined ? null : { kind: `${timer}-timeout` };
  }

  /** When to check the timers next. None expires earlier, whichever are reset meanwhile. */
  nextDeadline(now: number): number {
    // No timer is shorter than this, so none that is armed later is missed.
    const shortest = Math.min(this.#timing.heartbeatInterval, this.#timing.leaseDuration);
    return Math.min(now + shortest, ...this.#deadlines.values());
  }

  #take(timer: Timer, now: number): boolean {
    const isDue = (this.#deadlines.get(timer) ?? Number.POSITIVE_INFINITY) <= now;
    if (isDue) this.#deadlines.delete(timer);
    return isDue;
  }

  #duration(timer: Timer): number {
    const { electionTimeout, heartbeatInterval, leaseDuration } = this.#timing;
    if (timer === "lease") return leaseDuration;
    if (timer === "heartbeat") return heartbeatInterval;
    return timer === "election" ? electionTimeout * (1 + this.#random()) : electionTimeout;
  }
}
