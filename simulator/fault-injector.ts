/** The effects of the active faults on messages and writes. */
import type { ServerId } from "../kernel/index.ts";
import { randomNumbers } from "../lib/tables/random-numbers.ts";
import type { Fault, FaultKind } from "./plan.ts";

export interface ActiveFault<K extends string = never> {
  readonly fault: Fault<K>;
  readonly server: ServerId;
  /** In a partition: the one peer that `server` still reaches. */
  readonly companion?: ServerId;
}

/** How often something happened, by its name. */
export type Counts = Record<string, number>;

/** In milliseconds. */
const LATENCY = 4;
const LONG_LATENCY = 300;
const WRITE = 3;
const SLOW_WRITE = { least: 50, most: 400 };
/** The probability that a message is lost, or duplicated. */
const PROBABILITY = 0.3;

/** From half of `most` up to `most`, for a `share` from 0 up to 1. */
export const upTo = (most: number, share: number): number => (most * (1 + share)) / 2;

export class FaultInjector<K extends string = never> {
  /** The most that each round trip and each fsync take beyond their usual time. */
  roundTripMs = 0;
  fsyncMs = 0;
  readonly #seed: number;
  readonly #ids: readonly ServerId[];
  readonly #count: (name: string) => void;
  readonly #active = new Set<ActiveFault<K>>();
  /** One PRNG for each link and disk, so that removing a fault changes little else. */
  readonly #prngs = new Map<string, () => number>();

  constructor(seed: number, ids: readonly ServerId[], count: (name: string) => void) {
    this.#seed = seed;
    this.#ids = ids;
    this.#count = count;
  }

  begin(active: ActiveFault<K>): void {
    this.#active.add(active);
  }

  /** Ends a fault. Returns false if it has ended already. */
  end(active: ActiveFault<K>): boolean {
    return this.#active.delete(active);
  }

  /**
   * How much longer callers wait between requests. A leader with the smallest batches commits two
   * entries in a round trip and an fsync, and no cluster keeps up with more than it can commit.
   */
  get patienceMs(): number {
    return 5 * (this.roundTripMs + this.fsyncMs);
  }

  get isIdle(): boolean {
    return this.#active.size === 0;
  }

  isOn(active: ActiveFault<K>): boolean {
    return this.#active.has(active);
  }

  find(kind: FaultKind | K, server?: ServerId): ActiveFault<K> | undefined {
    for (const it of this.#active) {
      if (it.fault.kind === kind && (server === undefined || it.server === server)) return it;
    }
    return undefined;
  }

  prng(name: string): () => number {
    const known = this.#prngs.get(name);
    if (known !== undefined) return known;
    const seed = [...name].reduce((hash, it) => Math.imul(hash, 31) + it.charCodeAt(0), this.#seed);
    const made = randomNumbers(seed);
    this.#prngs.set(name, made);
    return made;
  }

  sideOf({ fault, server, companion }: ActiveFault<K>, id: ServerId): boolean {
    // Half of the partitions cut off one server alone.
    if ((fault.pick >> 1) % 2 === 0) return id === server || id === companion;
    const sides = this.#ids.map((_, at) => ((fault.pick >> (at + 2)) & 1) === 1);
    if (sides.every((side) => side === sides[0])) return id === server;
    return sides[this.#ids.indexOf(id)] as boolean;
  }

  #isCut(from: ServerId, to: ServerId): boolean {
    for (const active of this.#active) {
      if (active.fault.kind !== "partition") continue;
      if (this.sideOf(active, from) !== this.sideOf(active, to)) return true;
    }
    return false;
  }

  /** Whether a message cannot pass now. It is counted then. */
  cutsOff(from: ServerId, to: ServerId): boolean {
    return this.#isCut(from, to) && this.#counted("messages cut off", true);
  }

  /** When copies of a message arrive, in milliseconds from now. None if it is lost. */
  arrivals(from: string, to: string): readonly number[] {
    const random = this.prng(`${from}>${to}`);
    const [roll, first, second] = [random(), random(), random()];
    if (this.cutsOff(from, to)) return [];
    if (this.find("message-loss") && roll < PROBABILITY) return this.#counted("messages lost", []);
    const isSlow = this.find("message-delay") !== undefined;
    if (isSlow) this.#count("messages delayed");
    const latency = (share: number): number => 1 + share * (isSlow ? LONG_LATENCY : LATENCY);
    if (!this.find("message-repeat") || roll > PROBABILITY) return [latency(first)];
    return this.#counted("messages repeated", [latency(first), latency(second) + LATENCY]);
  }

  #counted<T>(name: string, value: T): T {
    this.#count(name);
    return value;
  }

  /** How long a server's disk takes for a write, in milliseconds. */
  writeTime(id: ServerId): number {
    const share = this.prng(`disk of ${id}`)();
    if (!this.find("slow-disk", id)) return 1 + share * WRITE + upTo(this.fsyncMs, share);
    this.#count("slow writes");
    return SLOW_WRITE.least + share * (SLOW_WRITE.most - SLOW_WRITE.least);
  }
}
