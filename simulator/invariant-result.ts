/** Judges what the user's invariant has returned. Not every user runs `tsc`. */
import { silenceIfPromise } from "../state-machine/unhandled-rejection.ts";
import { shown } from "./format.ts";

const MAX_CHARS = 100;

/** The result could pass by accident, as the text of `ok || "too few"` would. */
export class UnclearResult extends TypeError {}

/**
 * Whether the invariant holds. Throws `UnclearResult`. `earlier` has the results of the run so far,
 * and gets this one.
 */
export function holdsBy(returned: unknown, earlier: Set<unknown>): boolean {
  if (silenceIfPromise(returned)) throw new UnclearResult("it must not be asynchronous");
  // Some matchers of chai and vitest return their assertion.
  const result = Object.hasOwn(Object(returned), "__flags") ? undefined : returned;
  if (result !== undefined && typeof result !== "boolean") {
    const cure = "Return true or false, or assert and return nothing";
    throw new UnclearResult(`it returns ${shown(result).slice(0, MAX_CHARS)}. ${cure}`);
  }
  earlier.add(result);
  if (earlier.has(true) && earlier.has(undefined)) {
    throw new UnclearResult(
      "it returns true for one state and undefined for another, as with `?.` or a missing field. " +
        "Return true or false for every state",
    );
  }
  return result !== false;
}
