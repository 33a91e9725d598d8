/**
 * Progress: can a cluster reach every goal of `spec/progress.ts` once its faults stop? The search
 * asks this of every state that it finds.
 *
 * **Faults stop with a last loss.** All messages in flight are lost, and servers that are down
 * restart. A cluster must recover without these messages, because the network may lose them all.
 * Then it can also recover with them, because nobody has to deliver them. On FIFO links a message
 * blocks those behind it, so there the check is refused.
 *
 * **Recovery has wider bounds than the search** (`recoveryBounds`): more terms and longer logs. So
 * a state at the edge of the search still has room to recover.
 *
 * **Timing is good.** Messages and disks are faster than timers: a timer fires only if nothing is
 * in flight and nothing is being written. While the leader of the highest term is there, its
 * heartbeats arrive in time, so no member's election timer fires. That leader must finish
 * everything itself: it is no progress that another server might be elected. A new command is
 * proposed only once the cluster is at rest, because older work must not wait for a client.
 *
 * **The graph.** The search goes depth first, the most promising step first, and keeps its edges.
 * If it meets a goal, or a state known to reach one, it marks everything that leads there,
 * backward along the edges. All other states that it visited are stuck, because each of their
 * steps was followed. So every state is decided when it is first met. With symmetry, edges join
 * representatives. This is sound: goals and kernel treat all servers alike.
 */

import { Int32List } from "../../../tables/growable.ts";
import { PairTable } from "../../../tables/pair-table.ts";
import { ExactIdentity } from "../../search/exact-identity.ts";
import { InternTable } from "../../search/intern-table.ts";
import { type Bounds, serverNames } from "../model/bounds.ts";
import { type Environment, initialEnvironment } from "../model/environment.ts";
import type { Kernel } from "../model/kernel.ts";
import type { Process } from "../model/process.ts";
import { type Permutation, renamed } from "../model/symmetry.ts";
import { Identity } from "./identity.ts";
import { Orbits } from "./orbits.ts";
import { CANNOT_RUN, type Edge, SynchronousCluster } from "./synchronous-cluster.ts";

/** The most states of recovery that are kept: 2 GiB at 50 bytes each. */
const MAX_STATES = 40_000_000;

const UNKNOWN = -1;
/** What is known of a state: nothing yet, that the goals can be reached, that they cannot. */
const OPEN = 0;
const REACHES = 1;
const STUCK = 2;
/** Added to what is known of a state of which Progress was demanded. */
const DEMANDED = 4;

/** A state on the way, and which of its edges comes next. */
interface Visit {
  readonly number: number;
  readonly record: Int32Array;
  readonly edges: readonly Edge[];
  next: number;
}

/** What was asked and what it took. */
export interface ProgressStatistics {
  /** Different states of all servers, with nothing in flight, of which Progress was demanded. */
  readonly demanded: number;
  /** Among them, those with nothing left to do: only the new command is missing. */
  readonly atRest: number;
  /** States visited on the way from them. */
  readonly visited: number;
}

/** Decides Progress for state after state. */
export class ProgressCheck {
  private readonly servers: number;
  private readonly cluster: SynchronousCluster;
  private readonly identity: Identity;
  private readonly isExact: boolean;
  private readonly quiet: Int32Array;

  /** Numbers of states by identity, and what is known of each. */
  private numbers = new PairTable();
  private readonly known = new Int32List();
  private demanded = 0;
  private atRest = 0;
  private readonly maxStates: number;
  /** No room is left: from now on nothing is decided, and every state passes. */
  isFull = false;

  /** Edges of the search in progress, backward: by state the last in, by edge the one before. */
  private base = 0;
  private lastIn = new Int32List();
  private edgeBefore = new Int32List();
  private edgeSource = new Int32List();
  private reached = 0;

