/**
 * Whether a server takes part. It does not while its disk hangs, and never again once its data is
 * in doubt. While its replica has diverged, it takes part in Raft but serves nobody.
 */
import type { LogFunction } from "./log.ts";

/** A disk is slow if a write takes an election timeout, and hangs if it takes so many. */
const HANGING = 5;

/** What is known of one server. */
export class Health {
  readonly #electionTimeout: number;
  readonly #tell: LogFunction;
  /** When the write in flight began; null if there is none. */
  #writingSince: number | null = null;
  #hanging: string | null = null;
  #condemned: string | null = null;
  #divergence: string | null = null;

  constructor(electionTimeout: number, tell: LogFunction) {
    this.#electionTimeout = electionTimeout;
    this.#tell = tell;
  }

  /** Why the server takes no part although it runs; null if it does. */
  get trouble(): string | null {
    return this.#condemned ?? this.#hanging;
  }

  /** Whether it takes no part any more. */
  get isCondemned(): boolean {
    return this.#condemned !== null;
  }

  /** Returns false if it was condemned before. */
  condemn(why: string): boolean {
    if (this.#condemned !== null) return false;
    this.#condemned = why;
    this.#tell("error", "condemned", `takes no part any more: ${why}`);
    return true;
  }

  /** Why it serves nobody; null if its replica has not diverged. */
  get divergence(): string | null {
    return this.#divergence;
  }

  /** Takes the verifier's verdict. Gives the new `divergence` if it began or ended. */
  diverges(how: string | null): string | null | undefined {
    if ((how === null) === (this.#divergence === null)) return undefined;
    this.#divergence = how;
    if (how === null) this.#tell("info", "diverged", "serves again: the others agree with it");
    else this.#tell("error", "diverged", `serves nobody: ${this.#divergence}`);
    return this.#divergence;
  }

  writeBegins(now: number): void {
    this.#writingSince = now;
  }

  /** Gives how long the write took, if that is too long; else null. */
  writeEnds(now: number): number | null {
    const elapsed = now - (this.#writingSince ?? now);
    this.#writingSince = null;
    return elapsed > this.#electionTimeout ? elapsed : null;
  }

  /**
   * Looks whether the disk hangs. Gives the reason if that is new. Heartbeats need no disk, so a
   * leader would lead for ever, and commit nothing. Its silence lets another one be elected.
   */
  beginsToHang(now: number): string | null {
    const elapsed = this.#writingSince === null ? 0 : now - this.#writingSince;
    const isHanging = elapsed > HANGING * this.#electionTimeout;
    if (isHanging === (this.#hanging !== null)) return null;
    this.#hanging = isHanging ? `the disk has not finished a write for ${~~elapsed} ms` : null;
    if (this.#hanging === null) {
      this.#tell("info", "disk", "takes part again: the disk has finished its write");
    } else this.#tell("error", "disk", `takes no part: ${this.#hanging}`);
    return this.#hanging;
  }
}
