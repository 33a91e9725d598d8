/**
 * Liveness under strong fairness: does every fair run of the synchronous cluster reach the goals of
 * Progress? `progress-check.ts` decides only whether some run does.
 *
 * In the synchronous period an election ends before the next timer fires. Fairness demands that
 * messages arrive, writes complete, and no timer waits for ever. The order is otherwise free: the
 * server that can win may always time out last.
 *
 * Runs that leave the bounds are ignored, so nothing is said of elections beyond the last term.
 */
import { packetsIn, processesIn } from "../../engine/task.ts";
import { type Livelock, LivelockSearch } from "../../search/livelocks.ts";
import type { Bounds } from "../model/bounds.ts";
import type { Kernel } from "../model/kernel.ts";
import type { Process } from "../model/process.ts";
import { type Happening, SynchronousCluster } from "./synchronous-cluster.ts";

/** The most states that are kept: some gigabytes. */
const MAX_STATES = 5_000_000;

/** Decides fair progress for successive states. */
export class FairProgressCheck {
  private readonly cluster: SynchronousCluster;
  private readonly search: LivelockSearch<Int32Array, Happening | null>;

  constructor(kernel: Kernel, bounds: Bounds, maxStates = MAX_STATES) {
    // Fairness constraints name servers, so symmetry reduction would be unsound.
    const cluster = new SynchronousCluster(kernel, bounds, { symmetry: false });
    this.cluster = cluster;
    this.search = new LivelockSearch(
      {
        steps: (record) => cluster.fairStepsFrom(record),
        isReached: (record) => cluster.goals.isComplete(cluster.goals.reachedIn(record)),
        encode: (record) =>
          `${processesIn(cluster.task, record)} ${packetsIn(cluster.task, record).toSorted()}`,
      },
      Math.min(maxStates, MAX_STATES),
    );
  }

  /** Whether the state limit was exceeded. Nothing is found afterwards. */
  get isFull(): boolean {
    return this.search.isFull;
  }

  /** A fair lasso from these servers that misses the goals, or null. */
  livelockOf(processes: readonly Process[]): Livelock<Int32Array, Happening | null> | null {
    const start = this.cluster.stateOf(processes);
    return start === null ? { stem: [], cycle: [] } : this.search.from(start);
  }
}
