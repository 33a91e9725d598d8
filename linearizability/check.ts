/** The linearizability check. Partitions are checked independently (P-compositionality). */

import type { Explained } from "./blind-spots.ts";
import { deciderOf } from "./decider.ts";
import { assertKnownMembers } from "./derived-models.ts";
import { explain, type Failure } from "./explain.ts";
import type { History, Model } from "./model.ts";
import { queue } from "./models.ts";
import { onCopies } from "./on-copies.ts";
import { itemsOf, type PersistentQueue, persistentQueue } from "./persistent-queue.ts";
import { inProgramOrder, keepsProgramOrder } from "./program-order.ts";
import { Search } from "./search.ts";
import { timelineOf } from "./timeline.ts";
import { FINER_CLOCK, vacuityOf } from "./vacuity.ts";
import { validateHistory } from "./validate-history.ts";

/** Limits of a check. Without them it runs until it has a verdict or reaches the memory limit. */
export interface CheckLimits {
  /** Total over all partitions. Shrinking a counterexample has its own limits. */
  readonly maxSteps?: number;
  /** Approximate memory for visited configurations: 1 GiB by default. */
  readonly maxMemoryBytes?: number;
  /** Polled every few thousand steps; true ends the check, or the shrinking. */
  readonly shouldStop?: () => boolean;
}

/** A valid sequential order of the operations in one partition. */
export interface Linearization<Input, Output> {
  /** undefined if the model has no partitions. */
  readonly partition: string | undefined;
  /** Every completed operation, and the pending ones that took effect. */
  readonly order: History<Input, Output>;
}

/** The limit that prevented a verdict. */
export type UnknownReason = "steps" | "memory" | "stopped";

/** The outcome of a check. */
export type LinearizabilityResult<State, Input, Output> = {
  /** A measure of work: about how many times an operation was tried. */
  readonly steps: number;
  /** The number of independent objects. */
  readonly partitions: number;
} & (
  | {
      readonly verdict: "linearizable";
      readonly linearizations: readonly Linearization<Input, Output>[];
    }
  | {
      /** No violation was found, but the history could not have shown one. */
      readonly verdict: "incomplete";
      /** The cause and the cure. */
      readonly gap: string;
      readonly linearizations: readonly Linearization<Input, Output>[];
    }
  | { readonly verdict: "violated"; readonly failure: Failure<State, Input, Output> }
  | {
      readonly verdict: "unknown";
      readonly reason: UnknownReason;
      /** Partitions shown to be linearizable so far. */
      readonly decided: number;
    }
);

/** The progress of a check. */
export interface LinearizabilityProgress {
  readonly steps: number;
  readonly partitions: number;
  readonly decided: number;
  /** Whether a violation was found and is being shrunk. */
  readonly isExplaining: boolean;
}

/** Steps between two calls of `shouldStop`. */
const SLICE = 4096;
/** The step budget of each partition in the first round, and its growth factor per round. */
const FIRST_LIMIT = 1 << 16;
const GROWTH = 4;
/** The steps of a search for an order that keeps the order of each process. */
const PROGRAM_ORDER_STEPS = 200_000;
const MAX_MEMORY_BYTES = 2 ** 30;

type Partition<Input, Output> = readonly [string | undefined, History<Input, Output>];

/** The operations of each partition, smallest partition first; ties in order of appearance. */
function partitionsOf<State, Input, Output>(
  { partition }: Model<State, Input, Output>,
  history: History<Input, Output>,
): readonly Partition<Input, Output>[] {
  if (partition === undefined) return history.length === 0 ? [] : [[undefined, history]];
  const parts = new Map<string | undefined, History<Input, Output>[number][]>();
  for (const operation of history) {
    const name = partition(operation.input);
    // Each object would be a partition of its own.
    if (Object(name) === name) throw new TypeError("a key or a partition must be a text");
    const part = parts.get(name);
    if (part === undefined) parts.set(name, [operation]);
    else part.push(operation);
  }
  return [...parts].sort(([, a], [, b]) => a.length - b.length);
}

/**
 * Decides whether `history` is linearizable with respect to `model`: whether all operations,
 * each at one moment between its invocation and its response, can have happened one after
 * another as the model says (Herlihy and Wing, 1990).
 * @throws RangeError for an operation that ends before it starts, or has no times.
 * @throws TypeError for a value that cannot be compared, a change that cannot be undone, an input
 * that a built-in model does not know, or an unknown member in a copy of a built-in model.
 * @example
 * ```ts
 * import { checkLinearizability, register } from "quorate/linearizability";
 *
 * // The write got no response, so it may have taken effect.
 * const { verdict } = checkLinearizability(register, [
 *   { process: "a", input: { kind: "write", value: "x" }, invoked: 1, response: null },
 *   { process: "b", input: { kind: "read" }, invoked: 2, response: { at: 3, output: "x" } },
 * ]);
 * console.log(verdict); // linearizable
 * ```
 */
export function checkLinearizability<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  limits: CheckLimits = {},
): LinearizabilityResult<State, Input, Output> {
  const slices = linearizabilityInSlices(model, history, limits);
  for (;;) {
    const { done, value } = slices.next();
    if (done === true) return value;
  }
}

