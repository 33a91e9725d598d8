/** Makes one print at a time, in slices, and keeps that work to a small share of the time. */
import { Meter, type Steps } from "./fingerprint.ts";
import type { Print } from "./seal.ts";
import type { Held, Sealer } from "./sealer.ts";

/** The pause after a round's print, as a multiple of its duration. That makes 1 % of the time. */
const REST_FACTOR = 100;
const LEAST_REST_MS = 1000;
/** The same after a print for a reader. A second one follows it. */
const READER_REST_FACTOR = 400;
/** The least that a value and a print cost. In virtual time nothing else is known. */
const MS_PER_VALUE = 0.00004;
const MS_PER_PRINT = 0.02;

export interface Clocks {
  /** The time of the server, in milliseconds. */
  readonly now: () => number;
  /** A clock that also runs while the server works. */
  readonly stopwatch: () => number;
}

export type Printed = { readonly print: Print } | { readonly error: unknown };

interface Job {
  readonly steps: Steps<Print>;
  readonly meter: Meter;
  readonly done: (result: Printed) => void;
  ms: number;
  slices: number;
}

export class Printer<S> {
  /** How long the last print has taken. */
  ms = 0;
  /** Whether it has needed only one slice. */
  isQuick = true;
  readonly #sealer: Sealer<S>;
  readonly #clocks: Clocks;
  #job: Job | undefined;
  #measuredMs = 0;
  #endedAt = Number.NEGATIVE_INFINITY;

  constructor(sealer: Sealer<S>, clocks: Clocks) {
    this.#sealer = sealer;
    this.#clocks = clocks;
  }

  get isBusy(): boolean {
    return this.#job !== undefined;
  }

  /** How long the next round must wait after the last print. */
  get restMs(): number {
    return Math.max(LEAST_REST_MS, REST_FACTOR * this.ms);
  }

  /** The milliseconds since the last print has ended. */
  get idleMs(): number {
    return this.#clocks.now() - this.#endedAt;
  }

  get hasTimeForReader(): boolean {
    return this.isQuick && this.idleMs >= READER_REST_FACTOR * this.ms;
  }

  /** Makes the first slice at once. */
  begin(held: Held<S>, from: string, done: (result: Printed) => void): void {
    const meter = new Meter();
    this.#job = { steps: this.#sealer.print(held, meter, from), meter, done, ms: 0, slices: 0 };
    this.slice();
  }

  slice(): void {
    const job = this.#job as Job;
    const began = this.#clocks.stopwatch();
    let result: Printed | undefined;
    try {
      const step = job.steps.next();
      if (step.done) result = { print: step.value };
    } catch (error) {
      result = { error };
    }
    job.ms += this.#clocks.stopwatch() - began;
    this.isQuick = result !== undefined && job.slices === 0;
    job.slices++;
    if (result !== undefined) this.#end(job, result);
  }

  cancel(): void {
    this.#job = undefined;
  }

  #end({ meter, ms, done }: Job, result: Printed): void {
    // The lesser of two measures, because one stall of a busy computer must not put off seals.
    const measured = Math.min(ms, this.#measuredMs);
    this.ms = Math.max(MS_PER_PRINT + meter.values * MS_PER_VALUE, measured);
    this.#measuredMs = ms;
    this.#endedAt = this.#clocks.now();
    this.#job = undefined;
    done(result);
  }
}
