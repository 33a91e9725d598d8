/** The order of effects: what follows a `persist` waits until it is durable (thesis §10.2.1). */
import type { Effect, PersistEffect, RejectEffect } from "../kernel/index.ts";
import { appendAll, at, slice, type Vector } from "../kernel/vector.ts";
import { mergeWrites } from "./group-commit.ts";
import { allOf, emptyQueue, sizeOf, withoutFirst } from "./queue.ts";

/** An effect. A `reject` does not name its request, so it travels with the ticket. */
export type Item<T> =
  | Effect
  | { readonly kind: "rejected"; readonly ticket: T; readonly rejection: RejectEffect };

export interface Barrier<T> {
  /** What the next `flush` hands out. */
  readonly ready: Vector<Item<T>>;
  /** The writes that are not durable, each followed by what waits for it. */
  readonly held: Vector<Item<T>>;
  /** How many of these writes the disk is making, as one. */
  readonly inFlight: number;
}

interface WithWrite<T> {
  readonly barrier: Barrier<T>;
  readonly write: PersistEffect;
}

export const emptyBarrier: Barrier<never> = { ready: emptyQueue, held: emptyQueue, inFlight: 0 };

function isWrite<T>(item: Item<T>): item is PersistEffect {
  return item.kind === "persist";
}

function overtakes<T>(item: Item<T>): boolean {
  return item.kind === "send" ? item.early : item.kind === "send-snapshot";
}

/** Sorts the effects of one step into ready and held. Timers have started already. */
export function sortEffects<T>(barrier: Barrier<T>, items: readonly Item<T>[]): Barrier<T> {
  const ready: Item<T>[] = [];
  const held: Item<T>[] = [];
  let isBehindWrite = sizeOf(barrier.held) > 0;
  for (const item of items) {
    if (item.kind === "reset-timer") continue;
    if (isWrite(item)) isBehindWrite = true;
    if (isBehindWrite && !overtakes(item)) held.push(item);
    else ready.push(item);
  }
  return {
    ready: appendAll(barrier.ready, ready),
    held: appendAll(barrier.held, held),
    inFlight: barrier.inFlight,
  };
}

export function hasReady<T>(barrier: Barrier<T>): boolean {
  return sizeOf(barrier.ready) > 0;
}

export function canWrite<T>(barrier: Barrier<T>): boolean {
  return barrier.inFlight === 0 && sizeOf(barrier.held) > 0;
}

/** All held writes as one, which is in flight from now on. Needs `canWrite`. */
export function beginWrite<T>({ ready, held }: Barrier<T>): WithWrite<T> {
  const writes = allOf(held).filter(isWrite);
  return { barrier: { ready, held, inFlight: writes.length }, write: mergeWrites(writes) };
}

/** The oldest write in flight is durable: what waited only for it is ready. */
export function releaseWrite<T>({ ready, held, inFlight }: Barrier<T>): WithWrite<T> {
  let end = held.start + 1;
  while (end < held.length && !isWrite(at(held, end))) end += 1;
  const barrier = {
    ready: appendAll(ready, slice(held, held.start + 1, end)),
    held: withoutFirst(held, end - held.start),
    inFlight: inFlight - 1,
  };
  return { barrier, write: at(held, held.start) as PersistEffect };
}
