/** Keeps the URL fragment and the shown run the same. */
import { effect, type Signal } from "@preact/signals";

/** Browsers limit how often a page may change its URL. */
const DELAY_MS = 300;

export function urlFragment(): string {
  return decodeURIComponent(location.hash.slice(1));
}

/** A fork adds a history entry, so that the browser's Back button returns to the run before it. */
export function syncUrl(addressNow: () => string, forks: Signal<number>): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let [forksSeen, previous] = [0, ""];
  effect(() => {
    const address = `#${addressNow()}`;
    clearTimeout(timer);
    if (forks.value > forksSeen) {
      history.replaceState(null, "", previous);
      history.pushState(null, "", address);
    } else timer = setTimeout(() => history.replaceState(null, "", address), DELAY_MS);
    [forksSeen, previous] = [forks.value, address];
  });
}
