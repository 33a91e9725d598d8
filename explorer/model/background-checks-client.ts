/** Sends runs of a kernel with a bug to the background checks, and records their violations. */
import { effect } from "@preact/signals";
import { CONFORMANCE } from "../../model-checker/raft/conformance/contract.ts";
import { PROGRESS } from "../../spec/index.ts";
import { addressOf } from "./address.ts";
import type { BackgroundRequest, LocatedViolation } from "./background-checks.ts";
import type { Frame, Run } from "./run.ts";
import { run } from "./store.ts";
import { startWorker } from "./worker.ts";

/** Steps that were sent to the worker. */
const seen = new WeakSet<Frame["outcome"]>();
const PROPERTIES: readonly string[] = [CONFORMANCE, PROGRESS];
let worker: Worker | null = null;
/** The run that the worker is checking. */
let pending: Run | null = null;

/** Only a kernel with a bug needs these checks: the correct one has passed them exhaustively. */
function needsCheck({ bug, frames }: Run): boolean {
  const broken = frames.flatMap((frame) => frame.broken);
  return bug !== null && broken.every(({ name }) => PROPERTIES.includes(name));
}

function next(): void {
  const now = run.value;
  const from = now.frames.findIndex(({ outcome }) => !seen.has(outcome));
  if (pending !== null || from === -1 || !needsCheck(now)) return;
  for (const { outcome } of now.frames) seen.add(outcome);
  pending = now;
  worker ??= started();
  const address = addressOf({ run: now, at: now.frames.length - 1 });
  worker.postMessage({ address, from } satisfies BackgroundRequest);
}

function started(): Worker {
  const worker = startWorker();
  worker.onmessage = ({ data }: MessageEvent<readonly LocatedViolation[]>) => {
    const frames = pending?.frames ?? [];
    pending = null;
    for (const found of data) record(frames[found.at]?.outcome, found);
    next();
  };
  return worker;
}

/** Adds a violation to the run, unless the run has changed or has it already. */
function record(outcome: Frame["outcome"] | undefined, { at, violation }: LocatedViolation): void {
  const { frames } = run.value;
  const frame = frames[at];
  const isKnown = frames.some(({ broken }) => broken.some(({ name }) => name === violation.name));
  if (frame === undefined || frame.outcome !== outcome || isKnown) return;
  const broken = [...frame.broken, violation];
  run.value = { ...run.value, frames: frames.with(at, { ...frame, broken }) };
}

export function startBackgroundChecks(): void {
  effect(next);
}
