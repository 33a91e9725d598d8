export * from "./answers.ts";
export * from "./commands.ts";
export * from "./elections.ts";
export * from "./handover.ts";
export * from "./leadership.ts";
export * from "./reads.ts";
export * from "./replication.ts";
export type { Call } from "./steps.ts";
export * from "./timers.ts";
