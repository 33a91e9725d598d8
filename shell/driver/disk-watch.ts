/**
 * Times what a server cannot go on without: the writes to its log, and the read of a snapshot for a
 * rebuild. It tells a slow or hanging disk from a blocked event loop.
 */
import type { Snapshot } from "../../kernel/index.ts";

/** A disk is slow if a write takes an election timeout, and hangs if it takes this many. */
const HANGING = 5;
/** A read gets one more millisecond for each so many bytes. */
const SLOWEST_BYTES_A_MS = 5_000;

/** What delayed a write, and for how long. */
export interface SlowWrite {
  readonly cause: "disk" | "event-loop";
  readonly ms: number;
}

interface Read {
  readonly snapshot: Snapshot;
  readonly since: number;
  readonly bytes: number;
}

/** Each `awake` is the time of an `AwakeClock`. */
export class DiskWatch {
  readonly #electionTimeout: number;
  /** When the write in flight began; null if there is none. */
  #writingSince: { readonly now: number; readonly awake: number } | null = null;
  #reading: Read | null = null;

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

  readBegins(snapshot: Snapshot, bytes: number, awake: number): void {
    this.#reading = { snapshot, bytes, since: awake };
  }

  readEnds(snapshot: Snapshot): void {
    if (this.#reading?.snapshot === snapshot) this.#reading = null;
  }

  /** The message for a disk that hangs; null if it does not. */
  hanging(awake: number): string | null {
    const patience = HANGING * this.#electionTimeout;
    const writing = awake - (this.#writingSince?.awake ?? awake);
    if (writing > patience) return hangingText("the disk has not finished a write", writing);
    if (this.#reading === null) return null;
    const { since, bytes } = this.#reading;
    const reading = awake - since;
    if (reading <= patience + bytes / SLOWEST_BYTES_A_MS) return null;
    return hangingText("the disk has not finished a read", reading);
  }
}

function hangingText(what: string, ms: number): string {
  return `${what} for ${Math.floor(ms)} ms: wait, or mend the disk and start the server again`;
}
