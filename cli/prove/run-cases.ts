/** Shares the cases of the proof among processes. */
import type { CaseResult } from "../../prover/raft/prove-case.ts";
import { Worker } from "../common/workers.ts";
import type { CaseAnswer, CaseRequest } from "./worker.ts";

export interface CaseRun {
  readonly titles: readonly string[];
  readonly request: Omit<CaseRequest, "title">;
  readonly workers: number;
  readonly signal: AbortSignal;
  readonly onResult: (result: CaseAnswer) => void;
  readonly onOpen: (title: string, label: string) => void;
}

/** A run ends once its unproved conditions have cost this many times the limit of one attempt. */
const LOST_ATTEMPTS = 6;

/**
 * How many results to report: all up to the first that is refuted, is refused, or exhausts the
 * budget for unproved conditions. A result that arrives later can only lower this number.
 */
function endOf(results: readonly (CaseResult | undefined)[], steps: number): number {
  let left = LOST_ATTEMPTS * steps;
  for (const [at, it] of results.entries()) {
    left -= it?.lostSteps ?? 0;
    if (it?.verdict === "refuted" || it?.verdict === "refused" || left <= 0) return at + 1;
  }
  return Number.POSITIVE_INFINITY;
}

/**
 * The results in the order of `titles`, cut off at `endOf`, so that they do not depend on the
 * number of workers. If `signal` aborts, it returns the results known by then.
 */
export async function runCases(run: CaseRun): Promise<readonly CaseAnswer[]> {
  const { titles, request, signal, onResult, onOpen } = run;
  const results: CaseAnswer[] = [];
  const count = Math.min(run.workers, titles.length);
  const workers = Array.from({ length: count }, () =>
    Worker.process<CaseRequest, CaseAnswer, string>(["prove", "--worker"]),
  );
  const working = new Map<(typeof workers)[number], number>();
  let [next, end] = [0, titles.length];
  const endAt = (position: number): void => {
    end = Math.min(end, position);
    for (const [worker, at] of working) if (at >= end) worker.kill();
  };
  const work = async (worker: (typeof workers)[number]): Promise<void> => {
    while (next < end) {
      const at = next++;
      working.set(worker, at);
      const title = titles[at] as string;
      const result = await worker
        .call({ ...request, title }, { onProgress: (label) => onOpen(title, label) })
        .catch((error) => {
          if (at < end) throw error;
        });
      if (result === undefined) return;
      results[at] = result;
      onResult(result);
      endAt(endOf(results, request.steps));
    }
  };
  const abort = (): void => endAt(0);
  signal.addEventListener("abort", abort);
  process.once("exit", abort);
  try {
    if (!signal.aborted) await Promise.all(workers.map(work));
  } finally {
    abort();
    for (const worker of workers) worker.kill();
    signal.removeEventListener("abort", abort);
    process.off("exit", abort);
  }
  const known = results.filter(() => true);
  return known.slice(0, endOf(known, request.steps));
}
