/** Whether a server takes part, as one pure state. Sources give facts, and gates ask `whyNot`. */

import { type Diagnosis, type ErrorCode, tagged } from "../base/codes.ts";
import { REASONS } from "./reasons.ts";
import type { Activity, Reason } from "./vocabulary.ts";

/** `reason` holds, and `message` tells the operator. Null says that it does not hold. */
export interface Fact {
  readonly reason: Reason;
  readonly message: string | null;
  readonly code?: ErrorCode | undefined;
}

export function factOf(reason: Reason, why: Diagnosis | null): Fact {
  return why === null ? { reason, message: null } : { reason, ...tagged(why) };
}

/** The reasons that hold, in the order of the table. */
export type Participation = readonly (Fact & Diagnosis)[];

export const fullParticipation: Participation = [];

const ORDER = Object.keys(REASONS);

/** It is `state` itself if the fact changes nothing. */
export function next(state: Participation, fact: Fact): Participation {
  const { reason, message } = fact;
  const before = messageFor(state, reason);
  if (message === before) return state;
  if (before !== null && REASONS[reason].isFinal) return state;
  const held = state.filter((it) => it.reason !== reason);
  if (message !== null) held.push({ ...fact, message });
  return held.sort((a, b) => ORDER.indexOf(a.reason) - ORDER.indexOf(b.reason));
}

/** Null if `reason` does not hold. */
export function messageFor(state: Participation, reason: Reason): string | null {
  for (const held of state) {
    if (held.reason === reason) return held.message;
  }
  return null;
}

/** The first reason that forbids `activity`; null if none does. */
export function whyNot(state: Participation, activity: Activity): Diagnosis | null {
  for (const held of state) {
    if (REASONS[held.reason].forbids.includes(activity)) return held;
  }
  return null;
}

/** The participation of one running server. Usually no reason holds, so each check begins there. */
export class Permissions {
  #held = fullParticipation;
  /** Whether any reason holds. */
  isLimited = false;

  may(activity: Activity): boolean {
    return !this.isLimited || whyNot(this.#held, activity) === null;
  }

  whyNot(activity: Activity): Diagnosis | null {
    return this.isLimited ? whyNot(this.#held, activity) : null;
  }

  is(reason: Reason): boolean {
    return this.isLimited && this.why(reason) !== null;
  }

  /** Null if `reason` does not hold. */
  why(reason: Reason): Diagnosis | null {
    return (this.isLimited && this.#held.find((it) => it.reason === reason)) || null;
  }

  /** Notes that `reason` holds, and why; or, with null, that it does not. */
  note(reason: Reason, why: Diagnosis | null): void {
    if (why !== null || this.isLimited) this.learn(factOf(reason, why));
  }

  readonly learn = (fact: Fact): void => {
    this.#held = next(this.#held, fact);
    this.isLimited = this.#held.length > 0;
  };
}
