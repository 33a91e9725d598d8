/** The faulty kernels that stall or disrupt a cluster, and how to run the statement with one. */
import type { Patch } from "../../../model-checker/raft/catalog/bugs/bug.ts";
import { bugs } from "../../../model-checker/raft/catalog/bugs/index.ts";
import type { Kernel } from "../../../model-checker/raft/model/kernel.ts";
import { editedKernel, MISTAKES } from "../../prover/stalling-edits.ts";
import { chosenKernel, ofProgress } from "../judge/switchable.ts";
import { randomScenario } from "./random-run.ts";
import { RARE_ELECTIONS } from "./rare-elections.ts";
import { RARE_LEADERS } from "./rare-leaders.ts";
import { play, type Scenario } from "./scenario.ts";
import { SCENARIOS } from "./scenarios.ts";
import { SlowHost } from "./slow-host.ts";

/** For each bug, the first run that makes a clause false: a scenario's name, or a seed. */
export const RUNS = `${import.meta.dirname}/runs.json`;
export type RunName = string | number;

/** How many random scenarios the search tries. */
export const SEEDS = 100;

export const SEEDED: readonly Patch[] = bugs.filter(({ harms }) => harms === "liveness");

/** An edit names its file, and a patch does not. So each patch replaces a whole file. */
export const BLIND: readonly Patch[] = Object.entries(MISTAKES).map(([name, edit]) => ({
  name,
  find: editedKernel({ ...edit, to: edit.from }).get(edit.file)!,
  replace: editedKernel(edit).get(edit.file)!,
}));

export const ALL_SCENARIOS: Readonly<Record<string, Scenario>> = {
  ...SCENARIOS,
  ...RARE_ELECTIONS,
  ...RARE_LEADERS,
};

/** The host after the run, or at the moment at which the kernel has thrown. */
export function hostAfter(kernel: Kernel, run: RunName): SlowHost {
  chosenKernel.code = kernel;
  const scenario = typeof run === "number" ? randomScenario(run) : ALL_SCENARIOS[run]!;
  const host = new SlowHost(scenario, ofProgress);
  try {
    play(host, scenario);
  } catch {
    // A faulty kernel may throw, which the statement of safety rules out. The run ends there.
  }
  return host;
}

/** A clause that is false in the run, and that no late message excuses. Null if there is none. */
export const falseClauseIn = (kernel: Kernel, run: RunName): string | null =>
  hostAfter(kernel, run).falseClause;

/** What the kernel itself throws in the run. The statement would hide an error of `recover`. */
export function errorIn(kernel: Kernel, run: RunName): Error | null {
  let thrown: Error | null = null;
  const watched =
    <Given extends unknown[], Result>(call: (...given: Given) => Result) =>
    (...given: Given): Result => {
      try {
        return call(...given);
      } catch (error) {
        thrown = error as Error;
        throw error;
      }
    };
  hostAfter({ ...kernel, step: watched(kernel.step), recover: watched(kernel.recover) }, run);
  return thrown;
}
