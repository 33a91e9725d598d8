/** The digests of one replica: at which checkpoints it takes them, and when it has time to. */
import type { LogIndex } from "../../kernel/index.ts";
import type { CheckpointReport } from "../interfaces/replica-report.ts";
import type { Restored, Step } from "./apply-entry.ts";
import { type DigestList, MAX_DIGESTS } from "./digests.ts";

/** After a digest, the next waits so many times as long as it took. */
const REST_FACTOR = 50;

/** A digest that the host has made; `digest` is null if the machine gave no text. */
export interface Digested {
  readonly index: LogIndex;
  readonly digest: string | null;
  /** The time that it took from the event loop. */
  readonly ms: number;
}

export interface Digesting<S> {
  /** Names the way in which digests are made; null if none can be compared. */
  readonly scheme: () => string | null;
  /** The program has chosen the digest, so a quorum that has another one stops this replica. */
  readonly isBinding: boolean;
  /** Begins a digest, for `digested`. */
  readonly begin: (at: Restored<S>) => void;
}

export class Checkpoints<S> {
  readonly #digesting: Digesting<S> | null;
  readonly #leastRest: number;
  /** Whether a state stays as it is while later commands are applied. */
  readonly #keepsStates: boolean;
  #own: DigestList = [];
  /** The latest checkpoint, until its digest begins. A replica that is short of time skips some. */
  #due: Restored<S> | null = null;
  /** When the next digest may begin; never while one is being made. */
  #restsUntil = Number.NEGATIVE_INFINITY;
  #hasChanged: boolean;
  /** The last checkpoint that was applied. */
  last: LogIndex = 0;

  constructor(
    digesting: Digesting<S> | null,
    leastRest: number,
    start: LogIndex,
    keepsStates = true,
  ) {
    this.#keepsStates = keepsStates;
    this.#digesting = digesting;
    this.#leastRest = leastRest;
    this.#hasChanged = start > 0;
  }

  applied({ at, outcome, mark }: Step<S, unknown>): void {
    if (outcome !== undefined) this.#hasChanged = true;
    if (mark !== "checkpoint") return;
    this.last = at.index;
    this.#hasChanged = false;
    this.#due = this.#digesting && at;
  }

  /** A snapshot has replaced the state. */
  installed(): void {
    this.#own = [];
    this.#due = null;
    this.#hasChanged = true;
  }

  /**
   * Called before the machine gets a command. Returns false if that must wait for a digest, which
   * reads the state.
   */
  freeState(now: number): boolean {
    if (this.#keepsStates) return true;
    // It is now or never, and the leader's rest has ended a little earlier than this one.
    this.work(now + this.#leastRest / 2);
    this.#due = null;
    return this.#restsUntil !== Number.POSITIVE_INFINITY;
  }

  isRested(now: number): boolean {
    return now >= this.#restsUntil;
  }

  /** Begins the digest of the latest checkpoint, if it is time to. */
  work(now: number): void {
    const due = this.#due;
    if (due === null || !this.isRested(now)) return;
    this.#due = null;
    if (!this.#digesting?.scheme()) return;
    this.#restsUntil = Number.POSITIVE_INFINITY;
    this.#digesting.begin(due);
  }

  digested({ index, digest, ms }: Digested, now: number): void {
    this.#restsUntil = now + Math.max(this.#leastRest, REST_FACTOR * ms);
    if (digest !== null) this.#own = [...this.#own, [index, digest] as const].slice(-MAX_DIGESTS);
  }

  /** Null if this replica takes no digests. */
  report(now: number): CheckpointReport | null {
    const scheme = this.#digesting?.scheme() ?? null;
    if (scheme === null) return null;
    const wantsNext = this.#hasChanged && this.#due === null && this.isRested(now);
    return { scheme, digests: this.#own, wantsNext };
  }
}
