/** What is thrown, also by user code such as the state machine. It can be any value. */

/** The message of `error`. Never throws, even if a getter of `error` does. */
export function messageOf(error: unknown): string {
  try {
    return String(error instanceof Error ? error.message : error);
  } catch {
    return "an error without a message";
  }
}

/** The result of `work`; undefined if it throws. */
export function unlessThrows<A>(work: () => A): A | undefined {
  try {
    return work();
  } catch {
    return undefined;
  }
}

/** Undefined if `text` is no JSON. */
export function parsedJson(text: string): unknown {
  return unlessThrows(() => JSON.parse(text));
}
