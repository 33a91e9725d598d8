/** Notices an invariant that holds only because it checks nothing. */
import { BlindReads } from "../lib/reads/blind-reads.ts";
import { contentOf } from "./database-machine.ts";
import type { Invariant } from "./system-under-test.ts";
import { UnusedComparisons } from "./unused-comparisons.ts";

/** So many calls are looked at, and more while there is a gap. `BlindReads` keeps their states. */
const CALLS = 300;
/** A run has no stack traces, but `BlindReads` needs to know who reads. */
const FRAMES = 4;

export class InvariantGaps<S> {
  readonly #reads: BlindReads;
  readonly #comparisons: UnusedComparisons;
  #calls = 0;
  /** Private fields and `structuredClone` refuse a stand-in, and then nothing shows a read. */
  #hasThrown = false;

  constructor(invariant: Invariant<S>) {
    const call = (...states: readonly unknown[]): unknown => invariant(...(states as [S, S]));
    this.#comparisons = new UnusedComparisons(call);
    this.#reads = new BlindReads({
      title: "it",
      parameters: ["state", "before"],
      call: (...states) => {
        try {
          return call(...states);
        } catch (error) {
          this.#hasThrown = true;
          throw error;
        }
      },
    });
  }

  /** The invariant has held for these states. */
  offer(state: S, before: S, returned: unknown): void {
    const isDatabase = contentOf(state) !== undefined;
    if (isDatabase || (++this.#calls > CALLS && this.gap === null)) return;
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = FRAMES;
    this.#reads.offer([state, before]);
    Error.stackTraceLimit = stackTraceLimit;
    this.#comparisons.offer([state, before], returned);
  }

  get gap(): string | null {
    const blind = this.#reads.gaps.find((it) => !this.#hasThrown || !it.includes("never looks"));
    return blind ?? this.#comparisons.gap;
  }
}
