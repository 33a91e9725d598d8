/**
 * A busy disk always has a write in flight. Most writes only append entries, of which a heartbeat
 * response and an `apply` of earlier entries say nothing. So these two pass such writes.
 */
import type { Effect, LogIndex, PersistEffect } from "../kernel/index.ts";
import { at, type Vector } from "../kernel/vector.ts";
import type { Action } from "./inputs.ts";
import { sizeOf } from "./queue.ts";

/** A place in the queue of effects. It only moves forward, so no flush searches the queue. */
export interface Passed {
  /** The heartbeat responses and `apply`s among so many effects have left. */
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

/** A state machine may be durable, so it gets no entry from `unstored` on: a crash loses those. */
function mustWait(effect: Effect, before: PersistEffect | null, unstored: LogIndex): boolean {
  if (effect.kind === "persist") return before === null || !onlyAppends(before, effect);
  if (effect.kind === "apply") return (effect.entries.at(-1)?.index ?? 0) >= unstored;
  return effect.kind === "install-snapshot";
}

/**
 * Moves on to `done`, where the first write is that is not durable, and further if it `mayPass`.
 * The actions are the `earlier` ones, and then those that pass.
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
