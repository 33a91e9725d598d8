/** The state of the protocol page. */
import { computed, effect, signal } from "@preact/signals";
import { type Cursor, History } from "../model/history.ts";
import { startSearchWorker } from "../model/worker.ts";
import { addressOf } from "./address.ts";
import { OWN } from "./own.ts";
import { locatedMessage, ownCopy } from "./own-module.ts";
import {
  initialRun,
  type Option,
  optionsAfter,
  type ProtocolRun,
  replayed,
  violatedAt,
} from "./run.ts";
import type { ProtocolReport, ProtocolSearchRequest } from "./search.ts";

const STEP_MS = 1500;

export const runHistory = new History({
  run: initialRun("two-phase-commit") as ProtocolRun,
  at: 0,
});
export const { run, at, frame, last, go, isPlaying } = runHistory;
/** The enabled actions. There are none if the user's code throws, and then `error` says where. */
export const enabled = computed<{ readonly options: readonly Option[]; readonly error?: string }>(
  () => {
    try {
      return { options: optionsAfter(run.value, frame.value) };
    } catch (error) {
      return { options: [], error: locatedMessage(error) };
    }
  },
);
/** For each frame of the run, the invariants that it violates. */
const violatedByFrame = computed(() => run.value.frames.map((_, i) => violatedAt(run.value, i)));
/** The invariants that were violated up to the current frame. No later step makes up for that. */
export const violated = computed(() => violatedByFrame.value.slice(0, at.value + 1).flat());
/** The status of the last check of this protocol. */
export const report = signal<ProtocolReport | null>(null);

let player: ReturnType<typeof setInterval> | undefined;
let worker: Worker | undefined;

export function addressNow(): string {
  return addressOf(runHistory.cursor);
}

export function open(next: Cursor<ProtocolRun>): void {
  if (next.run.name === run.value.name) return runHistory.replace(next);
  stopCheck();
  runHistory.begin(next);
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
    if (isPlaying.value) go(at.value + 1);
  }, STEP_MS);
}

effect(() => {
  if (at.value === last.value) isPlaying.value = false;
});

/** Model-checks the protocol in a worker. Plays a counterexample, unless the run has changed. */
export function checkAll(): void {
  stopCheck();
  const [{ name }, changes] = [run.value, runHistory.changes.value];
  const request: ProtocolSearchRequest = { name, own: name === OWN ? ownCopy : undefined };
  report.value = { kind: "progress", distinct: 0, seconds: 0 };
  worker = startSearchWorker<ProtocolReport>(request, (data) => {
    report.value = data;
    if (runHistory.changes.value === changes) playFound();
  });
}

/** Plays the counterexample of the last check, if it has found one. */
export function playFound(): void {
  if (report.value?.kind !== "found") return;
  runHistory.show({ run: replayed(run.value.name, report.value), at: 0 });
  play();
}

/** Ends a running check, and clears the report. */
export function stopCheck(): void {
  worker?.terminate();
  report.value = null;
}
