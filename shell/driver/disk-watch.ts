/** Notices a disk that is slow, or hangs. */

/** A disk is slow if a write takes an election timeout, and hangs if it takes this many. */
const HANGING = 5;

/** What delayed a write, and for how long. */
export interface SlowWrite {
  readonly cause: "disk" | "event-loop";
  readonly ms: number;
}

/** A moment by the driver's clock, and by its `AwakeClock`. */
export interface Moment {
  readonly now: number;
  readonly awake: number;
}

/** Tells a slow disk from a blocked event loop, for a write that took over an election timeout. */
export function causeOfSlowWrite(began: Moment, ended: Moment, electionTimeout: number): SlowWrite {
  const elapsed = ended.now - began.now;
  const waited = ended.awake - began.awake;
  const blocked = elapsed - waited;
  // The awake clock also counts the beginning of each block.
  const isDisk = waited > electionTimeout ? waited > blocked : blocked < elapsed / 10;
  return isDisk ? { cause: "disk", ms: waited } : { cause: "event-loop", ms: blocked };
}

/** The message for a disk that hangs; null if it does not. `began` is null without a write. */
export function whyHanging(
  began: Moment | null,
  awake: number,
  electionTimeout: number,
): string | null {
  const elapsed = began === null ? 0 : awake - began.awake;
  if (elapsed <= HANGING * electionTimeout) return null;
  const what = `the disk has not finished a write for ${Math.floor(elapsed)} ms`;
  const pool = "If the disk is sound, other work keeps Node's thread pool busy";
  return `${what}: wait, or fix the disk and start the server again. ${pool}`;
}
