/** Decides only some conditions of a run, as if the contract had excused all others. */
import type { Z3Package } from "../../lib/z3.ts";
import { discharge } from "../../prover/discharge.ts";
import { TOPICS } from "../../prover/raft/topics.ts";
import type { Execution } from "../../prover/symbolic/execution.ts";

/** The label of the first unproved condition, among those whose label has these words. */
export function firstOpen(z3: Z3Package, run: Execution, words: string): string | undefined {
  const chosen = run.conditions.filter(({ label }) => label.includes(words));
  run.conditions.splice(0, Infinity, ...chosen);
  return discharge(z3, run, { topics: TOPICS, steps: 1e6, seed: 0, mostOpen: 1 }).open[0]?.label;
}
