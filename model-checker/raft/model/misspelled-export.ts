/** A misspelled export would leave the real function in its place, and the check would pass. */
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

/** Whether the names differ by at most one edit or transposition, apart from case and `_`. */
function isTypoOf(name: string, part: string): boolean {
  const [a, b] = [name.toLowerCase().replaceAll("_", ""), part.toLowerCase()];
  let at = 0;
  while (at < b.length && a[at] === b[at]) at++;
  const isSameAfter = (i: number, j: number): boolean => a.slice(at + i) === b.slice(at + j);
  const isSwap = a[at] === b[at + 1] && a[at + 1] === b[at] && isSameAfter(2, 2);
  return isSwap || isSameAfter(1, 1) || isSameAfter(1, 0) || isSameAfter(0, 1);
}
