/**
 * Your own state machine on a cluster in virtual time, while disks, clocks, networks and
 * operators fail. Begin with `simulate`.
 * @module quorate/simulator
 */
export type { Finding } from "./agreement.ts";
export type { DatabaseMachine } from "./database-machine.ts";
export { SimulationError } from "./failure.ts";
export type { Counts } from "./fault-injector.ts";
export type * from "./host/environment.ts";
export { type HostFaultKind, hostFaultKinds } from "./host/faults.ts";
export type { HostRule } from "./host/rules.ts";
export * from "./host/simulate-host.ts";
export { type Incident, type IncidentKind, incidentKinds } from "./incidents.ts";
export type { ClusterOptions, DepthOptions } from "./options.ts";
export {
  type ClientOperation,
  type Commands,
  type Deployment,
  type Fault,
  type FaultKind,
  faultKinds,
  type Plan,
} from "./plan.ts";
export type { Line, Run } from "./result.ts";
export {
  type SimulateOptions,
  type Simulation,
  simulate,
  type TypedSimulateOptions,
} from "./simulate.ts";
export type { StoredRule } from "./stored/run.ts";
export {
  type StoredSimulation,
  StoredSimulationError,
  type StoredSimulationOptions,
  simulateStored,
} from "./stored/simulate-stored.ts";
export type { Bugs, Invariant, KernelCode } from "./system-under-test.ts";
