/**
 * A queue that is longer than its clients' patience serves only requests whose clients are about to
 * leave. So once a client gives up on a busy server, requests that have waited long are refused,
 * which is quick. Patient clients never start this.
 */

/** A request waits so long only at a busy server. */
const BUSY_WAIT_MS = 10;
const LONG_WAIT_MS = 100;
/** For how long a sign of load counts. */
const MEMORY_MS = 2000;
/** After so long, the clients must show again that they are impatient. */
const LONGEST_MS = 10_000;

export class LoadShedder {
  #busyUntil = -Infinity;
  #activeUntil = -Infinity;
  #abandonedAt = -Infinity;

  get isActive(): boolean {
    return performance.now() < this.#activeUntil;
  }

  /** A client has left without its answer. */
  abandoned(): void {
    const now = performance.now();
    if (now >= this.#busyUntil) return;
    this.#abandonedAt = now;
    this.#activeUntil = now + MEMORY_MS;
  }

  /** Notes how long a request has waited to begin, and returns whether to refuse it. */
  sheds(waitedMs: number): boolean {
    if (waitedMs > BUSY_WAIT_MS) this.#busyUntil = performance.now() + MEMORY_MS;
    if (waitedMs <= LONG_WAIT_MS || !this.isActive) return false;
    this.#activeUntil = Math.min(this.#busyUntil, this.#abandonedAt + LONGEST_MS);
    return true;
  }
}
