/**
 * Ends a slice of a search that runs far beyond `maxSeconds` or a signal, as with slow functions or
 * a large symmetry. From then on each call of the protocol throws, so the findings of that slice
 * are void.
 */
import type { Run } from "../search/run-search.ts";
import type { StopReason } from "../search/verdict.ts";
import type { ProtocolOptions } from "./options.ts";

/** A slice may end by itself for so long. */
const GRACE_SECONDS = 1;

/** Checks the deadline at each call of the protocol. */
export class Overrun {
  hasHappened = false;
  private readonly run: Run;
  private readonly options: ProtocolOptions;
  private isArmed = false;
  private deadline: number;

  constructor(run: Run, options: ProtocolOptions) {
    this.run = run;
    this.options = options;
    this.deadline = (options.maxSeconds ?? Number.POSITIVE_INFINITY) + GRACE_SECONDS;
  }

  readonly onCall = (what: string | null): void => {
    if (what !== null && this.isArmed && this.isOverdue()) {
      this.hasHappened = true;
      throw new Error("the time is up");
    }
    this.options.onCall?.(what);
  };

  private isOverdue(): boolean {
    const { seconds } = this.run;
    if (this.options.signal?.aborted)
      this.deadline = Math.min(this.deadline, seconds + GRACE_SECONDS);
    return seconds > this.deadline;
  }

  /** Why `search` stopped. One with a checkpoint ends its slice: a partial one cannot be saved. */
  async during(search: () => Promise<StopReason | null>): Promise<StopReason | null> {
    this.isArmed = this.options.checkpoint === undefined;
    try {
      const reason = await search();
      if (!this.hasHappened) return reason;
    } catch (error) {
      if (!this.hasHappened) throw error;
    } finally {
      this.isArmed = false;
    }
    return this.options.signal?.aborted ? "interrupted" : "seconds";
  }
}
