/** The order of effects: what depends on a `persist` waits until it is durable (§10.2.1). */
import type { Effect, PersistEffect } from "../kernel/index.ts";
import { appendAll, at, slice, type Vector } from "../kernel/vector.ts";
import { mergeWrites } from "./group-commit.ts";
import type { Action } from "./inputs.ts";
import { type Passed, pass, passesAppends } from "./passing.ts";
import { between, emptyQueue, sizeOf, withoutFirst } from "./queue.ts";

/** Effects are counted from the head of the queue. */
export interface Barrier {
  /** The kernel's effects whose turn has not come. */
  readonly queue: Vector<Effect>;
  /** A flush has seen so many, and handed out those that overtake. */
  readonly seen: number;
  /** The writes among so many were given to the disk. */
  readonly begun: number;
  /** The writes among so many are durable. */
  readonly durable: number;
  readonly passed: Passed;
  /** When the last write was given to the disk. */
  readonly begunAt: number;
}

export interface Released {
  readonly barrier: Barrier;
  /** The effects that `passed` has moved over. */
  readonly due: readonly Effect[];
  /** The effects that no earlier flush has seen. */
  readonly news: readonly Effect[];
  readonly actions: readonly Action[];
}

interface WithWrite {
  readonly barrier: Barrier;
  readonly write: PersistEffect;
}

export const emptyBarrier: Barrier = {
  queue: emptyQueue,
  seen: 0,
  begun: 0,
  durable: 0,
  passed: { count: 0, write: null },
  begunAt: 0,
};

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

/**
 * All before the first write that is not durable, and what overtakes that write. Nothing passes a
 * write that began before `overdue`, or a leader would count on a follower whose disk hangs.
 */
export function release(barrier: Barrier, overdue: number): Released {
  const { queue, seen, begun, durable, passed, begunAt } = barrier;
  const inTurn: Action[] = [];
  let count = 0;
  while (count < sizeOf(queue)) {
    const effect = at(queue, queue.start + count);
    if (effect.kind === "persist" && count >= durable) break;
    const hasLeft = overtakes(effect)
      ? count < seen
      : count < passed.count && passesAppends(effect);
    if (isForCaller(effect) && !hasLeft) inTurn.push(effect);
    count += 1;
  }
  const unseen = between(queue, Math.max(seen, count), sizeOf(queue));
  const actions = inTurn.concat(unseen.filter(overtakes));
  const next = pass(queue, passed, count, begun === durable || begunAt >= overdue, actions);
  const rest = withoutFirst(queue, count);
  return {
    barrier: {
      queue: rest,
      seen: sizeOf(rest),
      begun: Math.max(0, begun - count),
      durable: 0,
      passed: { count: next.count - count, write: next.write },
      begunAt,
    },
    due: between(queue, passed.count, next.count),
    news: between(queue, seen, sizeOf(queue)),
    actions: next.actions,
  };
}

/** After a `release`, the queue is empty or begins with a write. */
export function canWrite({ queue, begun }: Barrier): boolean {
  return begun === 0 && sizeOf(queue) > 0;
}

/** All writes of the queue as one, which is in flight from now on. */
export function beginWrite(barrier: Barrier, now: number): WithWrite {
  const { queue } = barrier;
  const first = at(queue, queue.start) as PersistEffect;
  const write = mergeWrites(first, slice(queue, queue.start + 1, queue.length));
  return { barrier: { ...barrier, begun: sizeOf(queue), begunAt: now }, write };
}

/** The writes in flight, and the effects between them. */
export function inFlight({ queue, begun, durable }: Barrier): readonly Effect[] {
  return slice(queue, queue.start + durable, queue.start + begun);
}

export function endWrite(barrier: Barrier): Barrier {
  return { ...barrier, durable: barrier.begun };
}
