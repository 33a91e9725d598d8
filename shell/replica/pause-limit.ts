/**
 * Decides when the default consistency check is switched off. The program has not asked for that
 * check, so it must not hold up commands again and again. But a slow digest that took little CPU
 * time shows only that the process stalled, and is not counted as a repeat.
 */
import { CHUNK } from "../interfaces/snapshot-source.ts";

export const MAX_PAUSE_MS = 50;
/** No processor can make and hash a text of so many bytes within `MAX_PAUSE_MS`. */
export const HOPELESS_BYTES: number = 128 * CHUNK;
/** The check ends at so many long pauses among so many digests. */
const REPEATS = { count: 3, among: 16 };

/** A time in which no command could be applied, and the characters that were hashed in it. */
export interface Pause {
  readonly ms: number;
  readonly chars: number;
  /** The CPU time that the process has used during the pause. */
  readonly cpuMs: number;
}

export class PauseLimit {
  #wereLong: readonly boolean[] = [];

  /** Called with the longest pause of each digest. Returns whether the check must end. */
  isExceededBy({ ms, chars, cpuMs }: Pause): boolean {
    const isLong = ms > MAX_PAUSE_MS;
    // A digest is dropped just after the limit, when its CPU time is still a little below that.
    const hasRun = cpuMs > MAX_PAUSE_MS / 2;
    this.#wereLong = [...this.#wereLong, isLong && hasRun].slice(-REPEATS.among);
    const isDueToSize = isLong && chars >= 16 * CHUNK;
    const risksElection = ms > 4 * MAX_PAUSE_MS && cpuMs > MAX_PAUSE_MS && chars >= CHUNK;
    return isDueToSize || risksElection || this.#wereLong.filter(Boolean).length >= REPEATS.count;
  }
}
