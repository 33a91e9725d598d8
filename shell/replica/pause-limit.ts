/**
 * When the default consistency check ends. Nobody has asked for it, so it must not hold up commands
 * again and again. But a slow digest that took little CPU time shows only a stall of the process.
 */
import { CHUNK } from "../interfaces/snapshot-source.ts";

export const MAX_PAUSE_MS = 50;
/** No processor makes and hashes a text of so many bytes in that time. */
export const HOPELESS_BYTES: number = 128 * CHUNK;
/** The check ends at so many long pauses among so many digests. */
const REPEATS = { count: 3, among: 16 };

/** A time in which no command could be applied, and the characters that were hashed in it. */
export interface Pause {
  readonly ms: number;
  readonly chars: number;
  /** How much of it the process has run. */
  readonly cpuMs: number;
}

export class PauseLimit {
  #wereLong: readonly boolean[] = [];

  /** Takes the longest pause of each digest. */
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
