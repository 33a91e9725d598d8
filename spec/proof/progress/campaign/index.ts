/** The proof of the claim `campaign`. A mistake here makes a condition fail. */
export { IsSound } from "../common.ts";
export * from "./events.ts";
export * from "./steps.ts";
