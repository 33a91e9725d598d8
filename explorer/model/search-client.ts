/** The page's side of a search: starts the worker, shows its progress, and plays its result. */
import { signal } from "@preact/signals";
import { addressOf } from "./address.ts";
import { isPlaying, play } from "./autopilot.ts";
import { type Frame, initialRun, runLines } from "./run.ts";
import type { Report, SearchBounds, SearchRequest } from "./search.ts";
import { at, run, show } from "./store.ts";
import { startSearchWorker } from "./worker.ts";

export type SearchStatus = Report | { readonly kind: "stopped" };

/** The status of the last search, the frame where it started, and its bounds. */
export const report = signal<{
  readonly status: SearchStatus;
  readonly origin: Frame;
  /** The status is shown as long as the run has this frame. */
  readonly last: Frame;
  readonly within: SearchBounds | null;
} | null>(null);
export const searchBounds = signal<SearchBounds>({
  terms: 1,
  proposals: 0,
  reads: 1,
  crashes: 0,
  duplications: 0,
});

let worker: Worker | null = null;

/**
 * Searches from the current frame. A counterexample becomes the rest of the run. If `within` is
 * null, it searches the seeded bug's own scope from the initial state.
 */
export function startSearch(within: SearchBounds | null): void {
  stopSearch();
  const [from, position] = [run.value, at.value];
  const request: SearchRequest = {
    address: addressOf({ run: from, at: position }),
    searchBounds: within,
  };
  const setStatus = (
    status: SearchStatus,
    origin = from.frames[position] as Frame,
    last = origin,
  ): void => {
    report.value = { status, origin, last, within };
  };
  setStatus({ kind: "progress", distinct: 0, seconds: 0 });
  worker = startSearchWorker<Report>(request, (data) => {
    if (data.kind !== "found") return setStatus(data);
    const isHere = data.cluster === undefined;
    const known = isHere ? from : initialRun(data.cluster, from.bug);
    const start = isHere ? position : 0;
    const lines = data.lines.map((command) => ({ command, note: null }));
    const rest = runLines(known.frames.slice(0, start + 1), lines);
    // A step may violate several properties. Name the one that the page shows.
    const property = rest.frames.at(-1)?.broken[0]?.name ?? data.property;
    setStatus({ ...data, property }, known.frames[start], rest.frames.at(-1));
    const userFrom = Math.min(known.userFrom, start + 1);
    show({ run: { ...known, ...rest, userFrom }, at: start });
    if (!isPlaying.value) play();
  });
}

export function stopSearch(): void {
  if (report.value?.status.kind !== "progress") return;
  worker?.terminate();
  report.value = { ...report.value, status: { kind: "stopped" } };
}
