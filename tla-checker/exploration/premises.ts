/** Tests of the assumptions that an exhaustive search, like TLC's, takes on trust. */

import { type ExploreOptions, explore, type TlaResult } from "./explore.ts";
import { fingerprinting } from "./fingerprint.ts";
import { type TlaModel, UNNAMED } from "./model.ts";
import type { SimulationResult } from "./simulate.ts";

/** The unreduced search visits ten times as many states as the reduced one, within these bounds. */
const MIN_STATES = 1000;
const MAX_STATES = 20_000;

/** Reasons why `result` is vacuous or incomplete, as sentences without a full stop. */
export function gapsOf(model: TlaModel, result: TlaResult | SimulationResult): readonly string[] {
  if (result.verdict !== "exhausted" && result.verdict !== "simulated") return [];
  const { variables, constraints = [], freeVariables: free = [], checksDeadlock } = model;
  if (variables.length === 0) return [];
  const within = constraints.length === 0 ? "" : " within the constraints";
  const lack = `the subscript of [][Next]_v lacks ${free.join(", ")}`;
  const { gaps = [], isEmpty = false } = model.requests?.() ?? {};
  // A model that only evaluates ASSUMEs still needs a behaviour, so it has a single state.
  const isOneState = "distinct" in result && result.distinct === 1;
  if (isEmpty && isOneState && model.assumptions.length > 0) return [];
  const asksNothing = isEmpty && !checksDeadlock && gaps.length === 0;
  return [
    ...("distinct" in result ? searchGaps(model, result, within) : []),
    ...("steps" in result && result.steps === 0 ? [`nothing ever happens${within}`] : []),
    ...(free.length > 0 ? [`${lack}, and steps that change only that were not tried`] : []),
    ...(asksNothing ? ["the configuration has no INVARIANT or PROPERTY"] : gaps),
  ];
}

function searchGaps(model: TlaModel, result: TlaResult, within: string): readonly string[] {
  const { distinct, liveness, actions } = result;
  if (distinct === 0) return [`there is no initial state${within}`];
  if (liveness?.hasFairBehaviour === false)
    return [`there is no fair behaviour${within}, so liveness holds vacuously`];
  if (distinct === 1 && (model.reductions ?? []).length === 0)
    return [`no step leads to a second state${within}`];
  const { unexplained = () => [], assumed = [] } = model.requests?.() ?? {};
  const { initial = 0, states = 0 } = result.cutOff ?? {};
  if (assumed.length > 0 && initial + states > 0) {
    const cure = "make it an INVARIANT, or add one";
    return [
      `only types are checked, and the CONSTRAINT ${assumed[0]} hides its violations: ${cure}`,
    ];
  }
  const idle = actions.filter(({ generated }) => generated === 0).map(({ name }) => name);
  if (idle.length === actions.length) return ["no action is ever enabled"];
  const dead = unexplained(idle.filter((name) => name !== UNNAMED));
  if (dead.length === 0) return [];
  const cure = `correct the guard, or add "\\* _NEVER: ${dead.join(" ")}" to the configuration`;
  return [`no state enables ${dead.join(" or ")}: ${cure}`];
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
