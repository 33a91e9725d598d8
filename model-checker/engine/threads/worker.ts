/**
 * What one thread does in a search by several. A level is divided into portions. Each key has an
 * owner: the thread that knows whether it was seen. All threads take their turns together. In each
 * turn, a thread does three things:
 *
 * 1. It finds the successors of a portion, and sends their keys to the owners.
 * 2. It looks up the keys that others sent it in the turn before, in the order of the portions.
 * 3. It keeps the states that were found to be new, two turns after their portion.
 *
 * So nobody waits for an answer, and states are found in the same order as by one thread.
 */
import { VisitedSet } from "../../../tables/visited.ts";
import { type Findings, type Keys, Loop } from "../loop.ts";
import { lookUp } from "../search.ts";
import type { Plan } from "../task.ts";
import type { Exchange } from "./channel.ts";

/** Keys that come in one turn, more or less. */
const MOST_KEYS = 1 << 18;
/** Turns from a portion to its findings. */
export const TURNS = 3;

/** One thread's part of a search. */
export class SearchWorker {
  readonly visited = new VisitedSet();
  readonly loop: Loop;

  constructor(plan: Plan, threads: number) {
    this.loop = new Loop(plan, threads);
    // The first turns have nothing to keep.
    for (let turn = 1; turn < TURNS; turn++) this.loop.expand([]);
  }

  /** Bytes that the set of visited states needs before the next turns. */
  get bytesToGrow(): number {
    return this.visited.bytesToGrowFor(MOST_KEYS);
  }

  /** What to tell each thread: its part of `keys`, and which of those that it sent are new. */
  answer(received: readonly Exchange[], keys: readonly Keys[]): readonly Exchange[] {
    const isNew = lookUp(
      this.visited,
      received.map((it) => it.keys),
    );
    return keys.map((it, owner) => {
      return { kind: "exchange", keys: it, answers: isNew[owner] ?? new Uint8Array(0) };
    });
  }

  /** The new states among the successors of two turns ago. */
  keep(received: readonly Exchange[]): Findings {
    return this.loop.keep(received.map((it) => it.answers));
  }
}
