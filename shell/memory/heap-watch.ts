/**
 * A full heap aborts the process, and all replicas fill theirs together. So a server warns early.
 * It forces no garbage collection, whose pause could cause an election, but looks after V8's own.
 */
import v8, { type GCProfiler, type GCProfilerResult } from "node:v8";
import * as Effect from "effect/Effect";
import type * as Scope from "effect/Scope";
import { isNode, oldSpaceLimit, oldSpaceUsed } from "../../lib/tables/heap.ts";
import { type LogFunction, throttled } from "../base/log.ts";
import type { SnapshotSize } from "./snapshot-size.ts";

/** A start needs room for the state and for its snapshot. `deploy/alerts.yaml` has this too. */
const WARNING_SHARE = 0.5;

/** The profiler slows down each collection, so it runs only above this share of the heap. */
const PROFILED_SHARE = 0.25;

/**
 * Bytes of V8's old generation. `live` includes garbage below `PROFILED_SHARE`, and before the
 * first full collection.
 */
export interface HeapUse {
  readonly live: number;
  readonly limit: number;
  /** The size of the last snapshot that had to fit into the heap. */
  readonly snapshot: number;
}

type Collection = GCProfilerResult["statistics"][number];

/** Watches until the scope closes. The use is null in the simulator, and outside Node. */
export function watchHeap(
  log: LogFunction,
  snapshotSize: Pick<SnapshotSize, "bytes">,
): Effect.Effect<() => HeapUse | null, never, Scope.Scope> {
  if (!isNode()) return Effect.succeed(() => null);
  const logRarely = throttled(log);
  const limit = oldSpaceLimit();
  // A start leaves garbage, such as the snapshot's text, which is no reason for a warning.
  let live = Math.min(oldSpaceUsed(), WARNING_SHARE * limit);
  let usedAtMarking = Number.POSITIVE_INFINITY;
  const learn = ({ gcType, beforeGC, afterGC }: Collection): void => {
    if (gcType === "IncrementalMarking") usedAtMarking = oldSpaceIn(afterGC);
    if (gcType !== "MarkSweepCompact") return;
    // What is young or promoted while V8 marks survives, dead or alive. That can be much.
    const doubtful = Math.max(0, beforeGC.heapStatistics.usedHeapSize - usedAtMarking);
    const left = afterGC.heapStatistics.usedHeapSize;
    live = Math.min(left, Math.max(live, left - doubtful));
    usedAtMarking = Number.POSITIVE_INFINITY;
  };
  // An observer alone comes too late: the program has made new garbage by then.
  let profiler: GCProfiler | null = null;
  const look = (): void => {
    profiler?.stop().statistics.forEach(learn);
    const used = oldSpaceUsed();
    profiler = used > PROFILED_SHARE * limit ? new v8.GCProfiler() : null;
    profiler?.start();
    if (profiler === null) live = used;
    if (live > WARNING_SHARE * limit)
      logRarely("heap", "warn", "heap", warningOf(live, limit), { live, limit });
  };
  const observer = new PerformanceObserver(look);
  const start = Effect.sync(() => {
    observer.observe({ type: "gc" });
    look();
    return () => ({ live, limit, snapshot: snapshotSize.bytes });
  });
  const stop = Effect.sync(() => {
    observer.disconnect();
    profiler?.stop();
  });
  return Effect.acquireRelease(start, () => stop);
}

function oldSpaceIn({ heapSpaceStatistics }: Collection["afterGC"]): number {
  const old = heapSpaceStatistics.filter(({ spaceName }) => !spaceName.startsWith("new_"));
  return old.reduce((sum, space) => sum + space.spaceUsedSize, 0);
}

function warningOf(live: number, limit: number): string {
  const [used, all] = [live, limit].map((bytes) => Math.round(bytes / 2 ** 20));
  return (
    `uses ${used} of its ${all} MiB of heap. A full heap aborts the process, also at each start: ` +
    "give all servers more memory or a higher node --max-old-space-size, or delete data. " +
    "A leader also needs heap for the log of a follower that lags"
  );
}
