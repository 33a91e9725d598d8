/**
 * A small Raft server for any JavaScript runtime. You give it a state machine, a store of texts,
 * and a function that sends a text. It is tested, and the kernel and `host/` inside it are proved.
 * @module quorate/portable
 */
export { NotLeader, OutcomeUnknown, Refused, Stopped } from "./errors.ts";
export { startServer } from "./server.ts";
export type * from "./types.ts";
