/**
 * Drives the engine for one protocol. It starts with the unreduced search. If that grows large, it
 * precomputes the local transitions, and restarts on their bisimulation quotient, in parallel.
 */

import type { Packet, ProtocolBounds } from "../protocol/protocol.ts";
import { type Checkpoint, CheckpointError } from "../search/checkpoint.ts";
import type { Run, Searching } from "../search/run-search.ts";
import { SpillStore } from "../search/spill-store.ts";
import type { StopReason } from "../search/verdict.ts";
import type { AnyProtocol } from "./auxiliary-state.ts";
import { bisimulationQuotient } from "./bisimulation-quotient.ts";
import { readHeader, type SearchKey, searchKeyOf, writeHeader } from "./checkpoint-header.ts";
import { EvaluatedStates } from "./evaluated-states.ts";
import { type Closure, ClosureBuilder, type ClosureLimits } from "./local-closure.ts";
import type { NamedProcess } from "./local-transitions.ts";
import { actionsOf, type Planned, type PlanOptions, planOf } from "./plan.ts";
import { randomWalk } from "./random-walk.ts";
import { Search } from "./search.ts";
import { SymmetricTransitions } from "./symmetric-transitions.ts";
import type { CutOffRules, Task } from "./task.ts";
import { Coordinator, mostThreads } from "./threads/coordinator.ts";

/** Below this many states it does not pay to precompute the local transitions. */
const MANY_STATES = 100_000;
/** The ratio of visited states to precomputed calls, so that neither wastes much time. */
const STATES_PER_CALL = 20;
/** The limits of the precomputation. */
const CLOSURE_LIMITS: ClosureLimits = { calls: 200_000, processes: 10_000 };
/** The limits for a search that needs it: one that is reduced at once, or has a checkpoint. */
const WIDE_CLOSURE_LIMITS: ClosureLimits = { calls: 4_000_000, processes: 20_000 };
/** The precomputation gives up at a local state this deep, or twice as deep as the search. */
const CLOSURE_DEPTH = 64;
/** Calls between two looks at the clock. */
const SLICE = 2000;
/** Steps of the random walk before the reduced search. */
const STEPS = 100_000;
/** In a larger symmetry group, each state takes so long that slices get smaller. */
const FEW_PERMUTATIONS = 120;

/** How to search. */
export interface SearchOptions extends PlanOptions {
  /**
   * Whether to search the bisimulation quotient once there are many states. `at once`: from the
   * start. If false, every state is visited and counted.
   */
  readonly reduce?: boolean | "at once";
  /** Override `MANY_STATES` and `STATES_PER_CALL`. */
  readonly manyStates?: number;
  readonly statesPerCall?: number;
  /** Threads that a long search may use: all that the machine has, unless given. */
  readonly threads?: number;
  /** The number of states at which workers start. 0: the search waits for them. */
  readonly threadsFrom?: number;
  /** Saves the search if it stops early. If it holds a saved search, that one resumes. */
  readonly checkpoint?: Checkpoint;
  /** A folder for the frontier and the trail, which then need no memory. */
  readonly spill?: string;
  /** Whether a resumed search evaluates the properties again on the saved states. */
  readonly reevaluates?: boolean;
  /** Whether the protocol is trusted to be symmetric, and called on one local state an orbit. */
  readonly sharesOrbits?: boolean;
  /** Whether local states may grow without end if budgets are ignored. */
  readonly mayHaveCounters?: boolean;
}

/** Options that are not public. */
export type Tuning =
  | "overApproximates"
  | "isSafetyOnly"
  | "mayHaveCounters"
  | "reevaluates"
  | "manyStates"
  | "statesPerCall"
  | "sharesOrbits";

/** Runs `search` to its end (null) or to a limit. At a limit it writes the checkpoint. */
export async function runToEnd(
  search: ProtocolSearch,
  run: Run,
  isFull?: () => boolean,
): Promise<StopReason | null> {
  try {
    const reason = await run.drive(search, isFull);
    if (reason !== null) await search.save();
    return reason;
  } finally {
    await search.end();
  }
}

type Extent = Pick<Searching, "distinct" | "queue">;

/**
 * Whether a search will likely end before a precomputation pays. Most have found half of their
 * states when the queue is longest. One that has found three times as many has a long tail.
 */
function isNearEnd({ distinct, queue }: Extent, widest: Extent): boolean {
  return queue < 0.9 * widest.queue && distinct < 3 * widest.distinct;
}

