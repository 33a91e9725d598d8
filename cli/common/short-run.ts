/** Settings of V8 for a run of seconds through much code, where optimizing takes a fifth of it. */
import { setFlagsFromString } from "node:v8";

/**
 * The costly compiler starts later and inlines less, and the cheap one does the rest. They are
 * measured on V8 14 (Node 26). Later versions may lack the flags.
 */
export const SHORT_RUN_FLAGS: readonly string[] = process.versions.v8.startsWith("14.")
  ? ["--invocation-count-for-turbofan=30000", "--max-inlined-bytecode-size-cumulative=200"]
  : [];

/** Holds for this process, with all its threads. */
export function optimizeForShortRun(): void {
  for (const flag of SHORT_RUN_FLAGS) setFlagsFromString(flag);
}
