/** How to check a protocol. A misspelt option would change nothing: it is refused. */
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import type { SearchOptions, Tuning } from "../engine/protocol-search.ts";
import type { Limits } from "../search/run-search.ts";
import type { CheckStatus } from "../search/verdict.ts";
import type { MergingOptions } from "./strength.ts";

/** How far a check has come. */
export interface ProtocolStatus extends CheckStatus {
  /** A guess at what makes the state space infinite, or null. */
  readonly hint: string | null;
}

/** How to check, and when to stop. */
export interface ProtocolOptions
  extends Omit<Limits, "onProgress">,
    Omit<SearchOptions, Tuning>,
    MergingOptions {
  /** Called a few times a second. */
  readonly onProgress?: (status: ProtocolStatus) => void;
  /** Called with the name of each function before it runs, and with null after it returns. */
  readonly onCall?: (what: string | null) => void;
}

/** The options that `check` takes, too. */
export const SEARCH_OPTIONS: Readonly<
  Record<Exclude<keyof ProtocolOptions, "onCall" | keyof MergingOptions>, true>
> = {
  reduce: true,
  symmetry: true,
  exact: true,
  threads: true,
  threadsFrom: true,
  checkpoint: true,
  spill: true,
  maxStates: true,
  maxSeconds: true,
  maxMemoryBytes: true,
  onProgress: true,
  signal: true,
};

const OF_PROTOCOLS = { onCall: true, requireVerified: true, maxMergedCalls: true } as const;

/**
 * @throws RangeError for an option that is invalid, or neither among `others` nor one of every
 * check.
 */
export function validateOptions(
  options: MergingOptions,
  others: Readonly<Record<string, true>> = SEARCH_OPTIONS,
): void {
  assertKnownOptions("options", options, { ...others, ...OF_PROTOCOLS });
  const { maxMergedCalls = 1, requireVerified = false } = options;
  if (typeof maxMergedCalls !== "number" || !(maxMergedCalls >= 1)) {
    throw new RangeError(
      `options.maxMergedCalls: expected a number from 1, found ${maxMergedCalls}`,
    );
  }
  if (typeof requireVerified !== "boolean") {
    throw new RangeError(
      `options.requireVerified: expected true or false, found ${requireVerified}`,
    );
  }
}
