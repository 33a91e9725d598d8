/** Settings of V8 for the processes of the command line. A library must leave them to its user. */
import { setFlagsFromString } from "node:v8";

/** The flags are measured on V8 14 (Node 26). Later versions may lack them. */
const HAS_FLAGS = process.versions.v8.startsWith("14.");

/**
 * For a run of seconds through much code, where optimizing takes a fifth of it. The costly compiler
 * starts later and inlines less, and the cheap one does the rest.
 */
export const SHORT_RUN_FLAGS: readonly string[] = HAS_FLAGS
  ? ["--invocation-count-for-turbofan=30000", "--max-inlined-bytecode-size-cumulative=200"]
  : [];

/** Holds for this process, with all its threads. */
export function optimizeForShortRun(): void {
  for (const flag of SHORT_RUN_FLAGS) setFlagsFromString(flag);
}

/**
 * For a process whose only WebAssembly is the parser of TLA+. To optimize its huge lexer takes more
 * memory and time than to parse a module.
 */
export function leaveWebAssemblyUnoptimized(): void {
  if (HAS_FLAGS) setFlagsFromString("--no-wasm-tier-up --no-wasm-dynamic-tiering");
}

/**
 * For a server. If a burst of requests outlives one collection, V8 makes the objects of all later
 * requests in the old heap, where they keep others alive. That can cost a third of the writes.
 */
export function keepRequestsYoung(): void {
  if (HAS_FLAGS) setFlagsFromString("--no-allocation-site-pretenuring");
}
