/** How to check a protocol. A misspelt option would change nothing: it is refused. */
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import type { SearchOptions, Tuning } from "../engine/protocol-search.ts";
import type { Limits } from "../search/run-search.ts";
import type { CheckStatus } from "../search/verdict.ts";

/** How far a check has come. */
export interface ProtocolStatus extends CheckStatus {
  /** A guess at what makes the state space infinite, or null. */
  readonly hint: string | null;
}

/** How to check, and when to stop. */
export interface ProtocolOptions extends Omit<Limits, "onProgress">, Omit<SearchOptions, Tuning> {
  /** Called a few times a second. */
  readonly onProgress?: (status: ProtocolStatus) => void;
  /** Called with the name of each function before it runs, and with null after it returns. */
  readonly onCall?: (what: string | null) => void;
}

/** The options that `check` takes, too. */
export const SEARCH_OPTIONS: Readonly<Record<Exclude<keyof ProtocolOptions, "onCall">, true>> = {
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

/** Throws RangeError if an option is given that does not exist. */
export function validateOptions(options: object): void {
  assertKnownOptions("options", options, { ...SEARCH_OPTIONS, onCall: true });
}
