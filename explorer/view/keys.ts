/** Keyboard handling that both pages share. */

import type { History } from "../model/history.ts";

/** The keys that move through a run. */
export function timeKeys(
  { go, at, last }: Pick<History<never>, "go" | "at" | "last">,
  play: () => void,
): Readonly<Record<string, () => void>> {
  return {
    ArrowLeft: () => go(at.value - 1),
    ArrowRight: () => go(at.value + 1),
    Home: () => go(0),
    End: () => go(last.value),
    " ": play,
  };
}

/** False: the browser needs the key. Fields take all keys, and buttons those that press them. */
export function isForPage({ key, target }: KeyboardEvent): boolean {
  if (!(target instanceof HTMLElement)) return true;
  if (target.closest("input, select") !== null) return false;
  return key !== " " || target.closest("button, summary") === null;
}
