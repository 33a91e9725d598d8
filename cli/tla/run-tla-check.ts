/** Runs `quorate tla check`, from the files to the conclusion. */

import { existsSync, statSync } from "node:fs";
import { printable } from "../../lib/text/printable.ts";
import {
  type ExploreOptions,
  explore,
  type TlaResult,
} from "../../tla-checker/exploration/explore.ts";
import { withReductionsTested } from "../../tla-checker/exploration/premises.ts";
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
import type { Conclusion, ProgressHandle, Session } from "../common/conclusion.ts";
import { EXIT, UsageError } from "../common/exit-codes.ts";
import { progressLine } from "../common/progress-line.ts";
import { quoted } from "../common/shell-quote.ts";
import { loadWithin } from "./load-model.ts";
import { errorLines } from "./module-error.ts";
import { jsonOf, judgeSearch, type TlaRun, tlaLines } from "./report.ts";
import {
  judgeSimulation,
  simulationJson,
  simulationLines,
  simulationProgressLine,
} from "./simulation-report.ts";

export interface TlaSettings extends Session {
  readonly module: string;
  /** The configuration file, or null for the one that has the module's name. */
  readonly config: string | null;
  readonly libraries: readonly string[];
  readonly withoutLiveness: boolean;
  readonly noDeadlock: boolean;
  readonly limits: Pick<ExploreOptions, "maxStates" | "maxSeconds">;
  /** The random walks to take; null for an exhaustive search. */
  readonly simulation: Pick<SimulateOptions, "seed" | "walks" | "depth"> | null;
  readonly verbose: boolean;
}

type Loaded = Omit<TlaRun, "result">;

interface Outcome extends Conclusion {
  readonly result: TlaResult | SimulationResult;
}

/** @throws UsageError for files that cannot be read or are wrong, and for an evaluation error. */
export async function runTlaCheck(settings: TlaSettings): Promise<Conclusion> {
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
    const { result, ...conclusion } = await settings.withProgress((progress) =>
      check({ file: module, config, model }, settings, progress),
    );
    if (result.verdict !== "error") return conclusion;
    // Without a trace to show, it is like any other error in the module.
    if (!json && result.violation?.trace.length === 0) throw result.violation.error;
    return { ...conclusion, exitCode: EXIT.usage };
  } catch (error) {
    throw usageErrorOf(error) ?? error;
  }
}

async function runSearch(
  loaded: Loaded,
  settings: TlaSettings,
  { signal, show }: ProgressHandle,
): Promise<Outcome> {
  const { limits, verbose } = settings;
  const onProgress: ExploreOptions["onProgress"] = (progress) =>
    show(progressLine({ ...progress, memoryBytes: process.memoryUsage.rss() }));
  const options = { ...limits, signal, onProgress, breakOnSigint: true };
  const reduced = await explore(loaded.model, options);
  // The second search would repeat the module's output.
  setPrintSink(() => {});
  const result = await withReductionsTested(loaded.model, reduced, options);
  const isHidden = result.violation !== reduced.violation;
  const run = { ...loaded, result, isHidden };
  return {
    result,
    ...judgeSearch(run),
    data: () => jsonOf(run),
    lines: (paint) => tlaLines(run, paint, verbose),
  };
}

async function runSimulation(
  loaded: Loaded,
  settings: TlaSettings,
  { signal, show }: ProgressHandle,
): Promise<Outcome> {
  const { simulation, limits, verbose } = settings;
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
  return {
    result,
    ...judgeSimulation(run),
    data: () => simulationJson(run),
    lines: (paint) => simulationLines(run, paint, verbose),
  };
}

/** The module's file: the ending may be left out. */
export function moduleFile(named: string): string {
  const found = [named, `${named}.tla`].find((file) => existsSync(file) && statSync(file).isFile());
  if (found === undefined) throw new UsageError(`there is no module ${named}`);
  return found;
}

/** `error` as a UsageError, or null if it is no error of the input. */
export function usageErrorOf(error: unknown): UsageError | null {
  if (error instanceof TlaError) {
    return new UsageError(errorLines(error).join("\n"));
  }
  if (error instanceof EvaluationError) return new UsageError(error.message);
  if (error instanceof RangeError && /call stack/.test(error.message)) {
    return new UsageError("the module is nested too deeply: split its longest expression");
  }
  const { path, message } = error as NodeJS.ErrnoException;
  return path === undefined ? null : new UsageError(`cannot read ${path}: ${message}`);
}
