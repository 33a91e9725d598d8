/** The record of a run on live servers. */
import type { Action } from "./actions.ts";
import type { Setup } from "./bounds.ts";
import type { Violation } from "./properties.ts";
import type { Outcome, Reply } from "./wire.ts";

export interface LiveStep {
  readonly action: Action;
  /** Null if the library took no part. */
  readonly reply: Reply | null;
}

export interface LiveRun {
  readonly setup: Setup;
  /** The replies to `start`, in the order of the servers. */
  readonly started: readonly Outcome[];
  readonly steps: readonly LiveStep[];
  readonly violation: Violation | null;
  /** With a violation of Progress: the number of steps before the fault-free ending. */
  readonly endingAt?: number;
}
