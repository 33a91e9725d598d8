/** The proof of `spec/statement/system.ts`. A mistake here makes a condition fail. */
export * from "./changes.ts";
export * from "./events.ts";
export * from "./ghost.ts";
export * from "./invariant.ts";
export * from "./life.ts";
export * from "./properties.ts";
export * from "./requests.ts";
export * from "./silent-steps.ts";
export * from "./step-lemmas.ts";
