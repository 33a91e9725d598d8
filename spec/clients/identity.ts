/** The identity of values, which only a specification may ask for. The prover has its own model. */

/** The very same value, and no copy. */
export function isSame(a: unknown, b: unknown): boolean {
  return a === b;
}

/** In a list of different objects. -1 if it is none of them. */
export function positionOf(list: readonly object[], object: object): number {
  return list.indexOf(object);
}
