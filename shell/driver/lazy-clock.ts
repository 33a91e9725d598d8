/** The core's clock. Few inputs need the wall clock or chance, so both are read on demand. */
import type { Clock } from "../../host/index.ts";
import type { Boot } from "./host.ts";

export class LazyClock implements Clock {
  readonly #now: () => number;
  readonly #wallClock: () => number;
  readonly #random: () => number;
  readonly #electionTimeout: number;

  constructor(now: () => number, boot: Boot<unknown>, electionTimeout: number) {
    this.#now = now;
    this.#wallClock = boot.wallClock ?? (() => 0);
    this.#random = boot.random;
    this.#electionTimeout = electionTimeout;
  }

  get now(): number {
    return this.#now();
  }

  get wall(): number {
    return this.#wallClock();
  }

  get jitterMs(): number {
    return this.#random() * this.#electionTimeout;
  }
}
