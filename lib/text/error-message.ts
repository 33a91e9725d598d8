/** What is thrown, also by user code such as a state machine. It can be any value. */

/** The message of `error`. Never throws, even if a getter of `error` does. */
export function messageOf(error: unknown): string {
  try {
    return String(error instanceof Error ? error.message : error);
  } catch {
    return "an error without a message";
  }
}
