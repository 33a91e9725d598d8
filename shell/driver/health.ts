/**
 * Whether a server participates. It pauses while its disk hangs, and stops permanently once it is
 * quarantined. A diverged replica still participates in Raft, but serves no clients.
 */
import type { LogFunction } from "../interfaces/log.ts";

/** A disk is slow if a write takes an election timeout, and hangs if it takes this many. */
const HANGING = 5;

/** What delayed a write, and for how long. */
export interface SlowWrite {
  readonly cause: "disk" | "event-loop";
  readonly ms: number;
}

/** Each `awake` is the time of an `AwakeClock`. */
export class Health {
  readonly #electionTimeout: number;
  readonly #log: LogFunction;
  /** When the write in flight began; null if there is none. */
  #writingSince: { readonly now: number; readonly awake: number } | null = null;
  #hanging: string | null = null;
  #quarantined: string | null = null;
  #divergence: string | null = null;

  constructor(electionTimeout: number, log: LogFunction) {
    this.#electionTimeout = electionTimeout;
    this.#log = log;
  }

  /** Why the server does not participate although it runs; null if it does. */
  get unavailableReason(): string | null {
    return this.#quarantined ?? this.#hanging;
  }

  get isQuarantined(): boolean {
    return this.#quarantined !== null;
  }

  /** Returns false if the server was quarantined already. */
  quarantine(why: string): boolean {
    if (this.#quarantined !== null) return false;
    this.#quarantined = why;
    this.#log("error", "condemned", `takes no part any more: ${why}`);
    return true;
  }

  /** Why it serves nobody; null if its replica has not diverged. */
  get divergence(): string | null {
    return this.#divergence;
  }

  /** Takes the replica's verdict. Returns the new `divergence` if it began or ended. */
  diverges(how: string | null): string | null | undefined {
    if ((how === null) === (this.#divergence === null)) return undefined;
    this.#divergence = how;
    if (how === null) this.#log("info", "diverged", "serves again: it has the state of the others");
    else this.#log("error", "diverged", `serves nobody: ${this.#divergence}`);
    return this.#divergence;
  }

  writeBegins(now: number, awake: number): void {
    this.#writingSince = { now, awake };
  }

  /** Returns null unless the write took too long. */
  writeEnds(now: number, awake: number): SlowWrite | null {
    const since = this.#writingSince ?? { now, awake };
    this.#writingSince = null;
    const [elapsed, waited] = [now - since.now, awake - since.awake];
    if (elapsed <= this.#electionTimeout) return null;
    const blocked = elapsed - waited;
    // The awake clock also counts the beginning of each block.
    const isDisk = waited > this.#electionTimeout ? waited > blocked : blocked < elapsed / 10;
    return isDisk ? { cause: "disk", ms: waited } : { cause: "event-loop", ms: blocked };
  }

  /**
   * Returns the reason if the disk has just begun to hang. Heartbeats need no disk, so such a
   * leader would lead for ever and commit nothing. It stops sending, and another one is elected.
   */
  beginsToHang(awake: number): string | null {
    const elapsed = this.#writingSince === null ? 0 : awake - this.#writingSince.awake;
    const isHanging = elapsed > HANGING * this.#electionTimeout;
    if (isHanging === (this.#hanging !== null)) return null;
    const what = `the disk has not finished a write for ${~~elapsed} ms`;
    this.#hanging = isHanging ? `${what}: wait, or mend the disk and start the server again` : null;
    if (this.#hanging === null) {
      this.#log("info", "disk", "takes part again: the disk has finished its write");
    } else this.#log("error", "disk", `takes no part: ${this.#hanging}`);
    return this.#hanging;
  }
}