/** A search in progress. */
export class ProtocolSearch implements Searching {
  private task: Task;
  private search: Search;
  private readonly store: SpillStore;
  /** The precomputation in progress; null once it is over, or if it is not wanted. */
  private closureBuilder: ClosureBuilder | null;
  private readonly isAtOnce: boolean;
  private readonly limitsDepth: boolean;
  private readonly manyStates: number;
  private readonly statesPerCall: number;
  private readonly isReducing: boolean;
  /** Threads to use once all local transitions are known, and from how many states on. */
  private readonly threads: number;
  private readonly threadsFrom: number;
  /** The search when its queue was longest. */
  private widest: Extent = { distinct: 0, queue: 0 };
  private isClosed = false;
  private coordinator: Coordinator | null = null;
  private readonly checkpoint: Checkpoint | null;
  private readonly bounds: ProtocolBounds;
  private readonly evaluated: EvaluatedStates | null;
  /** Set for a search with a checkpoint, once its local transitions are known. */
  private key: SearchKey | null = null;
  /** A slice ends at this depth. */
  protected lastDepth = Number.POSITIVE_INFINITY;
  /** Whether the quotient was given up because it is not invariant under the symmetry. */
  isQuotientAbandoned = false;
  /** Whether the quotient is searched. */
  isReduced = false;
  /** Whether the local transitions were too many for reductions and threads. */
  isClosureAbandoned = false;
  /** Whether steps were computed that may be unreachable. */
  isSpeculative = false;

  constructor(
    protocol: AnyProtocol,
    bounds: ProtocolBounds,
    options: SearchOptions,
    cutOffRules: CutOffRules | null = null,
  ) {
    const { reduce = true, exact = false, threads = mostThreads() } = options;
    this.manyStates = options.manyStates ?? MANY_STATES;
    this.statesPerCall = options.statesPerCall ?? STATES_PER_CALL;
    const task = { ...planOf(protocol, bounds, options), cutOffRules };
    // A checkpoint stores ids, and these depend on the order of the calls.
    const shares = options.sharesOrbits && !options.checkpoint;
    const onDemand = shares && SymmetricTransitions.of(task.transitions, task.group);
    this.task = { ...task, ...(onDemand && { onDemand }) };
    this.isReducing = reduce !== false;
    this.threads = exact || this.task.rules.isFifo ? 1 : threads;
    this.threadsFrom = options.threadsFrom ?? 1_000_000;
    this.isAtOnce = reduce === "at once" || this.threadsFrom === 0;
    this.checkpoint = options.checkpoint ?? null;
    if (this.checkpoint !== null && (exact || this.task.rules.isFifo)) {
      throw new CheckpointError("an exact search has no checkpoint, nor has one on FIFO links");
    }
    this.limitsDepth = options.mayHaveCounters === true && !this.isAtOnce && !this.checkpoint;
    this.store = new SpillStore(options.spill);
    this.bounds = bounds;
    const { transitions, initial } = this.task;
    const reevaluates = options.reevaluates === true && this.checkpoint !== null;
    this.evaluated = reevaluates ? new EvaluatedStates(transitions, initial.length) : null;
    this.search = new Search(this.task, this.store, this.evaluated);
    const mustClose = this.isReducing || this.threads > 1 || this.checkpoint !== null;
    const limits =
      reduce === "at once" || this.checkpoint !== null ? WIDE_CLOSURE_LIMITS : CLOSURE_LIMITS;
    this.closureBuilder = mustClose ? new ClosureBuilder(this.task, limits) : null;
  }

  get distinct(): number {
    return this.search.distinct;
  }
  get generated(): number {
    return this.search.generated;
  }
  get depth(): number {
    return this.search.depth;
  }
  get queue(): number {
    return this.search.queue;
  }
  get prepared(): number | undefined {
    return this.isAtOnce ? this.closureBuilder?.calls : undefined;
  }
  /** The most messages that a step was disabled for, because the network was full; or -1. */
  get mostUnsent(): number {
    return this.search.mostUnsent;
  }
  get cutOff(): Search["cutOff"] {
    return this.search.cutOff;
  }
  /** Calls of the protocol. */
  get calls(): number {
    return this.task.transitions.calls;
  }
  /** Distinct local states. */
  get localStates(): number {
    return this.task.transitions.processes.values.length;
  }
  get localTransitions(): number {
    return this.task.transitions.moves.length;
  }

  /** Whether the search leaves out states that only losses and idle deliveries lead to. */
  get skipsLosses(): boolean {
    const { rules, transitions } = this.task;
    const hasMessages = transitions.network.components.values.length > 0;
    return rules.keepsIdle === true && !rules.isDuplicating && hasMessages;
  }
  /** Whether the precomputation has begun and is not finished. */
  get isClosing(): boolean {
    return this.isSpeculative && this.closureBuilder !== null;
  }
  /** All computed local states, including unreachable ones. */
  get processes(): readonly NamedProcess[] {
    return this.task.transitions.processes.values;
  }

