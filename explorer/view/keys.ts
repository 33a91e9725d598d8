/** Keyboard handling that both pages share. */

import type { History } from "../model/history.ts";

type Handler = () => void;

/** The control that has the focus only because the pointer has pressed it. */
let clicked: Element | null = null;

/** Handles undo and the keys that move through a run. `handlerFor` has the page's own keys. */
export function listenToKeys(
  history: Pick<History<never>, "go" | "at" | "last" | "undo">,
  play: Handler,
  handlerFor: (key: string) => Handler | undefined = () => undefined,
): void {
  const { go, at, last } = history;
  const timeKeys: Readonly<Record<string, Handler>> = {
    ArrowLeft: () => go(at.value - 1),
    ArrowRight: () => go(at.value + 1),
    Home: () => go(0),
    End: () => go(last.value),
    " ": play,
  };
  const handlerOf = (event: KeyboardEvent): Handler | undefined => {
    const { key, altKey, ctrlKey, metaKey, shiftKey } = event;
    if (altKey || isForControl(event)) return undefined;
    if (!ctrlKey && !metaKey) return timeKeys[key] ?? handlerFor(key);
    return key.toLowerCase() === "z" ? () => history.undo(shiftKey) : undefined;
  };
  addEventListener("pointerdown", ({ target }) => {
    clicked = target instanceof Element ? target.closest("label, button, summary") : null;
  });
  addEventListener("keydown", (event) => {
    if (event.key === "Tab") clicked = null;
    const handler = handlerOf(event);
    if (handler === undefined) return;
    event.preventDefault();
    handler();
  });
}

/**
 * A control keeps the focus after it was used, so it takes only the keys that it cannot do without.
 * A `select` has ↑, ↓ and Enter, which are no keys of the page.
 */
function isForControl({ key, target }: KeyboardEvent): boolean {
  if (!(target instanceof HTMLElement)) return false;
  if (target.matches("[type=search]")) return true;
  if (target.matches("[type=number]")) return !/^[a-z ]$/i.test(key);
  const isPressable = target.matches("button, summary, [type=checkbox], [type=file]");
  return key === " " && isPressable && clicked?.contains(target) !== true;
}
