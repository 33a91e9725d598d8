/** What a check answers, as data: printed by the command line, compared by tests. */

import type { Checkpoint } from "../../search/checkpoint.ts";
import type { CheckStatus, PropertyResult, StopReason, Verdict } from "../../search/verdict.ts";
import type { Conformance, ConformanceFigures } from "../conformance/contract.ts";
import type { ProgressStatistics } from "../liveness/progress-check.ts";
import type { Bounds } from "../model/bounds.ts";
import type { Kernel } from "../model/kernel.ts";
import type { PropertySelection } from "../model/property-selection.ts";
import type { Prefix } from "../trace/prefix.ts";
import type { Counterexample } from "../trace/trace.ts";

/** Why a check of a cluster did; `recovery`: at the limit of its states of recovery. */
export type CheckStopReason = StopReason | "recovery";

/** The outcome of a check. A result without its bounds is not a result. */
export interface CheckResult {
  readonly verdict: Verdict;
  /** Why not everything was visited, where the verdict is `limit`. */
  readonly stoppedBy: CheckStopReason | null;
  /** Different states, and, with symmetry, states that differ by more than servers' names. */
  readonly distinct: number;
  /** Actions carried out within the bounds, one for every way into a state. */
  readonly generated: number;
  /** Actions on the longest of the shortest ways to any state. */
  readonly depth: number;
  readonly seconds: number;
  /** Calls of `step` and `recover`: each different transition runs the kernel once. */
  readonly kernelCalls: number;
  /** Different states of single servers. */
  readonly localStates: number;
  /** Different transitions of single servers. */
  readonly localTransitions: number;
  /** States that may have been missed because two shared a fingerprint; 0 in exact mode. */
  readonly expectedCollisions: number;
  readonly peakMemoryBytes: number;
  readonly exact: boolean;
  readonly symmetry: boolean;
  /** Whether something was left out that cannot change any answer: then fewer are counted. */
  readonly isReduced: boolean;
  readonly bounds: Bounds;
  /** Actions of the schedule that the exploration started from; 0: it started at the beginning. */
  readonly prefix: number;
  /** Which safety properties were evaluated. */
  readonly selection: PropertySelection;
  readonly properties: readonly PropertyResult[];
  /** The situations that the check had to reach. Those that it missed are in `unreached`. */
  readonly witnesses: readonly string[];
  /**
   * By bound: in how many of the `distinct` states it cut a step off. Null unless the search was
   * exhausted, and if it resumed a checkpoint of version 1.
   */
  readonly cutOff: Readonly<Partial<Record<keyof Bounds, number>>> | null;
  /**
   * What should happen somewhere within such bounds, such as an election, and never did. If this is
   * not empty, the check is incomplete: make the bounds wider.
   */
  readonly unreached: readonly string[];
  /** Against `tla/Raft.tla`; null where that was not asked for. */
  readonly conformance: ConformanceFigures | null;
  /** What was demanded of recovery; null where Progress was not checked. */
  readonly progress: ProgressStatistics | null;
  readonly trace: Counterexample | null;
}

/** What to check and when to stop. */
export interface CheckOptions {
  readonly bounds: Bounds;
  /** What is checked: the real kernel, unless given. */
  readonly kernel?: Kernel;
  /**
   * Start where this schedule ends. What it uses of a budget does not count; of its faults,
   * `check` throws a `RangeError` that names the line.
   */
  readonly from?: Prefix;
  /** Which safety properties to evaluate: `all`, unless given. */
  readonly properties?: PropertySelection;
  /**
   * Names of `situations` of `quorate/spec` that the search must reach. No bound excuses one, and
   * the steps of `from` do not count.
   */
  readonly witnesses?: readonly string[];
  /** Know states by themselves, not by a fingerprint: slower, and certain. */
  readonly exact?: boolean;
  /**
   * Check every transition against `tla/Raft.tla`. Off unless true. A `Conformance` that is given
   * is used instead, so that many checks read the specification once.
   */
  readonly conform?: boolean | Conformance;
  /**
   * Demand Progress of every state: `spec/progress.ts` says what that is. Off unless true;
   * `only`: the safety properties are not evaluated.
   */
  readonly progress?: boolean | "only";
  /**
   * Demand progress in every fair run, for small scopes: `recovery/inevitable.ts` says what that
   * is. Off unless true.
   */
  readonly fair?: boolean;
  /** Visit one of all states that differ only by servers' names. On unless false. */
  readonly symmetry?: boolean;
  /**
   * Where there are many states, leave out what cannot change any answer: see
   * `docs/reductions.md`. If false, all are visited and counted. On unless false; `at once`:
   * however few there are.
   */
  readonly reduce?: boolean | "at once";
  /**
   * Threads that a long search may use: all that the machine has, unless given. An exact
   * search uses one.
   */
  readonly threads?: number;
  /**
   * Where a search is kept if it stops early. If one is kept there, the check goes on with it: it
   * must have had the same options, but for limits and threads.
   */
  readonly checkpoint?: Checkpoint;
  /** A folder for the states that wait and for the traces, which then need no memory. */
  readonly spill?: string;
  /** Stop after this many distinct states, or as many states of recovery. */
  readonly maxStates?: number;
  readonly maxSeconds?: number;
  readonly maxMemoryBytes?: number;
  /** Called a few times a second. */
  readonly onProgress?: (status: CheckStatus) => void;
  /** Stops the check; what was covered so far is the result. */
  readonly signal?: AbortSignal;
}

/** What a program asks of `check`. A bound that is left out is as in `defaultBounds`. */
export type CheckRequest = Omit<CheckOptions, "bounds"> & { readonly bounds: Partial<Bounds> };
