/** Progress of one world: whether its servers can reach every goal once faults stop. */
import { goals } from "../../../spec/index.ts";
import type { World } from "../model/world.ts";
import { ProgressCheck } from "./progress-check.ts";

/**
 * The goals that `world` cannot reach once faults stop, with what is in flight lost; null where
 * it can. An empty list: each can be reached, and never all at once.
 */
export function missingGoals({ kernel, bounds, processes }: World): readonly string[] | null {
  return new ProgressCheck(kernel, bounds, { symmetry: false }).missingFrom(processes);
}

/** The assumption of Progress, as counterexamples state it. */
export const FAULTS_STOP =
  "Faults stop here: what is in flight is lost, and servers that are down restart.";

/** The unreachable goals, in a few lines. */
export function missingLines(missing: readonly string[]): readonly string[] {
  if (missing.length === 0)
    return [FAULTS_STOP, "Each goal can be reached, and never all at once."];
  const named = goals.filter(({ name }) => missing.includes(name));
  const lines = named.map(({ name, rule }) => `Out of reach is "${name}": ${rule}`);
  return [FAULTS_STOP, ...lines];
}
