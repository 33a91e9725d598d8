/** What a call has returned or thrown, kept as a value so that two calls can be compared. */
export type Outcome<T> = { readonly result: T } | { readonly error: unknown };

export function outcomeOf<T>(work: () => T): Outcome<T> {
  try {
    return { result: work() };
  } catch (error) {
    return { error };
  }
}

/** Returns what the call returned, or throws what it threw. */
export function resultOf<T>(outcome: Outcome<T>): T {
  if ("error" in outcome) throw outcome.error;
  return outcome.result;
}
