/**
 * The strict rules refuse more SQL whose result may differ between servers. They hold only after an
 * opening with `judge.isStrict`, so that a log without one is replayed as it first ran. Only a
 * judge refuses a command by them, and its outcome record keeps the other replicas from applying
 * it.
 */

/**
 * `lax`: the rules do not hold. `judging`: they may fail the command. `settled`: it has passed
 * them.
 */
export type Strictness = "lax" | "judging" | "settled";

/** The error by which the strict rules fail a command. */
export class StrictRefusal extends Error {}

/** This is no argument of `apply`, because a program's wrapper around its machine would drop it. */
let current: Strictness = "judging";

/**
 * The strictness of the command that runs now. Outside of a replica, as in a test, all rules hold.
 */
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
