/** A misspelled export would leave the real function in its place, and the check would pass. */
import { isTypoOf } from "../../../lib/text/typo.ts";
import { realKernel } from "./kernel.ts";

/** The error for a name in `names` that resembles a function which is not `replaced`, or null. */
export function misspelledExport(
  names: readonly string[],
  replaced: readonly string[],
): string | null {
  for (const part of Object.keys(realKernel).filter((it) => !replaced.includes(it))) {
    const name = names.find((it) => it !== part && isTypoOf(it, part));
    if (name !== undefined) return `${name} would not be checked: did you mean ${part}?`;
  }
  return null;
}
