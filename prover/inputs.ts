/** Finds concrete inputs of a symbolic run. No proof rests on this file: Node replays them. */

import type { Z3Package } from "../lib/z3.ts";
import { type Budget, type Model, Search } from "./smt/search.ts";
import {
  add,
  and,
  eq,
  ite,
  lt,
  not,
  ONE,
  or,
  sumsAreExact,
  type Term,
  TooLarge,
  ZERO,
} from "./smt/terms.ts";
import type { Condition, Execution } from "./symbolic/execution.ts";

export interface SearchOptions {
  /** No list is longer. */
  readonly size: number;
  /** For one question to the solver. */
  readonly steps: number;
  /** For all of them. */
  readonly budget?: Budget;
  readonly seed: number;
}

/** Something to satisfy, with so many of the run's facts. */
export interface Wish {
  readonly term: Term;
  readonly facts: number;
}

export function toBreak(run: Execution, { goal, facts, rounds }: Condition): Wish {
  const otherRounds = run.allRounds.filter((it) => !rounds.includes(it));
  return { term: and(not(goal), ...otherRounds.map(not)), facts };
}

/** The first result of `read` that is not null. `wishes` must not need fewer and fewer facts. */
export function findInputs<T>(
  z3: Z3Package,
  run: Execution,
  wishes: readonly Wish[],
  { size, steps, seed, budget = { left: Number.POSITIVE_INFINITY } }: SearchOptions,
  read: (model: Model) => T | null,
): T | null {
  const search = new Search(z3, size, seed, budget);
  try {
    // The inputs are small, so Node rounds none of their sums.
    if (run.sizes !== null) search.assume(sumsAreExact());
    for (const { total, length, holds } of run.counts) {
      const ones = search.positions.map((k) => ite(and(lt(k, length), holds(k)), ONE, ZERO));
      search.assume(eq(total, add(...ones)));
    }
    for (const { from, to, valueAt, upTo } of run.sums) {
      const places = search.positions.map((k) => add(from, k));
      const summands = places.map((k) => ite(lt(k, to), valueAt(k), ZERO));
      search.assume(or(lt(to, from), eq(upTo(to), add(upTo(from), ...summands))));
    }
    let told = 0;
    for (const { term, facts } of wishes) {
      if (budget.left <= 0) break;
      search.assume(and(...run.facts.slice(told, facts).map((it) => it.term)));
      told = facts;
      const found = search.find(term, steps, read);
      if (found !== null) return found;
    }
    return null;
  } catch (error) {
    if (error instanceof TooLarge) return null;
    throw error;
  } finally {
    search.close();
  }
}

/** The share of the steps for each search of a witness. Each has a seed of its own. */
const WITNESS_SHARES = [1 / 4, 1 / 4, 1 / 4, 1 / 4, 1, 1, 1, 1];

/**
 * Inputs that a verdict needs. One search may go astray, or find only inputs that `read` rejects,
 * and which seeds do that changes with the version of Z3.
 */
export function findWitness<T>(
  z3: Z3Package,
  run: Execution,
  wish: Wish,
  { size, steps, seed }: Omit<SearchOptions, "budget">,
  read: (model: Model) => T | null,
): T | null {
  for (const [round, share] of WITNESS_SHARES.entries()) {
    const options = { size, steps: share * steps, seed: seed + round };
    const found = findInputs(z3, run, [wish], options, read);
    if (found !== null) return found;
  }
  return null;
}
