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

/** A clause that is false in the run, and that no late message excuses. Null if there is none. */
export function falseClauseIn(kernel: Kernel, run: RunName): string | null {
  chosenKernel.code = kernel;
  const scenario = typeof run === "number" ? randomScenario(run) : ALL_SCENARIOS[run]!;
  const host = new SlowHost(scenario, ofProgress);
  try {
    play(host, scenario);
  } catch {
    // A faulty kernel may throw, which the statement of safety rules out. The run ends there.
  }
  return host.falseClause;
}
