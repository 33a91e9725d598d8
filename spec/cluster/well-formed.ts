/** Invariants which ensure that no server refuses a peer's configuration, or its own disk. */
import type { Event, State } from "../../kernel/index.ts";
import { base, type Clauses, each, entry, inLog } from "../contract/terms.ts";
import {
  hasSoundChanges,
  hasSoundNames,
  isSoundBase,
  isSoundEntry,
} from "../contract/well-formed.ts";
import { at } from "../statement/logic.ts";

/** Holds of each state that a server was ever in. */
export function isWellFormed(s: State): Clauses {
  return {
    vote: s.votedFor !== "",
    promise: (s.leasePromise ?? 0) >= 0,
    baseMembers: isSoundBase(base(s), at(s.configurations, 0).configuration),
    changes: inLog(s, (i) => isSoundEntry(entry(s, i))),
  };
}

/** A lemma: in a well-formed state, each listed configuration has sound names. */
export function listsSoundNames(s: State): boolean {
  return each(s.configurations, (it) => hasSoundNames(it.configuration));
}

export function hearsSoundChanges(event: Event): boolean {
  return event.kind !== "message" || hasSoundChanges(event.message);
}
