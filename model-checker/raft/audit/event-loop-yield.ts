/** Yields to the event loop periodically, so that signal handlers can run. */

const SLICE_MS = 50;

export interface YieldOptions {
  readonly onProgress?: (steps: number) => void;
  readonly shouldStop?: () => boolean;
}

export class EventLoopYield {
  readonly #options: YieldOptions;
  /** The first time slice ends at once, so that an early stop takes effect before any work. */
  #ends = Number.NEGATIVE_INFINITY;
  isStopped = false;

  constructor(options: YieldOptions) {
    this.#options = options;
  }

  /** Whether the time slice is used up. */
  get isOver(): boolean {
    return performance.now() >= this.#ends;
  }

  /** Reports `steps`, yields, and begins the next time slice. False after a stop. */
  async next(steps: number): Promise<boolean> {
    this.#options.onProgress?.(steps);
    await new Promise((resolve) => setImmediate(resolve));
    this.isStopped ||= this.#options.shouldStop?.() === true;
    this.#ends = performance.now() + SLICE_MS;
    return !this.isStopped;
  }
}
