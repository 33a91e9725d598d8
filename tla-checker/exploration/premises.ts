/** Tests of the assumptions that an exhaustive search, like TLC's, takes on trust. */

import { type ExploreOptions, explore, type TlaResult } from "./explore.ts";
import { fingerprinting } from "./fingerprint.ts";
import type { TlaModel } from "./model.ts";

/** The unreduced search visits ten times as many states as the reduced one, within these bounds. */
const MIN_STATES = 1000;
const MAX_STATES = 20_000;

/** Reasons why `result` is vacuous or incomplete, as sentences without a full stop. */
export function gapsOf(model: TlaModel, result: TlaResult): readonly string[] {
  const { verdict, distinct, liveness } = result;
  if (verdict !== "exhausted") return [];
  const { variables, constraints = [], freeVariables: free = [] } = model;
  const within = constraints.length === 0 ? "" : " within the constraints";
  const lack = `the subscript of [][Next]_v lacks ${free.join(", ")}`;
  return [
    ...(distinct === 0 && variables.length > 0 ? [`there is no initial state${within}`] : []),
    ...(distinct > 0 && liveness?.hasFairBehaviour === false
      ? [`there is no fair behaviour${within}, so liveness holds vacuously`]
      : []),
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
  const unreduced = { fingerprint, plainFingerprint: fingerprint, reductions: [] };
  const plain = await explore(
    { ...model, ...unreduced, postconditions: [], witnesses: [] },
    {
      ...options,
      maxStates: Math.min(MAX_STATES, Math.max(MIN_STATES, 10 * reduced.distinct)),
      maxSeconds: (options.maxSeconds ?? Number.POSITIVE_INFINITY) - reduced.seconds,
    },
  );
  // An error does not count: a VIEW may hide a counter that overflows.
  if (plain.verdict === "violated") return { ...plain, witnesses: reduced.witnesses };
  const { stoppedBy } = plain;
  const isCutShort = stoppedBy === "seconds" || stoppedBy === "interrupted";
  return isCutShort ? { ...reduced, verdict: "limit", stoppedBy } : reduced;
}
