/**
 * What every host of the kernel needs, as pure functions: the order of effects, group commit,
 * timers, and the answers to requests. `startHost` starts a server, and `stepHost` runs it.
 * @module quorate/host
 */
export type {
  Action,
  Answer,
  AppliedEntry,
  Hint,
  HostInput,
  KernelInput,
  KernelStep,
  Proposal,
  UnknownReason,
} from "./inputs.ts";
export { defaultTiming, type HostSettings, hostSettings, type Timing } from "./settings.ts";
export { type HostResult, type HostState, needsFlush, nextTick, startHost } from "./state.ts";
export { stepHost } from "./step.ts";
export type { Clock } from "./timers.ts";
