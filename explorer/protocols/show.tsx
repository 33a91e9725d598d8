/** Renders the page of a protocol other than Raft. */
import { render } from "preact";
import { notice } from "../model/history.ts";
import { syncUrl, urlFragment } from "../view/url.ts";
import { listen, ProtocolApp } from "./app.tsx";
import { loadOwn, protocolNamed } from "./catalog.ts";
import { OWN } from "./own.ts";
import { parseProtocolAddress } from "./run.ts";
import { addressNow, open, ownUrl, runHistory } from "./store.ts";

/** Whether a URL fragment names such a protocol. */
export function isProtocol(address: string): boolean {
  const [name = ""] = address.split(/[~@]/);
  return name === OWN || protocolNamed(name) !== undefined;
}

function follow(): void {
  const address = urlFragment();
  notice.value = null;
  if (!isProtocol(address)) location.reload();
  try {
    const found = parseProtocolAddress(address);
    if (found !== null) open(found);
  } catch (error) {
    notice.value = `This link cannot be opened: ${(error as Error).message}.`;
  }
}

export async function showProtocol(root: Element): Promise<void> {
  if (ownUrl !== undefined) {
    await loadOwn(ownUrl).catch((error: unknown) => {
      alert(`${ownUrl} cannot be loaded: ${error}`);
    });
  }
  follow();
  addEventListener("hashchange", follow);
  syncUrl(addressNow, runHistory.forks);
  listen();
  render(<ProtocolApp />, root);
}
