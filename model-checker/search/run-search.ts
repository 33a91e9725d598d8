/**
 * Runs a search in slices until it ends or reaches a limit, and yields to the event loop between.
 */
import { isHeapNearlyFull } from "../../lib/tables/heap.ts";
import type { CheckStatus, StopReason } from "./verdict.ts";

/** States expanded between two looks at the clock. */
const SLICE = 4096;
/** Seconds between two yields to the event loop, so that signal handlers and timers can run. */
const TURN_SECONDS = 0.1;
/** Memory left free for the rest of the machine, to keep clear of the OOM killer. */
const SPARE_BYTES = 2 ** 28;

/** How far a search has come. */
export type Counts = Omit<CheckStatus, "seconds" | "memoryBytes">;

/** A search that goes on in slices. */
export interface Searching extends Counts {
  /** Expands about `count` states; false when the search is over. */
  expandSome(count: number): boolean | Promise<boolean>;
  /** Bytes needed before `states` more are expanded. */
  bytesToExpand(states: number): number;
}

/** When to stop. */
export interface Limits {
  /** Stop after this many distinct states. */
  readonly maxStates?: number;
  readonly maxSeconds?: number;
  readonly maxMemoryBytes?: number;
  /** Called a few times a second. */
  readonly onProgress?: (status: CheckStatus) => void;
  /** Stops the check; what was covered so far is the result. */
  readonly signal?: AbortSignal;
}

/** How long a search runs and what it needs, against its limits. */
export class Run {
  peakMemoryBytes = memoryInUse();
  private readonly limits: Limits;
  private readonly started = performance.now();
  private turn = TURN_SECONDS;

  constructor(limits: Limits) {
    this.limits = limits;
  }

  get seconds(): number {
    return (performance.now() - this.started) / 1000;
  }

  /** Runs `search` until it ends or `isFull`: null, or why a limit stopped it before. */
  async drive(search: Searching, isFull = () => false): Promise<StopReason | null> {
    while ((await search.expandSome(SLICE)) && !isFull()) {
      const reason = await this.pause(search);
      if (reason !== null) return reason;
    }
    return null;
  }

  /** Between two slices of `search`: why it has to stop, or null. */
  async pause(search: Searching): Promise<StopReason | null> {
    if (search.distinct >= (this.limits.maxStates ?? Number.POSITIVE_INFINITY)) return "states";
    return this.poll(search, search.bytesToExpand(SLICE));
  }

  /** Runs `work`, which finds no more states for `search`, until it ends or a limit stops it. */
  async finish<T>(
    work: Generator<void, T>,
    search: Counts,
  ): Promise<{ readonly value: T } | { readonly stoppedBy: StopReason }> {
    for (;;) {
      const slice = work.next();
      if (slice.done === true) return { value: slice.value };
      const stoppedBy = await this.poll(search, 0);
      if (stoppedBy !== null) return { stoppedBy };
    }
  }

  private async poll(search: Counts, moreBytes: number): Promise<StopReason | null> {
    const { limits, seconds } = this;
    if (seconds < this.turn && moreBytes === 0) return null;
    this.turn = seconds + TURN_SECONDS;
    const memoryBytes = memoryInUse();
    this.peakMemoryBytes = Math.max(this.peakMemoryBytes, memoryBytes);
    const { distinct, generated, depth, queue, prepared, mergedCalls, mergingCost } = search;
    const counts = { distinct, generated, depth, queue, prepared, mergedCalls, mergingCost };
    limits.onProgress?.({ ...counts, seconds, memoryBytes });
    const reason = reasonToStop(limits, seconds, memoryBytes, moreBytes);
    if (reason === null) await nextTurn();
    return reason;
  }
}

function reasonToStop(
  { maxSeconds, maxMemoryBytes, signal }: Limits,
  seconds: number,
  memoryBytes: number,
  moreBytes: number,
): StopReason | null {
  if (signal?.aborted) return "interrupted";
  if (seconds >= (maxSeconds ?? Number.POSITIVE_INFINITY)) return "seconds";
  if (memoryBytes + moreBytes >= (maxMemoryBytes ?? Number.POSITIVE_INFINITY)) return "memory";
  if (isHeapNearlyFull()) return "memory";
  return moreBytes + SPARE_BYTES > memoryLeft() ? "memory" : null;
}

/** In bytes; 0 in a browser, which does not tell. */
function memoryInUse(): number {
  return globalThis.process?.memoryUsage?.rss() ?? 0;
}

/** What the machine can still give, in bytes. */
function memoryLeft(): number {
  return globalThis.process?.availableMemory?.() ?? Number.POSITIVE_INFINITY;
}

/** Yields to the event loop, in Node and in a browser's worker. */
function nextTurn(): Promise<void> {
  return new Promise((resolve) => {
    (globalThis.setImmediate ?? setTimeout)(resolve);
  });
}
