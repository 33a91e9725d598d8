/** What a check of a protocol returns. */
import type { ProtocolState } from "../protocol/evaluate-properties.ts";
import type { ProtocolAction } from "../protocol/protocol.ts";
import type { ProtocolStopReason, Verdict } from "../search/verdict.ts";
import type { Strength } from "./strength.ts";

/** The outcome of a check. */
export interface ProtocolResult<Process, Message, Input = string, History = null> {
  /** `exhausted`: the search has ended, and found no violation. `strength` says what that shows. */
  readonly verdict: Verdict;
  /**
   * Whether a search that has ended without a violation is "verified", or only "tested". Null after
   * any other search, and in the place of "verified" if there are `gaps` or `unreached` witnesses.
   */
  readonly strength: Strength | null;
  /** Why not everything was visited, where the verdict is `limit`. */
  readonly stoppedBy: ProtocolStopReason | null;
  /** Whether the search left out states that `reduce: false` would visit and count. */
  readonly isReduced: boolean;
  readonly distinct: number;
  readonly generated: number;
  /** In steps from the initial state. */
  readonly depth: number;
  /** The names of `sometimes` that were true nowhere. */
  readonly unreached: readonly string[];
  /** Why the verdict is vacuous or incomplete, such as a property that was never evaluated. */
  readonly gaps: readonly string[];
  /** What else was left out, in sentences. */
  readonly notes: readonly string[];
  readonly seconds: number;
  /** States that may have been missed because two shared a fingerprint; 0 in exact mode. */
  readonly expectedCollisions: number;
  /** The violated property, and a shortest counterexample. */
  readonly violation: {
    readonly property: string;
    readonly steps: readonly {
      readonly action: ProtocolAction<Message, Input>;
      readonly state: ProtocolState<Process, Message, History>;
    }[];
    /**
     * For `eventually`: the index at which the cycle of the lasso begins. If it equals the number
     * of steps, the run ends there.
     */
    readonly again?: number;
    /** The message of the exception, if the property threw one. */
    readonly error?: string;
  } | null;
}

export type AnyResult = ProtocolResult<unknown, unknown, unknown, unknown>;
export type AnyViolation = NonNullable<AnyResult["violation"]>;
