/**
 * Property-based tests of a Raft kernel: random schedules, a property for fast-check, and the
 * seeded bugs. Begin with `kernelProperty`. It needs fast-check, an optional peer dependency.
 * @module quorate/testing
 */
export type { Plan } from "../adversary/adversary.ts";
export type { Bug, Change, Patch } from "../bugs/bug.ts";
export { bugNamed, bugs } from "../bugs/index.ts";
export { kernelWith } from "../bugs/load.ts";
export { type Kernel, realKernel } from "../model/kernel.ts";
export type { Coverage } from "./coverage.ts";
export * from "./property.ts";
export { type ScheduleOptions, schedules } from "./schedules.ts";
export { KernelViolation } from "./violation.ts";
