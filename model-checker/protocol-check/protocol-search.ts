/**
 * The search of a protocol. It begins with every state. Where these are many, it also computes all
 * local behaviour, and then begins anew without what that shows to be of no use.
 */

import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { bisimulationQuotient } from "../engine/bisimulation-quotient.ts";
import { EvaluatedStates } from "../engine/evaluated-states.ts";
import { Closing, type Closure, type ClosureLimits } from "../engine/local-closure.ts";
import type { NamedProcess } from "../engine/local-transitions.ts";
import { randomWalk } from "../engine/random-walk.ts";
import { Search } from "../engine/search.ts";
import type { CutOffRules, Task } from "../engine/task.ts";
import { Coordinator, mostThreads } from "../engine/threads/coordinator.ts";
import type { Packet, ProtocolBounds } from "../protocol/protocol.ts";
import { type Checkpoint, CheckpointError } from "../search/checkpoint.ts";
import type { Run, Searching } from "../search/run-search.ts";
import { SpillStore } from "../search/spill-store.ts";
import type { StopReason } from "../search/verdict.ts";
import { readHeader, type SearchKey, searchKeyOf, writeHeader } from "./checkpoint-header.ts";
import { actionsOf, type Planned, type PlanOptions, planOf } from "./plan.ts";

/** Below this many states it does not pay to know all local behaviour. */
const MANY_STATES = 100_000;
/** States that are visited for each call that is made in advance: neither may waste much time. */
const STATES_PER_CALL = 20;
/** How much local behaviour is computed in advance at most. */
const PATIENCE: ClosureLimits = { calls: 200_000, processes: 10_000 };
/** The same for a search that counts on it: one that is reduced at once, or is to be kept. */
const MORE_PATIENCE: ClosureLimits = { calls: 4_000_000, processes: 20_000 };
/** Calls between two looks at the clock. */
const SLICE = 2000;
/** Random steps before the search begins anew. */
const STEPS = 100_000;
/** With more renamings than these, each state takes so long that slices get smaller. */
const FEW_RENAMINGS = 120;
/** With more than these, all local behaviour under all names is too much to compute. */
const MOST_RENAMINGS_TO_CLOSE = 5040;

/** How to search. */
export interface SearchOptions extends PlanOptions {
  /**
   * Whether to leave out what cannot change any answer, where there are many states. `at once`:
   * however few there are. If false, every state is visited, and counted.
   */
  readonly reduce?: boolean | "at once";
  /** How many states are many, if not 100,000; and how many take as long as a call, if not 20. */
  readonly manyStates?: number;
  readonly statesPerCall?: number;
  /** Threads that a long search may use: all that the machine has, unless given. */
  readonly threads?: number;
  /** From how many states on they help. 0: the search waits until they are there. */
  readonly threadsFrom?: number;
  /** Where the search is kept if it stops early. If one is kept there, it goes on. */
  readonly checkpoint?: Checkpoint;
  /** A folder for the states that wait and for the traces, which then need no memory. */
  readonly spill?: string;
  /** Whether a search that goes on asks its rules again about the states that were kept. */
  readonly judgesAgain?: boolean;
}

/** What no user has to choose. */
export type Tuning = "isGenerous" | "judgesAgain" | "manyStates" | "statesPerCall";

