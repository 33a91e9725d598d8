/** What is thrown, also by user code such as the state machine. It can be any value. */

export { messageOf } from "../../lib/text/error-message.ts";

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
