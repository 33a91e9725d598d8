/**
 * The rules for SQL that 0.2.0 lacks begin at an opening with `judge.isStrict`. Only a judge
 * refuses by them, and its verdict keeps the command from the other replicas.
 */

/** `lax`: as 0.2.0. `judging`: the rules may fail the command. `settled`: it has passed them. */
export type Strictness = "lax" | "judging" | "settled";

/** It fails a command that 0.2.0 would apply. */
export class StrictRefusal extends Error {}

/** Not an argument of `apply`, which a program's wrapper around its machine would drop. */
let current: Strictness = "judging";

/** Of the command that runs now. Outside of a replica, as in a test, all rules hold. */
export function strictness(): Strictness {
  return current;
}

export function withStrictness<A>(given: Strictness, work: () => A): A {
  const before = current;
  current = given;
  try {
    return work();
  } finally {
    current = before;
  }
}