/** Runs `search` to its end or a limit: null, or which one. If it stops early, it is kept. */
export async function driven(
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

/** A search in progress. */
export class ProtocolSearch implements Searching {
  private task: Task;
  private search: Search;
  private readonly shelf: SpillStore;
  /** The local behaviour in the making; null: it is known, or is not wanted. */
  private closing: Closing | null;
  private readonly isAtOnce: boolean;
  private readonly manyStates: number;
  private readonly statesPerCall: number;
  private readonly isReducing: boolean;
  /** Threads to use once all local behaviour is known, and from how many states on. */
  private readonly threads: number;
  private readonly threadsFrom: number;
  private isClosed = false;
  private team: Coordinator | null = null;
  private readonly checkpoint: Checkpoint | null;
  private readonly bounds: ProtocolBounds;
  private readonly judged: EvaluatedStates | null;
  /** Of a search that may be kept, once its local behaviour is known. */
  private key: SearchKey | null = null;
  /** A slice ends at this depth. */
  protected lastDepth = Number.POSITIVE_INFINITY;
  /** Whether it went on from a checkpoint that does not say what the rules saw. */
  trustsCheckpoint = false;
  /** Whether a class of processes had no image under a renaming, so that none was merged. */
  isMergeAbandoned = false;
  /** Whether something was left out. */
  isReduced = false;
  /** Whether the local transitions were too many for reductions and threads. */
  isClosureAbandoned = false;
  /** Whether steps were computed that may be in no run. */
  looksAhead = false;

  constructor(
    protocol: AnyProtocol,
    bounds: ProtocolBounds,
    options: SearchOptions,
    cutOffRules: CutOffRules | null = null,
  ) {
    const { reduce = true, exact = false, threads = mostThreads() } = options;
    this.manyStates = options.manyStates ?? MANY_STATES;
    this.statesPerCall = options.statesPerCall ?? STATES_PER_CALL;
    this.task = { ...planOf(protocol, bounds, options), cutOffRules };
    this.isReducing = reduce !== false;
    this.threads = exact || this.task.rules.isFifo ? 1 : threads;
    this.threadsFrom = options.threadsFrom ?? 1_000_000;
    this.isAtOnce = reduce === "at once" || this.threadsFrom === 0;
    this.checkpoint = options.checkpoint ?? null;
    if (this.checkpoint !== null && (exact || this.task.rules.isFifo)) {
      throw new CheckpointError("an exact search cannot be kept, nor one on FIFO links");
    }
    this.shelf = new SpillStore(options.spill);
    this.bounds = bounds;
    const { behaviour, initial } = this.task;
    const judgesAgain = options.judgesAgain === true && this.checkpoint !== null;
    this.judged = judgesAgain ? new EvaluatedStates(behaviour, initial.length) : null;
    this.search = new Search(this.task, this.shelf, this.judged);
    const wantsToClose = (this.isReducing || this.threads > 1) && !this.hasManyRenamings;
    const mustClose = wantsToClose || this.checkpoint !== null;
    const patience = reduce === "at once" || this.checkpoint !== null ? MORE_PATIENCE : PATIENCE;
    this.closing = mustClose ? new Closing(this.task, patience) : null;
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
    return this.isAtOnce ? this.closing?.calls : undefined;
  }
  /** The most messages of a step that was left out for lack of room in the network, or -1. */
  get mostUnsent(): number {
    return this.search.mostUnsent;
  }
  get cutOff(): Search["cutOff"] {
    return this.search.cutOff;
  }
  /** Calls of the protocol. */
  get calls(): number {
    return this.task.behaviour.calls;
  }
  /** Different states of single processes, and what they can do. */
  get localStates(): number {
    return this.task.behaviour.processes.values.length;
  }
  get localTransitions(): number {
    return this.task.behaviour.moves.length;
  }

  /** Whether it has begun to compute all local behaviour, and is not done. */
  get isClosing(): boolean {
    return this.looksAhead && this.closing !== null;
  }
  /** Whether the symmetry is too large for the other reductions. */
  get hasManyRenamings(): boolean {
    return this.task.group.length > MOST_RENAMINGS_TO_CLOSE;
  }
  /** All states of single processes that were computed, also those that are in no run. */
  get processes(): readonly NamedProcess[] {
    return this.task.behaviour.processes.values;
  }

  /** A message of which ever more copies can be in flight, if the latest runs show one. */
  protected pumped(): Packet<unknown> | null {
    const packet = this.search.pumped();
    return packet === null ? null : this.task.behaviour.network.components.valueOf(packet);
  }

  bytesToExpand(states: number): number {
    return this.team?.isWorking ? this.team.bytesToGrow : this.search.bytesToExpand(states);
  }

  expandSome(states: number): boolean | Promise<boolean> {
    const { closing, search, lastDepth } = this;
    const share = Math.min(1, FEW_RENAMINGS / this.task.group.length);
    const count = Math.ceil(states * share);
    if (this.isClosed && this.threads > 1) return this.expandTogether(count);
    if (closing === null || search.isViolated) return search.expandSome(count, lastDepth);
    const many = this.isReducing ? this.manyStates : this.threadsFrom;
    const isCheap = closing.calls * this.statesPerCall < search.distinct;
    const isWorthIt = search.distinct > many && (isCheap || this.checkpoint !== null);
    if (!this.isAtOnce && !isWorthIt) return search.expandSome(count, lastDepth);
    this.looksAhead = true;
    const closure = closing.advance(SLICE * share);
    if (closure === undefined) return true;
    this.closing = null;
    this.isClosed = closure !== null;
    this.isClosureAbandoned = closure === null;
    if (closure !== null && this.isReducing) this.reduce(closure);
    if (this.checkpoint === null) return true;
    if (closure === null) {
      throw new CheckpointError("this search cannot be kept: there are too many local states");
    }
    this.key = searchKeyOf(this.task, this.bounds);
    return this.checkpoint.isUsed ? this.load(this.checkpoint, this.key) : true;
  }

  /** Goes on with the search that is kept. */
  private async load(from: Checkpoint, key: SearchKey): Promise<boolean> {
    const { threads } = this;
    // What was found since the beginning was found before, too.
    const search = new Search(this.task, this.shelf, this.judged);
    this.search = search;
    const { judged, rest } = readHeader(from, key);
    // The rules see the first state at least: an empty list says that nobody noted what they saw.
    this.trustsCheckpoint = judged === null || judged.length === 0;
    const keys = search.load(rest, this.trustsCheckpoint ? null : judged);
    if (threads === 1) search.takeOver(keys);
    else {
      this.team ??= new Coordinator(this.task, threads);
      await this.team.started;
      this.team.takeOver(search, keys);
    }
    return true;
  }

  /** Keeps the search, unless it had only begun. Then nothing but `end` may follow. */
  async save(): Promise<void> {
    const { search, team, checkpoint, key } = this;
    if (checkpoint === null || key === null) return;
    const keys = team?.isWorking ? await team.handOver() : search.handOver();
    if (search.isViolated) return;
    const judged = this.trustsCheckpoint ? undefined : this.judged?.rows.toArray();
    writeHeader(checkpoint, key, judged ?? new Int32Array(0));
    await search.save(checkpoint, keys);
  }

  /** Other threads start when the search turns out to be long. */
  private expandTogether(count: number): boolean | Promise<boolean> {
    const { search } = this;
    if (this.team?.isWorking) return this.team.turn();
    if (search.distinct >= this.threadsFrom) this.team ??= new Coordinator(this.task, this.threads);
    if (this.threadsFrom === 0 && this.team?.isReady === false) {
      return this.team.started.then(() => true);
    }
    if (!this.team?.isReady) return search.expandSome(count, this.lastDepth);
    if (search.isViolated) return false;
    this.team.takeOver(search, search.handOver());
    return true;
  }

  /** Ends other threads, and deletes what was spilled. */
  async end(): Promise<void> {
    this.shelf.close();
    await this.team?.end();
  }

  private reduce(closure: Closure): void {
    randomWalk(this.task, Math.min(STEPS, this.calls));
    const task = bisimulationQuotient(this.task, closure);
    this.isMergeAbandoned = task === null;
    if (task === null) return;
    this.isReduced = true;
    this.task = task;
    this.search = new Search(task, this.shelf, this.judged);
  }

  /** The names of `sometimes` that were true nowhere. */
  unreached(): readonly string[] {
    return this.task.behaviour.judge.unreached();
  }

  /** What is violated, and what happens on the way to it; or null. */
  found(): { readonly property: string; readonly path: readonly Planned[] } | null {
    const found = this.search.found();
    return found && { property: found.property, path: actionsOf(this.task, found.path) };
  }
}
