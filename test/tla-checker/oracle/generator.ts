/** The state of the generator of one module. Forms generate their parts through `Site`. */
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { type Name, SET_NOTATIONS, type SetNotation, type Sort } from "./sorts.ts";
import type { Term, Unit } from "./terms.ts";

export class Generator {
  readonly notation: SetNotation;
  /** The texts of the modules that are instantiated. */
  readonly modules: string[] = [];
  /** How often each name was applied. */
  readonly uses = new Map<string, number>();
  private readonly random: () => number;
  private count = 0;

  constructor(seed: number) {
    this.random = randomNumbers(seed);
    this.notation = this.pick(SET_NOTATIONS);
  }

  chance(probability: number): boolean {
    return this.random() < probability;
  }

  pick<T>(all: readonly T[]): T {
    return all[Math.floor(this.random() * all.length)] as T;
  }

  /** Prefers the end of the list, where the innermost names are. */
  pickLate<T>(all: readonly T[]): T {
    return all[Math.floor(Math.sqrt(this.random()) * all.length)] as T;
  }

  /** A subset of some variables, which is empty only if they are. */
  some(variables: number): number {
    const subset = variables & this.pick([1, 2, 4, 3, 5, 6, 7, 7]);
    return subset === 0 ? variables : subset;
  }

  fresh(prefix: string): string {
    return `${prefix}${++this.count}`;
  }
}

/** The definitions of a module so far. */
export interface Module {
  readonly units: Unit[];
  readonly names: Name[];
}

/** Where an expression is wanted. */
export interface Site extends Sort {
  readonly g: Generator;
  readonly module: Module;
  readonly locals: readonly Name[];
  readonly depth: number;
  /** In a recursive definition or a function, where the checker refuses `\cdot`. */
  readonly isFramed: boolean;
  readonly generate: (site: Site) => Term;
}

/** A part of the expression at `site`. */
export function part(site: Site, changes: Partial<Site> = {}): Term {
  return site.generate({ ...site, depth: site.depth - 1, ...changes });
}

/** A part that assigns nothing. */
export function operand(site: Site, type: Sort["type"], changes: Partial<Site> = {}): Term {
  return part(site, { type, assigns: 0, ...changes });
}

export function sortOf({ type, now, next, assigns }: Sort): Sort {
  return { type, now, next, assigns };
}
