/** One check of a TLA+ module from files to exit code: progress, interruption, the report. */

import { existsSync, statSync } from "node:fs";
import { printable } from "../../text/printable.ts";
import {
  type ExploreOptions,
  explore,
  type TlaResult,
} from "../../tla-checker/exploration/explore.ts";
import { gapsOf, withReductionsTested } from "../../tla-checker/exploration/premises.ts";
import {
  type SimulateOptions,
  type SimulationResult,
  simulate,
} from "../../tla-checker/exploration/simulate.ts";
import { configFileOf } from "../../tla-checker/load.ts";
import { setPrintSink } from "../../tla-checker/standard/index.ts";
import { loadParser } from "../../tla-checker/syntax/parser.ts";
import { TlaError } from "../../tla-checker/syntax/tree.ts";
import { EvaluationError } from "../../tla-checker/values/index.ts";
import { EXIT, UsageError } from "../common/exit-codes.ts";
import { progressLine } from "../common/progress.ts";
import { quoted } from "../common/shell-quote.ts";
import { paint, printLines } from "../common/terminal.ts";
import { type ProgressHandle, withProgress } from "../common/with-progress.ts";
import { loadWithin } from "./load-model.ts";
import { faultLines } from "./module-error.ts";
import { jsonOf, sentenceOf, type TlaRun, tlaLines } from "./report.ts";
import {
  simulationJson,
  simulationLines,
  simulationProgressLine,
  simulationSentence,
} from "./simulation-report.ts";

/** What to check and how to show it. */
export interface TlaSettings {
  readonly module: string;
  /** The configuration file, or null for the one that has the module's name. */
  readonly config: string | null;
  readonly libraries: readonly string[];
  readonly withoutLiveness: boolean;
  readonly noDeadlock: boolean;
  readonly limits: Pick<ExploreOptions, "maxStates" | "maxSeconds">;
  /** The random walks to take; null for an exhaustive search. */
  readonly simulation: Pick<SimulateOptions, "seed" | "walks" | "depth"> | null;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly verbose: boolean;
  readonly canColor: boolean;
}

type Loaded = Omit<TlaRun, "result">;

interface Report {
  readonly result: TlaResult | SimulationResult;
  readonly isIncomplete?: boolean;
  readonly lines: readonly string[];
}

const EXIT_CODES: Readonly<Record<Report["result"]["verdict"], number>> = {
  simulated: EXIT.ok,
  exhausted: EXIT.ok,
  violated: EXIT.violated,
  limit: EXIT.limit,
  error: EXIT.usage,
};

/**
 * Checks a module and prints what was found. Sets the exit code.
 * @throws UsageError for files that cannot be read or are wrong, and for what has no value.
 */
export async function runTlaCheck(settings: TlaSettings): Promise<void> {
  const { json, quiet } = settings;
  const module = moduleFile(settings.module);
  const config = settings.config ?? configFileOf(module);
  if (!existsSync(config)) {
    throw new UsageError(`there is no configuration ${config}: write it, or use --config FILE`);
  }
  await loadParser().catch(({ message }: Error) => {
    throw new UsageError(message);
  });
  if (!quiet) setPrintSink((text) => process.stderr.write(`${printable(text)}\n`));
  try {
    const loaded = await loadWithin(settings.limits, module, config, settings);
    const model = settings.noDeadlock ? { ...loaded, checksDeadlock: false } : loaded;
    const check = settings.simulation === null ? runSearch : runSimulation;
    const { result, isIncomplete, lines, signalCode } = await withProgress(
      quiet,
      async (attendance) => {
        const report = await check({ file: module, config, model }, settings, attendance);
        const isInterrupted = report.result.stoppedBy === "interrupted";
        return { ...report, signalCode: isInterrupted ? attendance.exitCode() : null };
      },
    );
    const error = result.violation?.error ?? null;
    // Without a behaviour to show, it is like any other fault of the module.
    if (!json && result.verdict === "error" && result.violation?.trace.length === 0) throw error;
    process.exitCode = signalCode ?? (isIncomplete ? EXIT.violated : EXIT_CODES[result.verdict]);
    printLines(lines);
  } catch (error) {
    throw usageErrorOf(error) ?? error;
  }
}

async function runSearch(
  loaded: Loaded,
  settings: TlaSettings,
  { signal, show }: ProgressHandle,
): Promise<Report> {
  const { limits, json, quiet, verbose, canColor } = settings;
  const onProgress: ExploreOptions["onProgress"] = (progress) =>
    show(progressLine({ ...progress, memoryBytes: process.memoryUsage.rss() }));
  const options = { ...limits, signal, onProgress, breakOnSigint: true };
  const reduced = await explore(loaded.model, options);
  // The module has printed what it has to say.
  setPrintSink(() => {});
  const result = await withReductionsTested(loaded.model, reduced, options);
  const isHidden = result.violation !== reduced.violation;
  const run = { ...loaded, result, isHidden };
  const about = { result, isIncomplete: gapsOf(loaded.model, result).length > 0 };
  if (json) return { ...about, lines: [JSON.stringify(jsonOf(run), null, 2)] };
  return { ...about, lines: quiet ? [sentenceOf(run)] : tlaLines(run, paint(canColor), verbose) };
}

async function runSimulation(
  loaded: Loaded,
  settings: TlaSettings,
  { signal, show }: ProgressHandle,
): Promise<Report> {
  const { simulation, limits, json, quiet, verbose, canColor } = settings;
  const onProgress: SimulateOptions["onProgress"] = (progress) =>
    show(simulationProgressLine(progress));
  const result = await simulate(loaded.model, {
    ...simulation,
    ...limits,
    signal,
    onProgress,
    breakOnSigint: true,
  });
  const { seed, walks, depth } = result.repeat;
  const reproduce = [
    `npx quorate tla check ${quoted(loaded.file)} --config ${quoted(loaded.config)}`,
    ...settings.libraries.map((folder) => `--library ${quoted(folder)}`),
    ...(settings.withoutLiveness ? ["--without-liveness"] : []),
    ...(settings.noDeadlock ? ["--no-deadlock"] : []),
    `--simulate --seed ${seed} --walks ${walks} --depth ${depth}`,
  ].join(" ");
  const run = { ...loaded, result, reproduce };
  if (json) return { result, lines: [JSON.stringify(simulationJson(run), null, 2)] };
  if (quiet) return { result, lines: [simulationSentence(run)] };
  return { result, lines: simulationLines(run, paint(canColor), verbose) };
}

/** The module's file: the ending may be left out. */
export function moduleFile(named: string): string {
  const found = [named, `${named}.tla`].find((file) => existsSync(file) && statSync(file).isFile());
  if (found === undefined) throw new UsageError(`there is no module ${named}`);
  return found;
}

/** What is wrong with the input, or null where the fault is not there. */
export function usageErrorOf(error: unknown): UsageError | null {
  if (error instanceof TlaError) {
    return new UsageError(faultLines(error).join("\n"));
  }
  if (error instanceof EvaluationError) return new UsageError(error.message);
  if (error instanceof RangeError && /call stack/.test(error.message)) {
    return new UsageError("the module is nested too deeply: split its longest expression");
  }
  const { path, message } = error as NodeJS.ErrnoException;
  return path === undefined ? null : new UsageError(`cannot read ${path}: ${message}`);
}
