export * from "./elections.ts";
export * from "./reads.ts";
export * from "./replication.ts";
export type { Call } from "./steps.ts";
