/**
 * The model checker.
 * @module quorate/model-checker
 */

export { explore } from "./protocol-check/checked-explore.ts";
export * from "./protocol-check/index.ts";
export * from "./raft/catalog/scopes.ts";
export { check } from "./raft/check/check.ts";
export { checkUnbounded, type UnboundedResult } from "./raft/check/check-unbounded.ts";
export type * from "./raft/check/result.ts";
export { scopeOptions } from "./raft/check/scope-options.ts";
export { verifyCertificate } from "./raft/check/verify-cluster-certificate.ts";
export { SPEC_ACTIONS } from "./raft/conformance/actions.ts";
export { loadConformance, loadConformanceOf } from "./raft/conformance/conformance.ts";
export * from "./raft/conformance/contract.ts";
export type { Settings } from "./raft/conformance/specification.ts";
export { missingGoals } from "./raft/liveness/progress.ts";
export type { ProgressStatistics } from "./raft/liveness/progress-check.ts";
export * from "./raft/model/bounds.ts";
export type { RunningLease } from "./raft/model/clocks.ts";
export type { Budget, Environment } from "./raft/model/environment.ts";
export {
  assertEffectsAtStart,
  type Kernel,
  type OwnKind,
  type OwnProperty,
  realKernel,
} from "./raft/model/kernel.ts";
export type { Network } from "./raft/model/network.ts";
export { withProperties } from "./raft/model/own-properties.ts";
export type { Down, Process, ServerEvent, Up } from "./raft/model/process.ts";
export type { PropertySelection } from "./raft/model/property-selection.ts";
export { historyAfterStep, type ServerStep } from "./raft/model/step-process.ts";
export * from "./raft/model/world.ts";
export type { Explanation } from "./raft/trace/explain.ts";
export type { Lasso, PlayedStep } from "./raft/trace/lasso.ts";
export * from "./raft/trace/prefix.ts";
export * from "./raft/trace/replay.ts";
export * from "./raft/trace/schedule.ts";
export * from "./raft/trace/trace.ts";
export { type Checkpoint, CheckpointError } from "./search/checkpoint.ts";
export type { Exploration, Model, Step } from "./search/reference-search.ts";
export type * from "./search/verdict.ts";
export * from "./with-linearizability.ts";
