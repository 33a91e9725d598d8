/**
 * Whether a cluster gets back to work on every fair run once its faults have stopped. `recovery.ts`
 * decides only whether it can.
 *
 * **Faults stop, and timing is good**, as there. So an election ends before the next timer fires.
 * **A run is fair** if what can happen again and again does: messages arrive, writes complete, and
 * no timer waits for ever. Their order is free otherwise. The last one to fire may be the server
 * that can win, time after time.
 *
 * A run that leaves the bounds is not judged. So nothing is said of elections beyond the last term.
 */
import { type Livelock, LivelockSearch } from "../../search/fair-cycles.ts";
import type { Bounds } from "../model/bounds.ts";
import type { Kernel } from "../model/kernel.ts";
import type { Process } from "../model/process.ts";
import { permutations } from "../model/symmetry.ts";
import { CANNOT_RUN, type Happening, SynchronousCluster } from "./synchronous-cluster.ts";

/** The most states that are kept: some gigabytes. */
const MAX_STATES = 5_000_000;

/** Decides it for state after state. */
export class FairProgressCheck {
  private readonly cluster: SynchronousCluster;
  private readonly search: LivelockSearch<Int32Array, Happening | null>;

  constructor(kernel: Kernel, bounds: Bounds, maxStates = MAX_STATES) {
    // Who is treated fairly depends on names, so no two states are alike.
    const cluster = new SynchronousCluster(kernel, bounds, permutations(bounds).slice(0, 1));
    this.cluster = cluster;
    this.search = new LivelockSearch(
      {
        steps: (record) => cluster.fairStepsFrom(record),
        isReached: (record) =>
          cluster.goals.isComplete(cluster.goals.reachedIn(record, cluster.servers)),
        encode: (record) => {
          const packets = cluster.servers + 2;
          return `${record.subarray(0, packets)} ${record.slice(packets).sort()}`;
        },
      },
      Math.min(maxStates, MAX_STATES),
    );
  }

  /** No room is left: from now on nothing is found. */
  get isFull(): boolean {
    return this.search.isFull;
  }

  /** What may go on for ever among these servers once faults stop, or null. */
  livelockOf(processes: readonly Process[]): Livelock<Int32Array, Happening | null> | null {
    const running = processes.map((process) => this.cluster.running(process));
    if (running.includes(CANNOT_RUN)) return { before: [], again: [] };
    return this.search.from(Int32Array.of(0, ...running, 0));
  }
}
