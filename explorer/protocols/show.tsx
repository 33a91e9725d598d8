/** Renders the page of a protocol other than Raft. */
import { render } from "preact";
import { actionText } from "../../model-checker/protocol/format-counterexample.ts";
import type { ProtocolTrace } from "../../model-checker/protocol-check/trace-file.ts";
import { notice } from "../model/history.ts";
import { listenToKeys } from "../view/keys.ts";
import { followUrl, syncUrl } from "../view/url.ts";
import { nameIn, parseProtocolAddress } from "./address.ts";
import { ProtocolApp } from "./app.tsx";
import { protocolNamed } from "./catalog.ts";
import { OWN } from "./own.ts";
import { fetchOwn, locatedMessage } from "./own-module.ts";
import { replayed, violatedIn } from "./run.ts";
import { addressNow, open, play, runHistory } from "./store.ts";

/** Whether a URL fragment names such a protocol. */
export function isProtocol(link: string): boolean {
  const name = nameIn(link);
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

/** @throws Error if this page cannot show the link. */
function openLink(link: string): void {
  const found = parseProtocolAddress(link);
  if (found === null) {
    throw new RangeError(
      "This link is a run of your own protocol, which this page does not have. " +
        "Run quorate explore FILE.ts, and put the part from # on after the address that it prints.",
    );
  }
  const { saved } = found.run.entry;
  if (link === OWN && saved !== undefined) return openSaved(saved);
  open(found);
  notice.value = found.outdated;
}

/** @throws Error that says why the link cannot be shown. */
export async function showProtocol(root: Element, link: string): Promise<void> {
  try {
    // The examples work without the user's file.
    await fetchOwn().catch((error: unknown) => {
      if (nameIn(link) === OWN) throw error;
    });
    openLink(link);
  } catch (error) {
    throw new Error(locatedMessage(error));
  }
  followUrl(openLink);
  syncUrl(addressNow, runHistory.forks);
  listenToKeys(runHistory, play);
  render(<ProtocolApp />, root);
}
