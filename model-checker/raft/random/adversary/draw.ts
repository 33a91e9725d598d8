/** Random choices that need no fast-check, which is an optional dependency. */

/** A random integer from 0 up to `below`, which is excluded. */
export type Draw = (below: number) => number;

export function oneOf<T>(draw: Draw, values: readonly T[]): T {
  return values[draw(values.length)] as T;
}
