/** The proof of `spec/statement/cluster.ts`. A mistake here makes a condition fail. */

export * from "../model/action-lemmas.ts";
export * from "../model/definitions.ts";
export * from "../model/fact-lemmas.ts";
export * from "../model/invariant.ts";
export * from "../model/leader-completeness.ts";
export * from "../model/read-index.ts";
export * from "./commands.ts";
export * from "./disks.ts";
export * from "./events.ts";
export * from "./ghost.ts";
export * from "./inputs.ts";
export * from "./invariant.ts";
export * from "./leader-stages.ts";
export * from "./leader-steps.ts";
export * from "./lease-steps.ts";
export * from "./lease-timers.ts";
export * from "./lease-votes.ts";
export * from "./monotonicity.ts";
export * from "./predicates.ts";
export * from "./reads.ts";
export * from "./restarts.ts";
export * from "./state-machines.ts";
export * from "./steps.ts";
