/** Whether a server takes part, as one pure state. Sources give facts, and gates ask `whyNot`. */
import { REASONS } from "./reasons.ts";
import type { Activity, Reason } from "./vocabulary.ts";

/** `reason` holds, and `message` tells the operator. Null says that it does not hold. */
export interface Fact {
  readonly reason: Reason;
  readonly message: string | null;
}

/** The reasons that hold, in the order of the table. */
export type Participation = readonly { readonly reason: Reason; readonly message: string }[];

export const fullParticipation: Participation = [];

const ORDER = Object.keys(REASONS);

/** It is `state` itself if the fact changes nothing. */
export function next(state: Participation, { reason, message }: Fact): Participation {
  const before = messageFor(state, reason);
  if (message === before) return state;
  if (before !== null && REASONS[reason].isFinal) return state;
  const held = state.filter((it) => it.reason !== reason);
  if (message !== null) held.push({ reason, message });
  return held.sort((a, b) => ORDER.indexOf(a.reason) - ORDER.indexOf(b.reason));
}

/** Null if `reason` does not hold. */
export function messageFor(state: Participation, reason: Reason): string | null {
  for (const held of state) {
    if (held.reason === reason) return held.message;
  }
  return null;
}

/** The message of the first reason that forbids `activity`; null if none does. */
export function whyNot(state: Participation, activity: Activity): string | null {
  for (const { reason, message } of state) {
    if (REASONS[reason].forbids.includes(activity)) return message;
  }
  return null;
}