  /** Keeps at most `maxStates` states, and never more than there is room for. */
  constructor(
    kernel: Kernel,
    bounds: Bounds,
    group: readonly Permutation[],
    exact: boolean,
    maxStates = MAX_STATES,
  ) {
    this.maxStates = Math.min(maxStates, MAX_STATES);
    const names = serverNames(bounds);
    const orbits = new Orbits(bounds, group);
    const signatures = new Int32List();
    const cluster = new SynchronousCluster(kernel, bounds, group, (process) => {
      const position = names.indexOf(process.id);
      signatures.push(group.length === 1 ? 0 : orbits.signatureOf(process, position));
    });
    const { processes, packets, servers } = cluster;
    const environments = new InternTable<Environment>("environment", group, renamed, () => {});
    const identities = exact
      ? new ExactIdentity(group, processes, environments, packets.components)
      : null;
    const parts = { processes, environments, packets };
    this.identity = new Identity(parts, servers, group.length, orbits, signatures, identities);
    this.cluster = cluster;
    this.servers = servers;
    this.isExact = exact;
    this.quiet = new Int32Array(this.servers + 2);
    this.quiet[0] = environments.intern(initialEnvironment(bounds));
  }

  get figures(): ProgressStatistics {
    const { demanded, atRest, known } = this;
    return { demanded, atRest, visited: known.length };
  }

  /** Calls of the kernel so far. */
  get kernelCalls(): number {
    return this.cluster.transitions.kernelCalls;
  }

  /** Whether these servers can reach all goals once faults stop. */
  isPossible(processes: readonly Process[]): boolean {
    for (let i = 0; i < this.servers; i++) {
      this.quiet[1 + i] = this.cluster.running(processes[i] as Process);
    }
    return this.decide();
  }

  /** The goals that these servers cannot reach once faults stop, or null where they reach all. */
  missingFrom(processes: readonly Process[]): readonly string[] | null {
    // What was found stuck before is visited again, to see which goals hold there.
    this.numbers = new PairTable();
    if (this.isPossible(processes)) return null;
    return this.cluster.goals.missingFrom(this.reached);
  }

  /** Decides the state in `quiet`. */
  private decide(): boolean {
    if (this.isFull) return true;
    if (this.quiet.includes(CANNOT_RUN)) return false;
    const met = this.numberOf(this.quiet);
    const number = met === UNKNOWN ? this.known.length : met;
    if (met === UNKNOWN) this.search(this.quiet.slice());
    const known = this.known.data[number] as number;
    if ((known & DEMANDED) === 0) {
      this.known.data[number] = known | DEMANDED;
      this.demanded += 1;
      if (this.cluster.goals.isAtRest(this.cluster.goals.reachedIn(this.quiet, this.servers)))
        this.atRest += 1;
    }
    return this.isReaching(number);
  }

  private isReaching(number: number): boolean {
    return ((this.known.data[number] as number) & REACHES) !== 0;
  }

  /** The number of a state that was met before, or `UNKNOWN`; `identity` holds its identity. */
  private numberOf(record: Int32Array): number {
    this.identity.find(record);
    return this.numbers.get(this.lane(this.identity.low), this.lane(this.identity.high), UNKNOWN);
  }

  /** The table takes no negative numbers: of a fingerprint, 62 bits must do. */
  private lane(lane: number): number {
    return this.isExact ? lane : lane >>> 1;
  }

  /** Numbers the state whose identity was just found. */
  private add(): number {
    const number = this.known.length;
    this.numbers.add(this.lane(this.identity.low), this.lane(this.identity.high), number);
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
      if (this.isReaching(at.number)) return this.settle(at.number);
      if (this.known.length >= this.maxStates) {
        this.isFull = true;
        return this.settle(at.number);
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
        return this.settle(at.number);
      }
    }
    return this.settle(UNKNOWN);
  }

  /** A new state, whose identity was just found. */
  private visit(record: Int32Array): Visit {
    const number = this.add();
    const reached = this.cluster.goals.reachedIn(record, this.servers);
    this.reached |= reached;
    if (this.cluster.goals.isComplete(reached)) this.known.data[number] = REACHES;
    return { number, record, edges: this.cluster.edgesFrom(record), next: 0 };
  }

  private addEdge(from: number, to: number): void {
    this.edgeBefore.push(this.lastIn.data[to - this.base] as number);
    this.lastIn.data[to - this.base] = this.edgeSource.length;
    this.edgeSource.push(from);
  }

  /** Everything that leads to `goal` reaches it; everything else that was visited is stuck. */
  private settle(goal: number): void {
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
