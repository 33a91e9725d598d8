/** Renders the page of a protocol other than Raft. */
import { render } from "preact";
import { actionText } from "../../model-checker/protocol/format-counterexample.ts";
import type { ProtocolTrace } from "../../model-checker/protocol-check/trace-file.ts";
import { notice } from "../model/history.ts";
import { syncUrl, urlFragment } from "../view/url.ts";
import { listen, ProtocolApp } from "./app.tsx";
import { loadOwn, protocolNamed } from "./catalog.ts";
import { OWN } from "./own.ts";
import { parseProtocolAddress, replayed, violatedIn } from "./run.ts";
import { addressNow, open, ownUrl, runHistory } from "./store.ts";

/** Whether a URL fragment names such a protocol. */
export function isProtocol(address: string): boolean {
  const [name = ""] = address.split(/[!~+@]/);
  return name === OWN || protocolNamed(name) !== undefined;
}

function openSaved(trace: ProtocolTrace): void {
  const run = replayed(OWN, trace);
  const at = run.frames.length - 1;
  open({ run, at });
  if (violatedIn(run) !== null) return;
  const next = trace.actions[at];
  notice.value =
    next === undefined
      ? `The saved run no longer violates "${trace.property}".`
      : `Step ${at + 1} of the saved run can no longer happen: ${actionText(next)}.`;
}

function follow(): void {
  const address = urlFragment();
  notice.value = null;
  if (!isProtocol(address)) location.reload();
  try {
    const found = parseProtocolAddress(address);
    const saved = address === OWN ? found?.run.entry.saved : undefined;
    if (saved !== undefined) openSaved(saved);
    else if (found !== null) open(found);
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
