/** Gives committed entries to the replica, and holds them back while a seal needs its state. */
import type { AppliedEntry } from "../host/index.ts";
import { baseIndex, type Entry, entriesBetween, type Log } from "../kernel/index.ts";
import { Refused } from "./errors.ts";
import type { Image, Replica } from "./replica.ts";
import type { Requests } from "./requests.ts";
import type { Settings } from "./settings.ts";

/** The milliseconds for which one turn may work on a seal. */
const SLICE_MS = 20;

/** What the applier needs from the server's loop. */
interface Loop {
  log(): Log;
  imageAt(index: number): Image | undefined;
  applied(entries: readonly AppliedEntry<unknown>[]): void;
  soon(work: () => void): void;
}

export class Applier<S, R> {
  /** It waits for the event loop to have a turn. */
  isYielding = false;
  readonly #settings: Settings;
  readonly #replica: Replica<S, R>;
  readonly #requests: Requests;
  readonly #loop: Loop;
  #waiting: Entry[] = [];
  #wasRefusing = false;
  #sliceEnd: number | undefined;

  constructor(settings: Settings, replica: Replica<S, R>, requests: Requests, loop: Loop) {
    this.#settings = settings;
    this.#replica = replica;
    this.#requests = requests;
    this.#loop = loop;
  }

  /** Applies the entries that wait, and then those that are `committed`, as far as it may. */
  apply(committed: readonly Entry[]): void {
    for (const entry of committed) this.#waiting.push(entry);
    this.#sliceEnd = undefined;
    const applied: AppliedEntry<unknown>[] = [];
    for (const entry of this.#waiting) {
      if (entry.payload.kind === "command" && !this.#prepare("command")) break;
      applied.push(this.#replica.apply(entry, this.#requests.waiting.size > 0));
    }
    if (applied.length > 0) {
      this.#waiting = this.#waiting.slice(applied.length);
      this.#loop.applied(applied);
    }
    this.#prepare("idle");
  }

  /** A snapshot replaces the entries that wait. */
  clear(): void {
    this.#waiting = [];
  }

  /** Makes the seals that are due, and acts on them. Returns false if that needs another turn. */
  #prepare(intent: "command" | "idle"): boolean {
    const replica = this.#replica;
    const { seals } = replica;
    if (seals === undefined) return true;
    if (this.isYielding) return false;
    while (!seals.prepare(replica, intent, this.#hasTime)) {
      if (!seals.rebuild) return this.#yieldTurn();
      const log = this.#loop.log();
      const base = baseIndex(log);
      // The leader's snapshot is about to replace this state anyway.
      if (base > replica.index) return false;
      replica.rebuild(base, this.#loop.imageAt(base), entriesBetween(log, base + 1, replica.index));
    }
    if (this.#wasRefusing !== (seals.refusal !== undefined)) this.#noteRefusal(replica.refusal);
    return true;
  }

  readonly #hasTime = (): boolean => {
    const now = this.#settings.runtime.now();
    this.#sliceEnd ??= now + SLICE_MS;
    return now < this.#sliceEnd;
  };

  #yieldTurn(): false {
    const goOn = (): void => {
      this.isYielding = false;
    };
    this.isYielding = true;
    this.#settings.runtime.after(0, () => this.#loop.soon(goOn));
    return false;
  }

  #noteRefusal(refusal: string | undefined): void {
    this.#wasRefusing = refusal !== undefined;
    if (refusal === undefined) return this.#replica.announceGap();
    const error = new Refused("not-ready", refusal);
    this.#requests.giveUp(Number.POSITIVE_INFINITY, refusal, () => error);
  }
}
