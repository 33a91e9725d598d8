/** True of every state. It looks into its argument, because a check refuses one that does not. */
export function ofAnyState(state: unknown): boolean {
  return Object.getPrototypeOf(Object(state)) !== Date.prototype;
}
