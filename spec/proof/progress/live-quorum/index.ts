/** The proof of `spec/statement/progress/live-quorum.ts`. A mistake makes a condition fail. */
export * from "./changes.ts";
export * from "./electable.ts";
export * from "./events.ts";
export * from "./invariant.ts";
export * from "./newcomers.ts";
