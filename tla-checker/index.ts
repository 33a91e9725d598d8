/**
 * `quorate/tla-checker` reads TLA+ and visits every state of a model, with TLC's semantics, order
 * and counts:
 *
 * ```ts
 * import { explore, loadFile, show } from "quorate/tla-checker";
 *
 * const model = await loadFile("Counter.tla", "Counter.cfg");
 * const { verdict, distinct, violation } = await explore(model, { maxSeconds: 60 });
 * for (const { state } of violation?.trace ?? []) console.log(state.map(show));
 * ```
 *
 * `simulate` takes seeded random walks through a model that is too large for that.
 * `loadParser` gives the syntax tree alone, for tools that read TLA+ and evaluate nothing.
 * Whatever is wrong with a text or cannot be evaluated is a `TlaError` with its place.
 * @module quorate/tla-checker
 */
export type { BranchOrder, TlaState } from "./evaluator/machine.ts";
export {
  type ActionCount,
  type ExploreOptions,
  explore,
  type StopReason,
  type TlaProgress,
  type TlaResult,
  type TlaViolation,
  type Verdict,
} from "./exploration/explore.ts";
export type { Fingerprint } from "./exploration/fingerprint.ts";
export type { LivenessGoal, MonitoredGoal, StateGoal, StepGoal } from "./exploration/goals.ts";
export type { TlaAction, TlaModel } from "./exploration/model.ts";
export { gapsOf, withReductionsTested } from "./exploration/premises.ts";
export type { LeftOut, TlaProperties } from "./exploration/properties.ts";
export {
  type SimulateOptions,
  type SimulationProgress,
  type SimulationResult,
  simulate,
} from "./exploration/simulate.ts";
export type { SafetyFormula } from "./exploration/temporal.ts";
export type { LivenessResult, TlaLoop } from "./exploration/temporal-check.ts";
export type { TraceStep } from "./exploration/trail.ts";
export type { Witness, WitnessResult } from "./exploration/witnesses.ts";
export { configFileOf, type LoadOptions, loadFile } from "./load.ts";
export { loadParser, type TlaParser } from "./syntax/parser.ts";
export type * from "./syntax/tree.ts";
export { TlaError } from "./syntax/tree.ts";
export type { TemporalFormula } from "./temporal/formula.ts";
export { show, type Value } from "./values/index.ts";
export type {
  FunctionShape,
  FunctionValue,
  ModelValue,
  Permutation,
  SetValue,
  TlaString,
} from "./values/value.ts";
