/** The order of effects: what follows a `persist` waits until it is durable (thesis §10.2.1). */
import type { Effect, PersistEffect } from "../kernel/index.ts";
import { appendAll, at, slice, type Vector } from "../kernel/vector.ts";
import { mergeWrites } from "./group-commit.ts";
import type { Action } from "./inputs.ts";
import { emptyQueue, firstOf, sizeOf, withoutFirst } from "./queue.ts";

/** Each number counts effects from the head of the queue. */
export interface Barrier {
  /** The kernel's effects whose turn has not come. */
  readonly queue: Vector<Effect>;
  /** A flush has seen so many, and handed out those that overtake. */
  readonly seen: number;
  /** The writes among so many were given to the disk. */
  readonly begun: number;
  /** The writes among so many are durable. */
  readonly durable: number;
}

export interface Released {
  readonly barrier: Barrier;
  /** The effects whose turn has come. */
  readonly due: readonly Effect[];
  readonly actions: readonly Action[];
}

interface WithWrite {
  readonly barrier: Barrier;
  readonly write: PersistEffect;
}

export const emptyBarrier: Barrier = { queue: emptyQueue, seen: 0, begun: 0, durable: 0 };

function overtakes(effect: Effect): effect is Action {
  return effect.kind === "send" ? effect.early : effect.kind === "send-snapshot";
}

/** The core itself has done the others. */
function isForCaller(effect: Effect): effect is Action {
  const { kind } = effect;
  return kind !== "persist" && kind !== "reset-timer" && kind !== "read-ready";
}

export function addEffects(barrier: Barrier, effects: readonly Effect[]): Barrier {
  return { ...barrier, queue: appendAll(barrier.queue, effects) };
}

/** Whether an effect has come, or a write has ended, since the last `release`. */
export function needsRelease({ queue, seen, durable }: Barrier): boolean {
  return seen < sizeOf(queue) || durable > 0;
}

/** All before the first write that is not durable, and what overtakes that write. */
export function release({ queue, seen, begun, durable }: Barrier): Released {
  const inTurn: Action[] = [];
  let count = 0;
  while (count < sizeOf(queue)) {
    const effect = at(queue, queue.start + count);
    if (effect.kind === "persist" && count >= durable) break;
    const hasLeft = count < seen && overtakes(effect);
    if (isForCaller(effect) && !hasLeft) inTurn.push(effect);
    count += 1;
  }
  const unseen = slice(queue, queue.start + Math.max(seen, count), queue.length);
  const rest = withoutFirst(queue, count);
  return {
    barrier: { queue: rest, seen: sizeOf(rest), begun: Math.max(0, begun - count), durable: 0 },
    due: firstOf(queue, count),
    actions: inTurn.concat(unseen.filter(overtakes)),
  };
}

/** After a `release`, the queue is empty or begins with a write. */
export function canWrite({ queue, begun }: Barrier): boolean {
  return begun === 0 && sizeOf(queue) > 0;
}

/** All writes of the queue as one, which is in flight from now on. */
export function beginWrite(barrier: Barrier): WithWrite {
  const { queue } = barrier;
  const first = at(queue, queue.start) as PersistEffect;
  const write = mergeWrites(first, slice(queue, queue.start + 1, queue.length));
  return { barrier: { ...barrier, begun: sizeOf(queue) }, write };
}

/** The writes in flight, and the effects between them. */
export function inFlight({ queue, begun, durable }: Barrier): readonly Effect[] {
  return slice(queue, queue.start + durable, queue.start + begun);
}

export function endWrite(barrier: Barrier): Barrier {
  return { ...barrier, durable: barrier.begun };
}
