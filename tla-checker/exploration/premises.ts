/** What an exhaustive search takes on trust, as TLC does, and how much of it can be tested. */

import { type ExploreOptions, explore, type TlaResult } from "./explore.ts";
import { fingerprinting } from "./identity.ts";
import type { TlaModel } from "./model.ts";

/** The search without reductions visits ten times the states of the one with them, within these. */
const FEWEST_STATES = 1000;
const MOST_STATES = 20_000;

/** Why `result` says less than it seems to, in sentences without a full stop. */
export function gapsOf(model: TlaModel, { verdict, distinct }: TlaResult): readonly string[] {
  if (verdict !== "exhausted") return [];
  const { variables, constraints = [], freeVariables: free = [] } = model;
  const within = constraints.length === 0 ? "" : " within the constraints";
  const lack = `the subscript of [][Next]_v lacks ${free.join(", ")}`;
  return [
    ...(distinct === 0 && variables.length > 0 ? [`there is no initial state${within}`] : []),
    ...(free.length > 0 ? [`${lack}, and steps that change only that were not tried`] : []),
  ];
}

/**
 * A wrong SYMMETRY or VIEW hides states. So after `reduced` found nothing, this searches the first
 * states without them. It returns that search if it finds a violation, and otherwise `reduced`.
 */
export async function withReductionsTested(
  model: TlaModel,
  reduced: TlaResult,
  options: ExploreOptions,
): Promise<TlaResult> {
  if (reduced.verdict !== "exhausted" || (model.reductions ?? []).length === 0) return reduced;
  const fingerprint = fingerprinting((state) => state, []);
  const plain = await explore(
    { ...model, fingerprint, plainFingerprint: fingerprint, postconditions: [], witnesses: [] },
    {
      ...options,
      maxStates: Math.min(MOST_STATES, Math.max(FEWEST_STATES, 10 * reduced.distinct)),
      maxSeconds: (options.maxSeconds ?? Number.POSITIVE_INFINITY) - reduced.seconds,
    },
  );
  // An error does not count: a VIEW may hide a counter that overflows.
  if (plain.verdict === "violated") return { ...plain, witnesses: reduced.witnesses };
  const { stoppedBy } = plain;
  const isCutShort = stoppedBy === "seconds" || stoppedBy === "interrupted";
  return isCutShort ? { ...reduced, verdict: "limit", stoppedBy } : reduced;
}
