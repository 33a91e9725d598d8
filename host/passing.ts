/**
 * A busy disk always has a write in flight, and most writes only append entries. A heartbeat
 * response says nothing about those entries, and neither does an `apply` of earlier entries. So
 * these two effects need not wait for such a write: they pass it.
 */
import type { Effect, LogIndex, PersistEffect } from "../kernel/index.ts";
import { at, type Vector } from "../kernel/vector.ts";
import type { Action } from "./inputs.ts";
import { sizeOf } from "./queue.ts";

/** A place in the queue of effects. It only moves forward, so no flush searches the queue. */
export interface Passed {
  /** Each heartbeat response and `apply` among the first `count` effects has been handed out. */
  readonly count: number;
  /** The last write before that place. Null if this process had none. */
  readonly write: PersistEffect | null;
}

export function passesAppends(effect: Effect): boolean {
  if (effect.kind !== "send") return effect.kind === "apply";
  return !effect.early && effect.message.kind === "heartbeat-response";
}

function onlyAppends(before: PersistEffect, write: PersistEffect): boolean {
  return (
    write.currentTerm === before.currentTerm &&
    write.votedFor === before.votedFor &&
    write.leasePromise === before.leasePromise &&
    write.snapshot === null &&
    write.replaceFrom === before.lastIndex + 1
  );
}

/**
 * Whether passing must stop at `effect`. `before` is the write that precedes it, and `unstored` is
 * the first index that is not durable. No entry from there on is applied: a crash could lose it
 * from the log, and a state machine on disk would then be ahead of the log.
 */
function mustWait(effect: Effect, before: PersistEffect | null, unstored: LogIndex): boolean {
  if (effect.kind === "persist") return before === null || !onlyAppends(before, effect);
  if (effect.kind === "apply") return (effect.entries.at(-1)?.index ?? 0) >= unstored;
  return effect.kind === "install-snapshot";
}

/**
 * Advances from the place `from` to `done`, the position of the first write that is not durable. If
 * `mayPass`, it goes on up to the first effect that must wait. Returns the new place, and the
 * `earlier` actions followed by the effects that passed a write.
 */
export function pass(
  queue: Vector<Effect>,
  from: Passed,
  done: number,
  mayPass: boolean,
  earlier: readonly Action[],
): Passed & { readonly actions: readonly Action[] } {
  const actions = [...earlier];
  let count = from.count;
  let write = from.write;
  while (count < sizeOf(queue)) {
    const effect = at(queue, queue.start + count);
    if (count >= done) {
      const oldest = at(queue, queue.start + done) as PersistEffect;
      if (!mayPass || mustWait(effect, write, oldest.replaceFrom)) break;
      if (passesAppends(effect)) actions.push(effect as Action);
    }
    if (effect.kind === "persist") write = effect;
    count += 1;
  }
  return { count, write, actions };
}
