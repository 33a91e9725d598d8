/** The page's side of a search: starts the worker, shows its progress, and plays its result. */
import { computed, signal } from "@preact/signals";
import { highest } from "../../model-checker/raft/trace/server-status.ts";
import { addressOf } from "./address.ts";
import { playRest } from "./autopilot.ts";
import { type Frame, initialRun, runLines } from "./run.ts";
import type { Report, SearchBounds, SearchRequest } from "./search.ts";
import { at, isPlaying, run, runHistory, show, world } from "./store.ts";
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
/** The bounds as the user has entered them. */
export const wantedBounds = signal<SearchBounds>({
  terms: 1,
  proposals: 0,
  reads: 1,
  crashes: 0,
  duplications: 0,
});

/** A search needs a term to look at, so it takes a new one if no server has had any. */
export const leastTerms = computed(() => (highest(world.value.processes, "term") === 0 ? 1 : 0));
export const searchBounds = computed<SearchBounds>(() => {
  return { ...wantedBounds.value, terms: Math.max(leastTerms.value, wantedBounds.value.terms) };
});

let worker: Worker | null = null;
// The result of a search replaces the run, so the search ends when the user changes that run.
runHistory.changes.subscribe(stopSearch);

/**
 * Searches from the current frame. A counterexample becomes the rest of the run. If `within` is
 * null, it searches the seeded bug's own scope from the initial state.
 */
export function startSearch(within: SearchBounds | null): void {
  stopSearch();
  isPlaying.value = false;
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
    playRest();
  });
}

export function stopSearch(): void {
  if (report.value?.status.kind !== "progress") return;
  worker?.terminate();
  report.value = { ...report.value, status: { kind: "stopped" } };
}
