/** "Check from here", as the page sees it: starts a worker, hears how far it is, and stops it. */
import { signal } from "@preact/signals";
import { addressOf } from "./address.ts";
import { isPlaying, play } from "./autopilot.ts";
import { begin, type Moment, runLines } from "./run.ts";
import type { Reach, Report, SearchRequest } from "./search.ts";
import { at, run, show } from "./store.ts";
import { startWorker } from "./worker.ts";

const MAX_SECONDS = 60;

export type Said = Report | { readonly kind: "stopped" };

/** What the last search says, the moment that it is about, and how far it looks. */
export const report = signal<{
  readonly said: Said;
  readonly asked: Moment;
  /** What the search says is shown as long as the run has this moment. */
  readonly last: Moment;
  readonly within: Reach | null;
} | null>(null);
export const reach = signal<Reach>({
  terms: 1,
  proposals: 0,
  reads: 1,
  crashes: 0,
  duplications: 0,
});

let worker: Worker | null = null;

/**
 * Searches what can follow the moment that is shown. A violation becomes the rest of the run. If
 * `within` is null, it searches from the beginning for what the bug of this run breaks.
 */
export function startSearch(within: Reach | null): void {
  stopSearch();
  const [from, position] = [run.value, at.value];
  const quest: SearchRequest = {
    address: addressOf({ run: from, at: position }),
    reach: within,
    maxSeconds: MAX_SECONDS,
  };
  const tell = (said: Said, asked = from.moments[position] as Moment, last = asked): void => {
    report.value = { said, asked, last, within };
  };
  tell({ kind: "progress", distinct: 0, seconds: 0 });
  worker = startWorker();
  worker.onerror = ({ message }) => {
    stopSearch();
    tell({ kind: "failed", why: message || "the browser allows this page no worker" });
  };
  worker.onmessage = ({ data }: MessageEvent<Report>) => {
    if (data.kind !== "progress") stopSearch();
    if (data.kind !== "found") return tell(data);
    const isHere = data.cluster === undefined;
    const known = isHere ? from : begin(data.cluster, from.bug);
    const start = isHere ? position : 0;
    const lines = data.lines.map((command) => ({ command, note: null }));
    const rest = runLines(known.moments.slice(0, start + 1), lines);
    // A step may break several properties: what is said here is what the page tells of.
    const property = rest.moments.at(-1)?.broken[0]?.name ?? data.property;
    tell({ ...data, property }, known.moments[start], rest.moments.at(-1));
    const ownFrom = Math.min(known.ownFrom, start + 1);
    show({ run: { ...known, ...rest, ownFrom }, at: start });
    if (!isPlaying.value) play();
  };
  worker.postMessage(quest);
}

export function stopSearch(): void {
  if (worker === null || report.value === null) return;
  worker.terminate();
  worker = null;
  report.value = { ...report.value, said: { kind: "stopped" } };
}
