/** Which writes a heartbeat response and an `apply` may overtake. */
import type { Effect, PersistEffect, State } from "../../../kernel/index.ts";
import { last } from "../terms.ts";

/** A disk's term, vote, promise and last index. A write holds these fields as they are after it. */
export type Summary = Pick<
  PersistEffect,
  "currentTerm" | "votedFor" | "leasePromise" | "lastIndex"
>;

export function summaryOf(s: State): Summary {
  const summary = { currentTerm: s.currentTerm, votedFor: s.votedFor, lastIndex: last(s) };
  return s.leasePromise === undefined ? summary : { ...summary, leasePromise: s.leasePromise };
}

/** Whether `write` only adds entries to the end of a disk that holds `before`. */
export function onlyAppends(before: Summary, write: PersistEffect): boolean {
  return (
    write.currentTerm === before.currentTerm &&
    write.votedFor === before.votedFor &&
    write.leasePromise === before.leasePromise &&
    write.snapshot === null &&
    write.replaceFrom === before.lastIndex + 1
  );
}

/** Whether `effect` is of a kind that may overtake such a write. */
export function passesAppends(effect: Effect): boolean {
  if (effect.kind !== "send") return effect.kind === "apply";
  return !effect.early && effect.message.kind === "heartbeat-response";
}
