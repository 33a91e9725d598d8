/** Runs `quorate linearizability`, from the history's file to the exit code. */

import {
  type HistoryFormat,
  independentCalls,
  isHistoryError,
  linearizabilityInSlices,
  namedModels,
  operationsOf,
  parseHistory,
} from "../../linearizability/index.ts";
import { MAX_BYTES, readStream, readText } from "../../text/read.ts";
import { UsageError } from "../common/exit-codes.ts";
import { duration, grouped, rounded } from "../common/progress.ts";
import { type OutputSettings, printReport } from "../common/report.ts";
import { screen } from "../common/terminal.ts";
import { type ProgressHandle, withProgress } from "../common/with-progress.ts";
import {
  EXIT_CODES,
  jsonOf,
  type LinearizabilityRun,
  linearizabilityLines,
  type Outcome,
  sentenceOf,
} from "./report.ts";

export interface LinearizabilitySettings extends OutputSettings {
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

/**
 * Checks a history and prints the report. Sets the exit code.
 * @throws UsageError if the file cannot be read or parsed.
 */
export async function runLinearizability(settings: LinearizabilitySettings): Promise<void> {
  const { file, quiet, canColor } = settings;
  const name = file === "-" ? "standard input" : file;
  const { named, operations } = parseOperations(await contentOf(file), name, settings);
  const { outcome, seconds, signalCode } = await withProgress(quiet, (progress) =>
    checkInSlices(named.model, operations, settings.maxSeconds ?? Infinity, progress),
  );
  process.exitCode = signalCode ?? EXIT_CODES[outcome.verdict];
  const isInterrupted = signalCode !== null;
  const run: LinearizabilityRun = { named, operations, outcome, seconds, isInterrupted };
  printReport(settings, {
    data: () => jsonOf(run),
    verdict: sentenceOf(run),
    lines: (paint) => linearizabilityLines(run, { paint, screen: screen(canColor) }),
  });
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

interface Timed {
  readonly outcome: Outcome;
  readonly seconds: number;
  readonly signalCode: number | null;
}

async function checkInSlices(
  model: LinearizabilityRun["named"]["model"],
  operations: LinearizabilityRun["operations"],
  maxSeconds: number,
  { signal, exitCode, show }: ProgressHandle,
): Promise<Timed> {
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
  return {
    outcome: slice.value,
    seconds: elapsed(),
    signalCode: isInterrupted ? exitCode() : null,
  };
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