  /** A message of which ever more copies can be in flight, if the latest runs show one. */
  protected pumped(): Packet<unknown> | null {
    const packet = this.search.pumped();
    return packet === null ? null : this.task.transitions.network.components.valueOf(packet);
  }

  bytesToExpand(states: number): number {
    return this.coordinator?.isWorking
      ? this.coordinator.bytesToGrow
      : this.search.bytesToExpand(states);
  }

  expandSome(states: number): boolean | Promise<boolean> {
    const { closureBuilder, search, lastDepth } = this;
    const share = Math.min(1, FEW_PERMUTATIONS / this.task.group.length);
    const count = Math.ceil(states * share);
    if (this.isClosed && this.threads > 1) return this.expandInParallel(count);
    if (closureBuilder === null || search.isViolated) return search.expandSome(count, lastDepth);
    if (!this.isAtOnce && !this.canAfford(closureBuilder.calls)) {
      return search.expandSome(count, lastDepth);
    }
    this.isSpeculative = true;
    const maxDepth = this.limitsDepth ? Math.max(CLOSURE_DEPTH, 2 * search.depth) : undefined;
    const closure = closureBuilder.advance(SLICE * share, maxDepth);
    if (closure === undefined) return true;
    this.closureBuilder = null;
    this.isClosed = closure !== null;
    this.isClosureAbandoned = closure === null;
    if (closure !== null && this.isReducing) this.reduce(closure);
    if (this.checkpoint === null) return true;
    if (closure === null) {
      throw new CheckpointError("this search has no checkpoint: there are too many local states");
    }
    this.key = searchKeyOf(this.task, this.bounds);
    return this.checkpoint.isUsed ? this.load(this.checkpoint, this.key) : true;
  }

  /** Whether the states so far pay for more than `calls` precomputed calls. */
  private canAfford(calls: number): boolean {
    const { distinct, queue } = this.search;
    if (queue >= this.widest.queue) this.widest = { distinct, queue };
    if (distinct <= (this.isReducing ? this.manyStates : this.threadsFrom)) return false;
    if (this.checkpoint !== null) return true;
    return calls * this.statesPerCall < distinct && !isNearEnd(this.search, this.widest);
  }

  /** Resumes from the checkpoint. */
  private async load(from: Checkpoint, key: SearchKey): Promise<boolean> {
    const { threads } = this;
    // The checkpoint includes all that this run has found so far.
    const search = new Search(this.task, this.store, this.evaluated);
    this.search = search;
    const keys = search.load(from, readHeader(from, key));
    if (threads === 1) search.adoptKeys(keys);
    else {
      this.coordinator ??= new Coordinator(this.task, threads);
      await this.coordinator.started;
      this.coordinator.adoptKeys(search, keys);
    }
    return true;
  }

  /** Writes the checkpoint, unless the precomputation is not over. Only `end` may follow. */
  async save(): Promise<void> {
    const { search, coordinator, checkpoint, key } = this;
    if (checkpoint === null || key === null) return;
    const keys = coordinator?.isWorking ? await coordinator.releaseKeys() : search.releaseKeys();
    if (search.isViolated) return;
    const evaluated = this.evaluated?.rows.toArray();
    writeHeader(checkpoint, key, evaluated ?? new Int32Array(0));
    await search.save(checkpoint, keys);
  }

  /** Other threads start when the search turns out to be long. */
  private expandInParallel(count: number): boolean | Promise<boolean> {
    const { search } = this;
    if (this.coordinator?.isWorking) return this.coordinator.round();
    if (search.distinct >= this.threadsFrom)
      this.coordinator ??= new Coordinator(this.task, this.threads);
    if (this.threadsFrom === 0 && this.coordinator?.isReady === false) {
      return this.coordinator.started.then(() => true);
    }
    if (!this.coordinator?.isReady) return search.expandSome(count, this.lastDepth);
    if (search.isViolated) return false;
    this.coordinator.adoptKeys(search, search.releaseKeys());
    return true;
  }

  /** Ends other threads, and deletes what was spilled. */
  async end(): Promise<void> {
    this.store.close();
    await this.coordinator?.end();
  }

  private reduce(closure: Closure): void {
    randomWalk(this.task, Math.min(STEPS, this.calls));
    const task = bisimulationQuotient(this.task, closure);
    this.isQuotientAbandoned = task === null;
    if (task === null) return;
    this.isReduced = true;
    this.task = task;
    this.search = new Search(task, this.store, this.evaluated);
  }

  /** The names of `sometimes` that were true nowhere. */
  unreached(): readonly string[] {
    return this.task.transitions.evaluator.unreached();
  }

  /** The counterexample, or null. */
  found(): { readonly property: string; readonly path: readonly Planned[] } | null {
    const found = this.search.found();
    return found && { property: found.property, path: actionsOf(this.task, found.path) };
  }
}
