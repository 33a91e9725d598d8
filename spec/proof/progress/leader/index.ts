/** The proof of the claim `leader`. A mistake here makes a condition fail. */
export { IsSound } from "../common.ts";
export * from "./commits.ts";
export * from "./events.ts";
export * from "./invariant.ts";
export * from "./steps.ts";
