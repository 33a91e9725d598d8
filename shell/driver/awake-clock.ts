/** The time by which requests and disks are judged. */
import type { Timing } from "../../host/index.ts";

/**
 * The most heartbeat intervals that `AwakeClock` counts between two batches. The driver is woken
 * once in each interval, and may be late by half of one. A longer gap means that it was blocked.
 */
const LONGEST_GAP = 1.5;

/**
 * A clock that stands still while the event loop is blocked or the process is paused. No answer can
 * arrive then, so that time says nothing about a disk or a peer.
 */
export class AwakeClock {
  readonly #longestGapMs: number;
  #last: number;
  /** Milliseconds since the start. */
  now = 0;

  constructor({ heartbeatInterval }: Timing, now: number) {
    this.#longestGapMs = LONGEST_GAP * heartbeatInterval;
    this.#last = now;
  }

  /** The driver runs at the time `now` of the host's clock. */
  advance(now: number): void {
    this.now += Math.min(now - this.#last, this.#longestGapMs);
    this.#last = now;
  }
}
