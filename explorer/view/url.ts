/** Keeps the URL fragment and the shown run the same. */
import { effect, type Signal } from "@preact/signals";
import { DamagedLink } from "../model/checksum.ts";
import { notice } from "../model/history.ts";

/** Browsers limit how often a page may change its URL. */
const DELAY_MS = 300;

/** The link in the URL, or else the one that the command has put into the page. */
export function linkNow(): string {
  try {
    const { run = "" } = document.documentElement.dataset;
    return decodeURIComponent(location.hash.slice(1) || run);
  } catch {
    throw new DamagedLink();
  }
}

/** Opens each link that the user enters. If `open` throws, a new page shows it or says why not. */
export function followUrl(open: (link: string) => void): void {
  addEventListener("hashchange", () => {
    try {
      open(linkNow());
    } catch {
      location.reload();
    }
  });
}

/** A fork adds a history entry, so that the browser's Back button returns to the run before it. */
export function syncUrl(addressNow: () => string, forks: Signal<number>): void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let [forksSeen, previous, writtenAt] = [0, "", Number.NEGATIVE_INFINITY];
  const write = (address: string): void => {
    writtenAt = performance.now();
    history.replaceState(null, "", address);
  };
  effect(() => {
    const [address, { hash }] = [`#${addressNow()}`, location];
    clearTimeout(timer);
    if (forks.value > forksSeen) {
      write(previous);
      history.pushState(null, "", address);
    } else if (notice.value === null) {
      // A link with a notice is kept, and so is one that the user enters meanwhile.
      const delay = writtenAt + DELAY_MS - performance.now();
      timer = setTimeout(() => location.hash === hash && write(address), delay);
    }
    [forksSeen, previous] = [forks.value, address];
  });
}
