/** Errors thrown by user code, such as the state machine. Any value can be thrown. */

/** The message of `error`. Never throws, even if a getter of `error` does. */
export function messageOf(error: unknown): string {
  try {
    return String(error instanceof Error ? error.message : error);
  } catch {
    return "an error without a message";
  }
}
