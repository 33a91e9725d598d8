/** Has a worker examine what the visitor does to a kernel with a bug, and takes its answers. */
import { effect } from "@preact/signals";
import { CONFORMANCE } from "../../model-checker/raft/conformance/contract.ts";
import { PROGRESS } from "../../spec/index.ts";
import { addressOf } from "./address.ts";
import type { Examination, Found } from "./examine.ts";
import type { Moment, Run } from "./run.ts";
import { run } from "./store.ts";
import { startWorker } from "./worker.ts";

/** Moments in which the worker found nothing, or that it looks at now. */
const seen = new WeakSet<Moment["outcome"]>();
const EXAMINED: readonly string[] = [CONFORMANCE, PROGRESS];
let worker: Worker | null = null;
/** What it looks at. */
let asked: Run | null = null;

/** The kernel as it is breaks neither rule, as exhaustive checks have shown. */
function isOpen({ bug, moments }: Run): boolean {
  const broken = moments.flatMap((moment) => moment.broken);
  return bug !== null && broken.every(({ name }) => EXAMINED.includes(name));
}

function next(): void {
  const now = run.value;
  const from = now.moments.findIndex(({ outcome }) => !seen.has(outcome));
  if (asked !== null || from === -1 || !isOpen(now)) return;
  for (const { outcome } of now.moments) seen.add(outcome);
  asked = now;
  worker ??= started();
  const address = addressOf({ run: now, at: now.moments.length - 1 });
  worker.postMessage({ address, from } satisfies Examination);
}

function started(): Worker {
  const worker = startWorker();
  worker.onmessage = ({ data }: MessageEvent<readonly Found[]>) => {
    const moments = asked?.moments ?? [];
    asked = null;
    for (const found of data) note(moments[found.at]?.outcome, found);
    next();
  };
  return worker;
}

/** Adds to the run what was found, unless the visitor went elsewhere or knows of it. */
function note(outcome: Moment["outcome"] | undefined, { at, finding }: Found): void {
  const { moments } = run.value;
  const moment = moments[at];
  const isKnown = moments.some(({ broken }) => broken.some(({ name }) => name === finding.name));
  if (moment === undefined || moment.outcome !== outcome || isKnown) return;
  const broken = [...moment.broken, finding];
  run.value = { ...run.value, moments: moments.with(at, { ...moment, broken }) };
}

/** From now on, each run is examined. */
export function examineRuns(): void {
  effect(next);
}
