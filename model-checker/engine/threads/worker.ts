/**
 * One thread's share of a parallel search. The visited set is partitioned: each key has an owner.
 * All threads run their rounds in lockstep, and in each round a thread:
 *
 * - expands a batch, and sends the keys of the successors to their owners;
 * - looks up the keys that it received in the previous round, in the order of the batches;
 * - keeps the successors that turned out to be new, two rounds after their batch.
 *
 * The pipeline hides latency, and finds states in the same order as a sequential search.
 */
import { VisitedSet } from "../../../lib/tables/visited.ts";
import { type Findings, type Keys, Loop } from "../loop.ts";
import { lookUp } from "../search.ts";
import type { Plan } from "../task.ts";
import type { KeyExchange } from "./channel.ts";

/** An estimate of the keys that arrive in one round. */
const MOST_KEYS = 1 << 18;
/** The depth of the pipeline: rounds from a batch to its findings. */
export const ROUNDS = 3;

/** One thread's part of a search. */
export class SearchWorker {
  readonly visited = new VisitedSet();
  readonly loop: Loop;

  constructor(plan: Plan, threads: number) {
    this.loop = new Loop(plan, threads);
    // The first rounds have nothing to keep.
    for (let round = 1; round < ROUNDS; round++) this.loop.expand([]);
  }

  /** Bytes that the set of visited states needs before the next rounds. */
  get bytesToGrow(): number {
    return this.visited.bytesToGrowFor(MOST_KEYS);
  }

  /** The exchange for each thread: its part of `keys`, and which of its earlier keys are new. */
  answer(received: readonly KeyExchange[], keys: readonly Keys[]): readonly KeyExchange[] {
    const isNew = lookUp(
      this.visited,
      received.map((it) => it.keys),
    );
    return keys.map((it, owner) => {
      return { kind: "exchange", keys: it.slice(), answers: isNew[owner] ?? new Uint8Array(0) };
    });
  }

  /** The new states among the successors of two rounds ago. */
  keep(received: readonly KeyExchange[]): Findings {
    const found = this.loop.keep(received.map((it) => it.answers));
    return { ...found, parents: found.parents.slice(), ordinals: found.ordinals.slice() };
  }
}
