/** The state of the protocol page. */
import { computed, signal } from "@preact/signals";
import { type Cursor, History } from "../model/history.ts";
import { startSearchWorker } from "../model/worker.ts";
import { OWN } from "./own.ts";
import {
  addressOf,
  initialRun,
  type Option,
  optionsAfter,
  type ProtocolRun,
  replayed,
} from "./run.ts";
import type { ProtocolReport, ProtocolSearchRequest } from "./search.ts";

const STEP_MS = 1500;

export const runHistory = new History({
  run: initialRun("two-phase-commit") as ProtocolRun,
  at: 0,
});
export const { run, at, frame, last, go } = runHistory;
export const options = computed(() => optionsAfter(run.value, frame.value));
/** The status of the last check of this protocol. */
export const report = signal<ProtocolReport | null>(null);
export const isPlaying = signal(false);

/** Where the user's own protocol is served, or undefined. */
export const ownUrl = globalThis.document?.documentElement.dataset["own"] || undefined;

let player: ReturnType<typeof setInterval> | undefined;
let worker: Worker | undefined;

export function addressNow(): string {
  return addressOf(runHistory.cursor);
}

export function open(next: Cursor<ProtocolRun>): void {
  if (next.run.name !== run.value.name) stopCheck();
  runHistory.replace(next);
}

/** Takes a step. Later frames are dropped, unless the next one is this very step. */
export function choose(option: Option): void {
  if (run.value.frames[at.value + 1]?.choice === option.choice) go(at.value + 1);
  else runHistory.branch(option, { lasso: null });
}

/** Starts or pauses playback. */
export function play(): void {
  clearInterval(player);
  isPlaying.value = !isPlaying.value && at.value < last.value;
  if (!isPlaying.value) return;
  player = setInterval(() => {
    go(at.value + 1);
    if (at.value === last.value) play();
  }, STEP_MS);
}

/** Model-checks the protocol in a worker, and plays a counterexample. */
export function checkAll(): void {
  stopCheck();
  const { name } = run.value;
  const own =
    name === OWN && ownUrl !== undefined ? new URL(ownUrl, location.href).href : undefined;
  const request: ProtocolSearchRequest = { name, own };
  report.value = { kind: "progress", distinct: 0, seconds: 0 };
  worker = startSearchWorker<ProtocolReport>(request, (data) => {
    report.value = data;
    if (data.kind !== "found") return;
    open({ run: replayed(name, data), at: 0 });
    if (!isPlaying.value) play();
  });
}

/** Ends a running check, and clears the report. */
export function stopCheck(): void {
  worker?.terminate();
  report.value = null;
}
