/** Shows a protocol other than Raft, and keeps the end of the address and the page the same. */
import { effect } from "@preact/signals";
import { render } from "preact";
import { listen, ProtocolApp } from "./app.tsx";
import { loadOwn, protocolNamed } from "./catalog.ts";
import { addressOf, gameAt } from "./game.ts";
import { OWN } from "./own.ts";
import { at, game, ownUrl, remark, show } from "./store.ts";

/** Browsers allow only so many changes of the address a minute. */
const ADDRESS_DELAY = 300;

/** Whether the end of an address names such a protocol. */
export function isProtocol(end: string): boolean {
  const [name = ""] = end.split(/[~@]/);
  return name === OWN || protocolNamed(name) !== undefined;
}

function follow(): void {
  const end = decodeURIComponent(location.hash.slice(1));
  remark.value = null;
  if (!isProtocol(end)) location.reload();
  try {
    const found = gameAt(end);
    if (found !== null) show(found.game, found.at);
  } catch (error) {
    remark.value = `This link cannot be opened: ${(error as Error).message}.`;
  }
}

export async function showProtocol(): Promise<void> {
  if (ownUrl !== undefined) {
    await loadOwn(ownUrl).catch((error: unknown) => {
      alert(`${ownUrl} cannot be loaded: ${error}`);
    });
  }
  follow();
  addEventListener("hashchange", follow);
  let waiting: ReturnType<typeof setTimeout> | undefined;
  effect(() => {
    const address = addressOf(game.value, at.value);
    clearTimeout(waiting);
    waiting = setTimeout(() => history.replaceState(null, "", `#${address}`), ADDRESS_DELAY);
  });
  listen();
  render(<ProtocolApp />, document.body);
}
