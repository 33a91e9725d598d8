/** The proof of `spec/statement/cluster.ts`. A mistake here makes a condition fail. */

export * from "../model/fact-lemmas.ts";
export * from "../model/invariant.ts";
export * from "../model/reads.ts";
export * from "../model/safety.ts";
export * from "../model/state.ts";
export * from "../model/steps.ts";
export * from "./abstention.ts";
export * from "./commands.ts";
export * from "./disks.ts";
export * from "./events.ts";
export * from "./ghost.ts";
export * from "./growth.ts";
export * from "./invariant.ts";
export * from "./leaders.ts";
export * from "./lease-steps.ts";
export * from "./machines.ts";
export * from "./predicates.ts";
export * from "./reads.ts";
export * from "./stages.ts";
export * from "./steps.ts";
export * from "./timers.ts";
