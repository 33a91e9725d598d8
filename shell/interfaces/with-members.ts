/** `base` with other members. Unlike a spread, it keeps those that an instance inherits. */
export function withMembers<B extends object, M extends object>(
  base: B,
  members: M,
): Omit<B, keyof M> & M {
  return Object.setPrototypeOf({ ...base, ...members }, base);
}
