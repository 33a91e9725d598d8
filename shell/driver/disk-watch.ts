/** Notices a disk that is slow, or hangs. */

/** A disk is slow if a write takes an election timeout, and hangs if it takes this many. */
const HANGING = 5;

/** What delayed a write, and for how long. */
export interface SlowWrite {
  readonly cause: "disk" | "event-loop";
  readonly ms: number;
}

/**
 * Times the writes to the log, to tell a slow or hanging disk from a blocked event loop. Each
 * `awake` is the time of an `AwakeClock`.
 */
export class DiskWatch {
  readonly #electionTimeout: number;
  /** When the write in flight began; null if there is none. */
  #writingSince: { readonly now: number; readonly awake: number } | null = null;

  constructor(electionTimeout: number) {
    this.#electionTimeout = electionTimeout;
  }

  writeBegins(now: number, awake: number): void {
    this.#writingSince = { now, awake };
  }

  /** Returns null unless the write took too long. */
  writeEnds(now: number, awake: number): SlowWrite | null {
    const since = this.#writingSince ?? { now, awake };
    this.#writingSince = null;
    const elapsed = now - since.now;
    const waited = awake - since.awake;
    if (elapsed <= this.#electionTimeout) return null;
    const blocked = elapsed - waited;
    // The awake clock also counts the beginning of each block.
    const isDisk = waited > this.#electionTimeout ? waited > blocked : blocked < elapsed / 10;
    return isDisk ? { cause: "disk", ms: waited } : { cause: "event-loop", ms: blocked };
  }

  /** The message for a disk that hangs; null if it does not. */
  hanging(awake: number): string | null {
    const elapsed = this.#writingSince === null ? 0 : awake - this.#writingSince.awake;
    if (elapsed <= HANGING * this.#electionTimeout) return null;
    const what = `the disk has not finished a write for ${Math.floor(elapsed)} ms`;
    const pool = "If the disk is sound, other work keeps Node's thread pool busy";
    return `${what}: wait, or fix the disk and start the server again. ${pool}`;
  }
}
