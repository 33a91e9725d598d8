/** `base` with other properties. Unlike a spread, it keeps those that an instance inherits. */
export function withProperties<B extends object, M extends object>(
  base: B,
  properties: M,
): Omit<B, keyof M> & M {
  return Object.setPrototypeOf({ ...base, ...properties }, base);
}
