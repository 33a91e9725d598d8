/** The interface of a fault. */
import type { Cluster } from "./cluster.ts";
import type { Fleet } from "./fleet.ts";
import type { Operator } from "./releases/operator.ts";
import type { Server } from "./server.ts";

/** A seeded PRNG. */
export class Prng {
  readonly #next: () => number;

  constructor(next: () => number) {
    this.#next = next;
  }

  /** A whole number below `bound`. */
  below(bound: number): number {
    return Math.floor(this.#next() * bound);
  }

  oneOf<T>(all: readonly T[]): T {
    return all[this.below(all.length)] as T;
  }

  /** The leader every other time, else any server. */
  async server(cluster: Fleet): Promise<Server> {
    const any = this.oneOf(cluster.servers);
    return this.below(2) === 0 ? await cluster.leader() : any;
  }
}

/** A fault that was injected. */
export interface Injected {
  /** A description of the fault and its target. */
  readonly what: string;
  /** Undoes it. Throws `Broken` if a server did not do what it must. */
  readonly heal: () => Promise<void>;
}

/** A kind of fault. After each, all servers must be well again. */
export interface Fault<C extends Fleet = Cluster> {
  readonly name: string;
  /** Whether clients must be served while it lasts, because a majority is left. */
  readonly staysAvailable: boolean;
  /** There is an operator if the servers run releases of a machine. */
  readonly inject: (cluster: C, random: Prng, operator?: Operator) => Promise<Injected>;
}
