/**
 * Random runs on several threads. Each thread is a whole search with a seed of its own, and shares
 * nothing with the others. So one thread with that seed repeats what it has found.
 */
import { counted } from "../../lib/text/format.ts";
import { NO_ROOM } from "../../model-checker/protocol-check/gaps-and-notes.ts";
import {
  type RandomOptions,
  type RandomResult,
  runsToRepeat,
} from "../../model-checker/protocol-check/random-check.ts";
import type { ProgressHandle } from "../common/conclusion.ts";
import { checkWithWatchdog } from "./protocol-watchdog.ts";
import type { ProtocolOutcome, ProtocolRequest } from "./protocol-worker.ts";

/** `--seed` has at most nine digits. */
const SEEDS = 1e9;
/** The seeds of the threads lie far apart, so that `--seed 2` repeats no thread of `--seed 1`. */
const SEED_DISTANCE = 1_000_003;

export interface ThreadsResult extends RandomResult {
  readonly threads: number;
  /** The `--seed` and `--runs` with which one thread finds the same violation. */
  readonly repeat: Pick<RandomOptions, "seed" | "runs"> | null;
}

type Outcome<Result> = Omit<ProtocolOutcome, "result"> & { readonly result: Result };

/**
 * Divides the runs among the threads. The first violation or error stops them all.
 * @throws UsageError as `checkWithWatchdog` does, unless a thread has found a violation.
 */
export async function checkOnThreads(
  request: Omit<ProtocolRequest, "running" | "mode">,
  random: RandomOptions,
  progress: ProgressHandle,
): Promise<Outcome<ThreadsResult>> {
  const shares = sharesOf(random, request.options.threads ?? 1);
  const ended = new AbortController();
  const runs = shares.map(() => 0);
  const search = async (share: RandomOptions, at: number): Promise<Outcome<RandomResult>> => {
    const signal = AbortSignal.any([progress.signal, ended.signal]);
    const onRuns = (count: number): void => {
      runs[at] = count;
      progress.show(counted(sum(runs), "run"));
    };
    try {
      const own = { ...request, mode: { random: share } };
      const outcome = await checkWithWatchdog(own, { ...progress, signal }, onRuns);
      if (outcome.trace !== null) ended.abort();
      return outcome as Outcome<RandomResult>;
    } catch (error) {
      ended.abort();
      throw error;
    }
  };
  const searches = shares.map(search);
  const settled = await Promise.allSettled(searches);
  const outcomes = settled.flatMap((it) => (it.status === "fulfilled" ? [it.value] : []));
  const found = outcomes.find(({ result }) => result.violation !== null);
  const shown = found ?? ((await Promise.all(searches))[0] as Outcome<RandomResult>);
  const share = shares.find(({ seed }) => seed === found?.result.seed);
  const repeat = share && { seed: share.seed, runs: runsToRepeat(share, shown.result) };
  const results = outcomes.map(({ result }) => result);
  const whole = { seed: random.seed, threads: shares.length, repeat: repeat ?? null };
  return { ...shown, result: { ...merged(shown.result, results), ...whole } };
}

/** The first thread has the given seed. No thread is without a run. */
function sharesOf({ seed, runs, steps }: RandomOptions, most: number): readonly RandomOptions[] {
  const threads = Math.min(most, runs);
  return Array.from({ length: threads }, (_, at) => ({
    seed: (seed + at * SEED_DISTANCE) % SEEDS,
    runs: Math.ceil((runs - at) / threads),
    steps,
  }));
}

/**
 * `shown` is one of `all`. What a thread has not met, such as a witness, is missing only if no
 * thread has met it. But a step that can never happen is a gap even if only one thread has met it.
 */
function merged(shown: RandomResult, all: readonly RandomResult[]): RandomResult {
  const common = (field: "unreached" | "gaps"): readonly string[] =>
    shown[field].filter((text) => all.every((it) => it[field].includes(text)));
  const noRoom = all.flatMap(({ gaps }) => gaps).find((it) => it.startsWith(NO_ROOM));
  const stops = all.flatMap(({ stoppedBy }) => stoppedBy ?? []);
  // The time limit is the ordinary end of a search, and must not hide another limit.
  const stoppedBy = stops.find((it) => it !== "seconds") ?? stops[0] ?? null;
  const isFound = shown.violation !== null;
  return {
    ...shown,
    stoppedBy: isFound ? null : stoppedBy,
    runs: sum(all.map(({ runs }) => runs)),
    steps: sum(all.map(({ steps }) => steps)),
    unreached: common("unreached"),
    gaps: [...new Set(common("gaps").concat(noRoom ?? []))],
    seconds: Math.max(...all.map(({ seconds }) => seconds)),
    notes: isFound ? [] : [...new Set(all.flatMap(({ notes }) => notes))],
  };
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, it) => total + it, 0);
}