/** The same check as a generator that yields every few milliseconds. */
export function* linearizabilityInSlices<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  limits: CheckLimits = {},
): Generator<LinearizabilityProgress, LinearizabilityResult<State, Input, Output>, undefined> {
  assertKnownMembers(model);
  validateHistory(model, history);
  if (!Object.is(model, queue)) return yield* decideAll(onCopies(model), history, limits);
  // The states of `queue` are arrays for its users, and are shared only within the search.
  const shared = persistentQueue as unknown as Model<PersistentQueue, Input, Output>;
  const result = yield* decideAll(shared, history, limits);
  if (result.verdict !== "violated") return result;
  const { longest, window } = result.failure;
  const failure = {
    ...result.failure,
    longest: longest && { ...longest, state: itemsOf(longest.state) as State },
    window: window && { ...window, states: window.states.map(itemsOf) as State[] },
  };
  return { ...result, failure };
}

function* decideAll<State, Input, Output>(
  model: Model<State, Input, Output>,
  history: History<Input, Output>,
  limits: CheckLimits,
): Generator<LinearizabilityProgress, LinearizabilityResult<State, Input, Output>, undefined> {
  const parts = partitionsOf(model, history);
  const partitions = parts.length;
  const run = new CheckRun(model, limits, partitions);
  let open = parts;
  // A hard partition must not starve the others of time or memory: a search that exhausts its
  // budget is dropped, and restarts in the next round.
  for (let limit = FIRST_LIMIT; open.length > 0 && run.stoppedBy === null; limit *= GROWTH) {
    const undecided: Partition<Input, Output>[] = [];
    for (const part of open) {
      const verdict = yield* run.decide(part, limit);
      if (run.failure !== null) {
        const { failure, steps } = run;
        return { verdict: "violated", failure, steps, partitions };
      }
      if (verdict === null) undecided.push(part);
      if (run.stoppedBy !== null) break;
    }
    open = undecided;
  }
  const { linearizations, steps } = run;
  const reason = run.stoppedBy ?? (run.isOutOfMemory ? "memory" : null);
  if (reason !== null)
    return { verdict: "unknown", reason, decided: linearizations.length, steps, partitions };
  const histories = new Map(parts);
  const objects = linearizations.map(({ partition, order }) => {
    return { partition, order, history: histories.get(partition) as History<Input, Output> };
  });
  const gap = vacuityOf(model, objects) ?? coarseClockGap(model, objects);
  if (gap !== null) return { verdict: "incomplete", gap, linearizations, steps, partitions };
  return { verdict: "linearizable", linearizations, steps, partitions };
}

function coarseClockGap<State, Input, Output>(
  model: Model<State, Input, Output>,
  objects: readonly Explained<Input, Output>[],
): string | null {
  const needsSwap = objects.some(({ order, history }) => {
    if (keepsProgramOrder(order, history)) return false;
    const [waiting, operations] = inProgramOrder(model, history);
    return new Search(waiting, timelineOf(waiting, operations)).run(PROGRAM_ORDER_STEPS) === false;
  });
  if (!needsSwap) return null;
  return `equal times let an operation precede an earlier one of its process: ${FINER_CLOCK}`;
}

/** The state of one check. */
class CheckRun<State, Input, Output> {
  steps = 0;
  readonly linearizations: Linearization<Input, Output>[] = [];
  failure: Failure<State, Input, Output> | null = null;
  stoppedBy: "steps" | "stopped" | null = null;
  /** Whether some partition exceeded the memory limit. */
  isOutOfMemory = false;
  readonly #model: Model<State, Input, Output>;
  readonly #partitions: number;
  readonly #maxSteps: number;
  readonly #maxMemoryBytes: number;
  readonly #shouldStop: () => boolean;

  constructor(model: Model<State, Input, Output>, limits: CheckLimits, partitions: number) {
    this.#model = model;
    this.#partitions = partitions;
    this.#maxSteps = limits.maxSteps ?? Infinity;
    this.#maxMemoryBytes = limits.maxMemoryBytes ?? MAX_MEMORY_BYTES;
    this.#shouldStop = limits.shouldStop ?? (() => false);
  }

  /** Decides one partition within `limit` steps; null if it needs another round. */
  *decide(
    [partition, history]: Partition<Input, Output>,
    limit: number,
  ): Generator<LinearizabilityProgress, boolean | null, undefined> {
    const model = this.#model;
    const search = deciderOf(model, history);
    const before = this.steps;
    let verdict: boolean | null = null;
    while (verdict === null && search.steps < limit) {
      if (this.#shouldStop()) this.stoppedBy = "stopped";
      else if (this.steps >= this.#maxSteps) this.stoppedBy = "steps";
      if (this.stoppedBy !== null) return null;
      if (search.memoryBytes >= this.#maxMemoryBytes) {
        this.isOutOfMemory = true;
        return false;
      }
      verdict = search.run(Math.min(limit, search.steps + SLICE, this.#maxSteps - before));
      this.steps = before + search.steps;
      yield this.#progress(false);
    }
    if (verdict === true) this.linearizations.push({ partition, order: search.best().order });
    if (verdict === false) {
      const shouldStop = this.#shouldStop;
      const slices = explain({ model, partition, history, search, shouldStop });
      let slice = slices.next();
      for (; slice.done !== true; slice = slices.next()) yield this.#progress(true);
      this.failure = slice.value;
    }
    return verdict;
  }

  #progress(isExplaining: boolean): LinearizabilityProgress {
    const decided = this.linearizations.length;
    return { steps: this.steps, partitions: this.#partitions, decided, isExplaining };
  }
}
