/** The digests of one replica: at which checkpoints it takes them, and when it has time to. */
import type { LogIndex } from "../../kernel/index.ts";
import type { CheckpointReport } from "../interfaces/replica-report.ts";
import type { Restored, Step } from "../outcomes/apply-entry.ts";
import type { Range } from "../outcomes/ledger.ts";
import { type DigestList, lastCompared, MAX_DIGESTS } from "./digests.ts";

/** After a digest, the next waits so many times as long as it took. */
const REST_FACTOR = 50;
/**
 * The same for a range that the leader asks for. The rest is shorter, because a range that one
 * replica skips is not compared in this pass.
 */
const RANGE_REST_FACTOR = 4;

/** A digest that the host has made; `digest` is null if the machine gave no text. */
export interface Digested {
  readonly index: LogIndex;
  readonly digest: string | null;
  /** For how long making the digest has occupied the event loop. */
  readonly ms: number;
  /** If only one range of the state was hashed: where the next one begins; "" after the last. */
  readonly next?: string;
}

export interface Digesting<S> {
  /** Names the way in which digests are made; null if none can be compared. */
  readonly scheme: () => string | null;
  /** The program has chosen the digest, so a quorum that has another one stops this replica. */
  readonly isBinding: boolean;
  /** The check has ended, because its digests took too long. */
  readonly hasEnded?: boolean;
  /** The last digest has thrown, so there may never be one to compare. */
  readonly hasThrown?: boolean;
  /** Each digest covers one range of the state. A *pass* is a series that covers them all. */
  readonly hasRanges?: true;
  /** Begins a digest. Its result is later passed to `Checkpoints.digested`. */
  readonly begin: (at: Restored<S>, from: string) => void;
  /** Stops reading the state for a digest that has begun. That digest ends without a result. */
  abandon?(): void;
}

interface Due<S> {
  readonly at: Restored<S>;
  /** Null if the leader has named no range of this scheme: then the first one is a whole pass. */
  readonly from: string | null;
  /** A promotion waits for this digest, so it needs no rest before it. */
  readonly isUrgent: boolean;
}

/** What the digests of a peer say about its state. */
export type Evidence = "equal" | "differs" | "missing";

