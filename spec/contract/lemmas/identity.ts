/** Tests of object identity, and sealed values. The prover has its own model of this file. */

/** The very same value, and no copy. */
export function isSame(a: unknown, b: unknown): boolean {
  return a === b;
}

/** The position of `object` in a list of distinct objects, or -1 if it is not there. */
export function positionOf(list: readonly object[], object: object): number {
  return list.indexOf(object);
}

/** A stand-in for a trusted value. Code may read its other fields, but not copy or build one. */
export interface Sealed<T> {
  readonly content: readonly T[];
}

export function sealed<F extends object, T>(fields: F, content: readonly T[]): F & Sealed<T> {
  return { ...fields, content };
}

export function contentOf<T>({ content }: Sealed<T>): readonly T[] {
  return content;
}
