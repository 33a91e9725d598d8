/**
 * Progress, `AG EF goals`: from every state that the search finds, the cluster can reach all goals
 * of `spec/properties/progress.ts` once faults stop.
 *
 * **The last fault loses all messages in flight**, and servers that are down restart. A cluster
 * must recover without these messages, because the network may lose them all. Then it can also
 * recover with them, because they need not be delivered. On FIFO links a message blocks those
 * behind it, so there the check is refused.
 *
 * **Recovery has wider bounds than the search** (`recoveryBounds`), so that a state at the edge of
 * the search has room to recover.
 *
 * **Recovery is synchronous** (`synchronous-cluster.ts`). The leader of the highest term must
 * finish all work itself: that another server could be elected is no progress. A new command is
 * proposed only once the cluster is quiescent, because older work must not wait for a client.
 *
 * **The search** is depth first, the most promising step first, and keeps its edges. When it meets
 * a goal state, or one known to reach the goals, it marks all predecessors. Every other visited
 * state is stuck, because all its steps were followed. Symmetry reduction is sound here: goals and
 * kernel are symmetric in the servers.
 */

import { Int32List } from "../../../lib/tables/growable.ts";
import { PairTable } from "../../../lib/tables/pair-table.ts";
import { Loop } from "../../engine/loop.ts";
import type { PlanOptions } from "../../engine/plan.ts";
import type { Limits } from "../../search/run-search.ts";
import type { Bounds } from "../model/bounds.ts";
import type { Kernel } from "../model/kernel.ts";
import type { Process } from "../model/process.ts";
import { type Edge, SynchronousCluster } from "./synchronous-cluster.ts";

/** The most states of recovery that are kept: 2 GiB at 50 bytes each. */
const MAX_STATES = 40_000_000;

const UNKNOWN = -1;
/** The status of a state: undecided, can reach the goals, cannot. */
const OPEN = 0;
const REACHES = 1;
const STUCK = 2;
/** A flag on the status: Progress was demanded of this state. */
const DEMANDED = 4;

/** A frame of the depth-first search. */
interface Visit {
  readonly number: number;
  readonly record: Int32Array;
  readonly edges: readonly Edge[];
  next: number;
}

/** The counts of a progress check. */
export interface ProgressStatistics {
  /** Different states of all servers, with nothing in flight, of which Progress was demanded. */
  readonly demanded: number;
  /** The quiescent ones among them, which lack only the new command. */
  readonly atRest: number;
  /** States visited on the way from them. */
  readonly visited: number;
}

/** Decides Progress for successive states. */
export class ProgressCheck {
  private readonly cluster: SynchronousCluster;
  /** Computes the keys of states, up to symmetry. */
  private readonly loop: Loop;
  /** The key that was computed last, and its two 32-bit halves. */
  private readonly key = new BigInt64Array(1);
  private readonly lanes = new Int32Array(this.key.buffer);
  /** State numbers by key, and the status of each. */
  private numbers = new PairTable();
  private readonly known = new Int32List();
  private demanded = 0;
  private atRest = 0;
  private readonly maxStates: number;
  /** Whether the state limit was exceeded. Afterwards every state passes undecided. */
  isFull = false;

  /** The current search's edges, reversed, as one linked list for each target state. */
  private base = 0;
  private lastIn = new Int32List();
  private edgeBefore = new Int32List();
  private edgeSource = new Int32List();
  private reached = 0;

  /** Keeps at most `maxStates` states, and never more than there is room for. */
  constructor(kernel: Kernel, bounds: Bounds, options: PlanOptions & Limits) {
    this.maxStates = Math.min(options.maxStates ?? MAX_STATES, MAX_STATES);
    this.cluster = new SynchronousCluster(kernel, bounds, options);
    this.loop = new Loop(this.cluster.task);
  }

  get figures(): ProgressStatistics {
    const { demanded, atRest, known } = this;
    return { demanded, atRest, visited: known.length };
  }

