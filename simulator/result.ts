/** What a run of any simulation gives. */
import type { Finding } from "./agreement.ts";
import type { Counts } from "./fault-injector.ts";

/** A line of the trace. */
export interface Line {
  readonly at: number;
  readonly text: string;
}

/** How a run ended. */
export interface Run {
  /** The violation; null if there is none. */
  readonly finding: Finding | null;
  /** Equal for equal runs, in any process. */
  readonly hash: string;
  /** The number of events of each kind, faults above all. */
  readonly counts: Counts;
  readonly lines: readonly Line[];
  /** How long it took in virtual time. */
  readonly milliseconds: number;
}
