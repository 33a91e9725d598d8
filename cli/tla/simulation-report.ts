/** The outcome of random walks through a TLA+ module, in words and as data. */

import { counted } from "../../lib/text/format.ts";
import { gapsOf } from "../../tla-checker/exploration/premises.ts";
import type {
  SimulationProgress,
  SimulationResult,
} from "../../tla-checker/exploration/simulate.ts";
import { type Judgement, judge } from "../common/judge.ts";
import { duration, grouped } from "../common/progress.ts";
import { tableLines } from "../common/table.ts";
import type { Paint } from "../common/terminal.ts";
import { findingsOf, reportLines, stopOf, type TlaRun, violationSentence } from "./report.ts";

/** A finished simulation. */
export interface SimulationRun extends TlaRun<SimulationResult> {
  /** The command that repeats the failing walk, or else all walks. */
  readonly reproduce: string;
}

export function simulationProgressLine({ walks, steps, seconds }: SimulationProgress): string {
  return `${counted(walks, "walk")}  ${grouped(steps)} steps  ${duration(seconds)}`;
}

/** The verdict names the seed. */
export function judgeSimulation({ model, result }: SimulationRun): Judgement {
  const { violation, walks, repeat } = result;
  const found = `no violation in ${counted(walks, "random walk")} (seed ${repeat.seed})`;
  const rest = model.leftOut.length > 0 ? "Liveness and other behaviours" : "Other behaviours";
  const holds = `${found}. ${rest} were not checked`;
  return judge({
    violation: violation && `${violationSentence(violation)} (seed ${repeat.seed})`,
    stop: stopOf(result, holds),
    gaps: gapsOf(model, result),
    holds,
    pass: "Simulated",
  });
}

/** What `--json` prints. */
export function simulationJson(run: SimulationRun): object {
  const { file, config, result, reproduce } = run;
  const gaps = gapsOf(run.model, result);
  return { ...result, module: file, config, reproduce, gaps, ...findingsOf(run) };
}

/** The whole outcome in lines. */
export function simulationLines(
  run: SimulationRun,
  paint: Paint,
  verbose: boolean,
): readonly string[] {
  const { walks, steps, depth, seconds, witnesses, actions, repeat } = run.result;
  const rows = [
    ["walks", grouped(walks)],
    ["steps", grouped(steps)],
    ["longest walk", `${grouped(depth)} of at most ${counted(repeat.depth, "state")}`],
    ["time", duration(seconds)],
    ...witnesses.map((it) => [`witness ${it.name}`, `in ${counted(it.walks, "walk")}`]),
  ];
  const parts = {
    judgement: judgeSimulation(run),
    figures: tableLines(rows, { words: 2, isIndented: true }),
    actions: actions.map((it) => `<${it.name}>: ${it.steps}`),
  };
  return [...reportLines(run, parts, paint, verbose), "", `reproduce: ${run.reproduce}`];
}
