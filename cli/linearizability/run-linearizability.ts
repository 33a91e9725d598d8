/** Runs `quorate linearizability`, from the history's file to the conclusion. */

import { MAX_BYTES, readStream, readText } from "../../lib/text/read.ts";
import {
  type HistoryFormat,
  independentCalls,
  isHistoryError,
  linearizabilityInSlices,
  namedModels,
  operationsOf,
  parseHistory,
} from "../../linearizability/index.ts";
import type { Conclusion, ProgressHandle, Session } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import { duration, grouped, rounded } from "../common/progress.ts";
import { screen } from "../common/terminal.ts";
import {
  EXIT_CODES,
  jsonOf,
  type LinearizabilityRun,
  linearizabilityLines,
  sentenceOf,
} from "./report.ts";

export interface LinearizabilitySettings extends Session {
  /** A path, or - for standard input. */
  readonly file: string;
  readonly model: string;
  readonly format: HistoryFormat | "auto";
  /** Whether values are `[key value]` pairs. */
  readonly independent: boolean;
  readonly maxSeconds: number | undefined;
}

/** Milliseconds between two yields to the event loop, which lets signal handlers run. */
const PAUSE = 100;

/** @throws UsageError if the file cannot be read or parsed. */
export async function runLinearizability(settings: LinearizabilitySettings): Promise<Conclusion> {
  const { file, canColor } = settings;
  const name = file === "-" ? "standard input" : file;
  const { named, operations } = parseOperations(await contentOf(file), name, settings);
  const timed = await settings.withProgress((progress) =>
    checkInSlices(named.model, operations, settings.maxSeconds ?? Infinity, progress),
  );
  const run: LinearizabilityRun = { named, operations, ...timed };
  return {
    exitCode: EXIT_CODES[run.outcome.verdict],
    isInterrupted: run.isInterrupted,
    data: () => jsonOf(run),
    verdict: sentenceOf(run),
    lines: (paint) => linearizabilityLines(run, { paint, screen: screen(canColor) }),
  };
}

/** @throws UsageError for an unknown model, or with the line of an error in the file `name`. */
export function parseOperations(
  text: string,
  name: string,
  { model, format, independent }: Pick<LinearizabilitySettings, "model" | "format" | "independent">,
): Pick<LinearizabilityRun, "named" | "operations"> {
  const named = namedModels.get(model);
  if (named === undefined) throw new UsageError(`there is no model ${model}`);
  const parsed = parseHistory(text, format);
  const calls = independent && !isHistoryError(parsed) ? independentCalls(parsed) : parsed;
  const operations = isHistoryError(calls) ? calls : operationsOf(named, calls);
  if (!isHistoryError(operations)) return { named, operations };
  throw new UsageError(`${name}:${operations.line}: ${operations.fault}`);
}

async function contentOf(file: string): Promise<string> {
  try {
    const most = MAX_BYTES.history;
    return file === "-" ? await readStream(process.stdin, most) : readText(file, most);
  } catch (error) {
    throw new UsageError(`cannot read ${file}: ${(error as Error).message}`);
  }
}

async function checkInSlices(
  model: LinearizabilityRun["named"]["model"],
  operations: LinearizabilityRun["operations"],
  maxSeconds: number,
  { signal, show }: ProgressHandle,
): Promise<Pick<LinearizabilityRun, "outcome" | "seconds" | "isInterrupted">> {
  const started = performance.now();
  const elapsed = (): number => (performance.now() - started) / 1000;
  const shouldStop = (): boolean => signal.aborted || elapsed() >= maxSeconds;
  const slices = linearizabilityInSlices(model, operations, { shouldStop });
  let slice = slices.next();
  for (let paused = started; slice.done !== true; slice = slices.next()) {
    if (performance.now() - paused < PAUSE) continue;
    show(progressOf(slice.value, elapsed()));
    await new Promise((resolve) => setImmediate(resolve));
    paused = performance.now();
  }
  const isInterrupted = slice.value.verdict === "unknown" && signal.aborted;
  return { outcome: slice.value, seconds: elapsed(), isInterrupted };
}

type Progress = Extract<
  ReturnType<ReturnType<typeof linearizabilityInSlices>["next"]>,
  { done?: false }
>["value"];

function progressOf(
  { steps, partitions, decided, isExplaining }: Progress,
  seconds: number,
): string {
  const stage = isExplaining ? "violated: shrinking the history" : "";
  const objects = `${grouped(decided)} of ${grouped(partitions)} objects decided`;
  return [stage || objects, `${rounded(steps)} steps`, duration(seconds)].join("  ");
}
