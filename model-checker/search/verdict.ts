/** Verdicts and progress reports that all searches share. */

/**
 * `exhausted`: every state within the bounds was visited; `limit`: not all were. If the bounds are
 * very small, hardly anything happens in them: look at `unreached`, too.
 */
export type Verdict = "exhausted" | "limit" | "violated";

/** Why an exploration ended before every state was visited. */
export type StopReason = "states" | "seconds" | "memory" | "interrupted";

/** Why a check of a protocol ended early. `unbounded`: equal messages pile up without end. */
export type ProtocolStopReason = StopReason | "unbounded";

/** The result for one property. */
export interface PropertyResult {
  readonly name: string;
  readonly kind: "always" | "sometimes";
  readonly result: "holds" | "violated" | "reached" | "unreached";
}

/** How far a running check has come. */
export interface CheckStatus {
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
  /** States found whose successors are not yet known. */
  readonly queue: number;
  /** Only during the precomputation of local transitions: the calls so far. */
  readonly prepared?: number | undefined;
  /** Only while a check of a protocol confirms its merging: the calls that it has made for that. */
  readonly mergedCalls?: number | undefined;
  /** Only in a check of a protocol, once it has begun to confirm its merging: what that costs. */
  readonly mergingCost?:
    | {
        /** The most calls that the confirmation may make, as far as the search has come. */
        readonly limit: number;
        /** The function that needs the most calls. */
        readonly costliest: string;
        /** Sentences that name this function and the cure. Null while the cost is low. */
        readonly advice: string | null;
      }
    | undefined;
  readonly seconds: number;
  readonly memoryBytes: number;
}
