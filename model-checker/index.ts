/**
 * The model checker.
 * @module quorate/model-checker
 */

export { type Checkpoint, CheckpointError } from "./basics/checkpoint.ts";
export * from "./basics/explorer.ts";
export { check } from "./check.ts";
export { SPEC_ACTIONS } from "./conformance/actions.ts";
export { loadConformance, loadConformanceOf } from "./conformance/conformance.ts";
export * from "./conformance/contract.ts";
export type { Settings } from "./conformance/specification.ts";
export * from "./protocol/index.ts";
export type { RecoveryFigures } from "./recovery/recovery.ts";
export type * from "./result.ts";
export type { EndlessRun, PlayedStep } from "./schedule/endless.ts";
export type { Explanation } from "./schedule/explain.ts";
export * from "./schedule/prefix.ts";
export * from "./schedule/replay.ts";
export * from "./schedule/schedule.ts";
export * from "./schedule/trace.ts";
export { scopeOptions } from "./scope-options.ts";
export * from "./world/bounds.ts";
export type { RunningLease } from "./world/clocks.ts";
export type { Budget, Environment } from "./world/environment.ts";
export * from "./world/kernel.ts";
export type { Network } from "./world/network.ts";
export type { Down, Process, ServerEvent, Up } from "./world/process.ts";
export { missingGoals } from "./world/progress.ts";
export type { PropertySelection } from "./world/property-selection.ts";
export * from "./world/scopes.ts";
export { historyAfterStep, type ServerStep } from "./world/step-process.ts";
export * from "./world/world.ts";
