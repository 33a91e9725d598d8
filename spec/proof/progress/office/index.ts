/** The proof of the claim `office`. A mistake here makes a condition fail. */
export { IsSound } from "../common.ts";
export * from "../leader/steps.ts";
export * from "./commits.ts";
export * from "./events.ts";
export * from "./invariant.ts";
export * from "./rivals.ts";
export * from "./steps.ts";