export class Checkpoints<S> {
  readonly #digesting: Digesting<S> | null;
  readonly #leastRest: number;
  /** Whether a state stays as it is while later commands are applied. */
  readonly #keepsStates: boolean;
  #own: DigestList = [];
  /** The latest checkpoint, until its digest begins. A replica that is short of time skips some. */
  #due: Due<S> | null = null;
  /** When this replica will ask for the next digest; infinite while one is being made. */
  #restsUntil = Number.NEGATIVE_INFINITY;
  /** Before this time, this replica begins no digest, even if the leader has asked for one. */
  #skipsUntil = Number.NEGATIVE_INFINITY;
  /** The `from` of each own digest, and of the one that is being made. */
  readonly #ranges = new Map<LogIndex, string | null>();
  #next = "";
  /** Whether the state may have changed since the last pass began, so that another is needed. */
  #hasChanged: boolean;
  /** The last command or snapshot that may have changed the state. */
  #changedAt: LogIndex;
  /** Whether the last digest that has begun was urgent. */
  #wasUrgent = false;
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
    this.#changedAt = start;
  }

  applied({ at, outcome, mark, range }: Step<S, unknown>, isUrgent = false): void {
    if (outcome !== undefined) {
      this.#hasChanged = true;
      this.#changedAt = at.index;
    }
    if (mark !== "checkpoint") return;
    this.last = at.index;
    // The leader has a digest at the urgent checkpoint, but may skip this one.
    if (this.#due?.isUrgent && !isUrgent) return;
    this.#skip();
    const isOwn = range?.scheme === this.#digesting?.scheme() && typeof range?.from === "string";
    const from = isOwn ? range.from : null;
    if (!from) this.#hasChanged = false;
    this.#due = this.#digesting && { at, from, isUrgent };
    if (isUrgent && !this.#wasUrgent) this.abandon();
  }

  #skip(): void {
    if (this.#due !== null) this.#hasChanged = true;
    this.#due = null;
  }

  readonly rangeAt = (index: LogIndex): string => this.#ranges.get(index) ?? "";

  /**
   * The range for a leader's next checkpoint; null if digests have no ranges. While a member
   * differs, the leader repeats that range. Otherwise the differing digests would age out, and end
   * the alarm.
   */
  nextRange(differsAt: LogIndex | undefined): Range | null {
    const scheme = this.#digesting?.hasRanges && this.#digesting.scheme();
    if (!scheme) return null;
    return { scheme, from: differsAt === undefined ? this.#next : this.rangeAt(differsAt) };
  }

  /** Ends the running digest, because an urgent one waits, or `restore` may overwrite its state. */
  abandon(): void {
    this.#digesting?.abandon?.();
  }

  /** A snapshot has replaced the state. */
  installed(index: LogIndex): void {
    this.#changedAt = index;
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
    // The command will change the state, so the digest must begin now or be skipped. Allow it to
    // begin a little early, because the leader's rest has ended a little before this replica's.
    this.work(now + (this.#digesting?.hasRanges ? 0 : this.#leastRest / 2));
    if (!this.#due?.isUrgent) this.#skip();
    return this.#restsUntil !== Number.POSITIVE_INFINITY;
  }

  /** Compares a peer's digests with these. A match counts if it covers the commands `upTo`. */
  evidenceIn(theirs: DigestList, upTo: LogIndex): Evidence {
    const { index = 0, isEqual = true } = lastCompared(this.#own, theirs) ?? {};
    if (!isEqual) return "differs";
    return index >= Math.min(upTo, this.#changedAt) ? "equal" : "missing";
  }

  isRested(now: number): boolean {
    return now >= this.#restsUntil;
  }

  /** Begins the digest of the latest checkpoint, if it is time to. */
  work(now: number): void {
    const due = this.#due;
    const isBusy = this.#skipsUntil === Number.POSITIVE_INFINITY;
    if (due === null || (due.isUrgent ? isBusy : now < this.#skipsUntil)) return;
    this.#wasUrgent = due.isUrgent;
    this.#due = null;
    if (!this.#digesting?.scheme() || this.#digesting.hasEnded) return;
    this.#restsUntil = Number.POSITIVE_INFINITY;
    this.#skipsUntil = Number.POSITIVE_INFINITY;
    this.#ranges.set(due.at.index, due.from);
    this.#digesting.begin(due.at, due.from ?? "");
  }

  digested({ index, digest, ms, next = "" }: Digested, now: number): void {
    this.#restsUntil = now + Math.max(this.#leastRest, REST_FACTOR * ms);
    if (digest !== null) this.#own = [...this.#own, [index, digest] as const].slice(-MAX_DIGESTS);
    this.#skipsUntil = this.#digesting?.hasRanges ? now + RANGE_REST_FACTOR * ms : this.#restsUntil;
    this.#next = this.#ranges.get(index) === null ? "" : next;
    for (const at of this.#ranges.keys()) {
      if (!this.#own.some(([kept]) => kept === at)) this.#ranges.delete(at);
    }
  }

  /**
   * Null if this replica takes no digests. If the check has ended while there is an alarm, the last
   * digests are still reported, so that the alarm does not end with the check.
   */
  report(now: number, hasAlarm = false): CheckpointReport | null {
    const scheme = this.#digesting?.scheme() ?? null;
    if (scheme === null) return null;
    if (this.#digesting?.hasEnded)
      return hasAlarm ? { scheme, digests: this.#own, wantsNext: false } : null;
    const hasMore = this.#hasChanged || this.#next !== "";
    const wantsNext = hasMore && this.#due === null && this.isRested(now);
    return { scheme, digests: this.#own, wantsNext };
  }
}