  /** Whether these servers can reach all goals once faults stop. */
  isPossible(processes: readonly Process[]): boolean {
    if (this.isFull) return true;
    const start = this.cluster.stateOf(processes);
    if (start === null) return false;
    const met = this.numberOf(start);
    const number = met === UNKNOWN ? this.known.length : met;
    if (met === UNKNOWN) this.search(start);
    const known = this.known.data[number] as number;
    if ((known & DEMANDED) === 0) {
      this.known.data[number] = known | DEMANDED;
      this.demanded += 1;
      if (this.cluster.goals.isQuiescent(this.cluster.goals.reachedIn(start))) this.atRest += 1;
    }
    return this.isReaching(number);
  }

  /** The goals that these servers cannot reach once faults stop, or null where they reach all. */
  missingFrom(processes: readonly Process[]): readonly string[] | null {
    // Stuck states are visited again, to collect the goals that hold in them.
    this.numbers = new PairTable();
    if (this.isPossible(processes)) return null;
    return this.cluster.goals.missingFrom(this.reached);
  }

  private isReaching(number: number): boolean {
    return ((this.known.data[number] as number) & REACHES) !== 0;
  }

  /** The number of a visited state, or `UNKNOWN`. Leaves the state's key in `key`. */
  private numberOf(record: Int32Array): number {
    this.key[0] = this.loop.keyOf(record);
    return this.numbers.get(this.lane(0), this.lane(1), UNKNOWN);
  }

  /** The table takes no negative numbers. Exact keys have none; a fingerprint keeps 62 bits. */
  private lane(half: number): number {
    return (this.lanes[half] as number) & 0x7fffffff;
  }

  /** Numbers the state whose key is in `key`. */
  private add(): number {
    const number = this.known.length;
    this.numbers.add(this.lane(0), this.lane(1), number);
    this.known.push(OPEN);
    this.lastIn.push(UNKNOWN);
    return number;
  }

  /** Depth first from `start`, a new state, until the goals are met or nothing is left. */
  private search(start: Int32Array): void {
    this.base = this.known.length;
    this.lastIn = new Int32List();
    this.edgeBefore = new Int32List();
    this.edgeSource = new Int32List();
    this.reached = 0;
    const path = [this.visit(start)];
    for (let at = path[0]; at !== undefined; at = path.at(-1)) {
      const edge = at.edges[at.next++];
      if (this.isReaching(at.number)) return this.propagate(at.number);
      if (this.known.length >= this.maxStates) {
        this.isFull = true;
        return this.propagate(at.number);
      }
      if (edge === undefined) {
        path.pop();
        continue;
      }
      const record = this.cluster.after(at.record, edge);
      if (record === null) continue;
      const number = this.numberOf(record);
      if (number === UNKNOWN) {
        const next = this.visit(record);
        this.addEdge(at.number, next.number);
        path.push(next);
      } else if (number >= this.base) {
        this.addEdge(at.number, number);
      } else if (this.isReaching(number)) {
        return this.propagate(at.number);
      }
    }
    return this.propagate(UNKNOWN);
  }

  /** A new state, whose key is in `key`. */
  private visit(record: Int32Array): Visit {
    const number = this.add();
    const reached = this.cluster.goals.reachedIn(record);
    this.reached |= reached;
    if (this.cluster.goals.isComplete(reached)) this.known.data[number] = REACHES;
    return { number, record, edges: this.cluster.edgesFrom(record), next: 0 };
  }

  private addEdge(from: number, to: number): void {
    this.edgeBefore.push(this.lastIn.data[to - this.base] as number);
    this.lastIn.data[to - this.base] = this.edgeSource.length;
    this.edgeSource.push(from);
  }

  /** Marks the predecessors of `goal` as reaching, and all other visited states as stuck. */
  private propagate(goal: number): void {
    const { known, base } = this;
    const reaching = goal === UNKNOWN ? [] : [goal];
    if (goal !== UNKNOWN) known.data[goal] = REACHES;
    for (let at = reaching.pop(); at !== undefined; at = reaching.pop()) {
      let edge = this.lastIn.data[at - base] as number;
      for (; edge !== UNKNOWN; edge = this.edgeBefore.data[edge] as number) {
        const source = this.edgeSource.data[edge] as number;
        if (known.data[source] === REACHES) continue;
        known.data[source] = REACHES;
        reaching.push(source);
      }
    }
    for (let at = base; at < known.length; at++) {
      if (known.data[at] === OPEN) known.data[at] = STUCK;
    }
  }
}
