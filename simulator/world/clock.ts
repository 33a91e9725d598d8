/** The clocks of one computer, as functions of the simulation's time. All are in milliseconds. */

/** 1 January 2030. */
const EPOCH = 1_893_456_000_000;

export class Clock {
  rate = 1;
  isSuspended = false;
  #since = 0;
  #shown = 0;
  #wallOffset: number;

  /** The wall clock is wrong by `error`. */
  constructor(error = 0) {
    this.#wallOffset = EPOCH + error;
  }

  /** It stands still in a suspend. */
  monotonic(now: number): number {
    return this.#shown + (this.isSuspended ? 0 : Math.max(0, now - this.#since) * this.rate);
  }

  wall(now: number): number {
    return Math.floor(this.#wallOffset + this.monotonic(now));
  }

  setRate(now: number, rate: number): void {
    this.#shown = this.monotonic(now);
    this.#since = now;
    this.rate = rate;
  }

  suspend(now: number): void {
    this.setRate(now, this.rate);
    this.isSuspended = true;
  }

  /** The wall clock jumps by `slept`. */
  resume(now: number, slept: number): void {
    this.#since = now;
    this.#wallOffset += slept;
    this.isSuspended = false;
  }
}
