/**
 * Property-based tests of a Raft kernel: `stepProperty` for single steps, `kernelProperty` for
 * random schedules, `sessionProperty`, and the seeded bugs. `protocolProperty` tests a protocol of
 * your own. They need fast-check, an optional peer dependency.
 * @module quorate/testing
 */

export type { ProtocolCoverage } from "../../../protocol-check/random-check.ts";
export type { Bug, Change, Patch } from "../../catalog/bugs/bug.ts";
export { bugNamed, bugs } from "../../catalog/bugs/index.ts";
export { kernelWith } from "../../catalog/bugs/load.ts";
export { type Kernel, realKernel } from "../../model/kernel.ts";
export { withProperties } from "../../model/own-properties.ts";
export type { Plan } from "../adversary/adversary.ts";
export type { Coverage } from "./coverage.ts";
export type { SeededRuns } from "./moves.ts";
export * from "./property.ts";
export { protocolProperty } from "./protocol-property.ts";
export { type ScheduleOptions, schedules } from "./schedules.ts";
export * from "./session-property.ts";
export * from "./step-property.ts";
export { StepViolation } from "./step-violation.ts";
export { KernelViolation } from "./violation.ts";
