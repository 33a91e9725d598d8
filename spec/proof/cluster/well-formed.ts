/** The states whose disks `recover` accepts. `restarts.ts` shows that no server has another. */
import type { State } from "../../../kernel/index.ts";
import { base, type Clauses, entry, inLog } from "../../contract/terms.ts";
import { isSoundBase, isSoundEntry } from "../../contract/well-formed.ts";
import { at } from "../../statement/logic.ts";

/**
 * Each configuration has voters and sound names, except that a log may begin without voters at
 * index 0. No promise for a lease is negative.
 */
export function isWellFormed(state: State): Clauses {
  return {
    promise: (state.leasePromise ?? 0) >= 0,
    baseMembers: isSoundBase(base(state), at(state.configurations, 0).configuration),
    changes: inLog(state, (index) => isSoundEntry(entry(state, index))),
  };
}
