/** Durability of committed entries. Thesis §3.8, §10.2.1. TLA+: DurabilityInv. */
import { entryName, hasCommitted } from "./logs.ts";
import { invariant } from "./property.ts";
import { committed, SERVER } from "./violation-message.ts";

/**
 * A client is answered once its entry is committed. From then on any minority may lose whatever it
 * has not stored, so a majority must have stored the entry. By Log Matching, a server that stored
 * the last committed entry stored them all.
 */
export const committedEntriesAreDurable = invariant(
  "quorum-history",
  "Durability",
  "An acknowledged entry survives any minority of crashes: a quorum has stored it.",
  (fail, { stored }, history) => {
    const { length } = history.committed;
    const last = history.committed.at(-1);
    return (
      last === undefined ||
      hasCommitted(stored, length, last) ||
      fail`Entry ${length}, ${entryName(last.entry)}, was committed${committed(length)},
        but is not on the disk of ${SERVER}: no majority has stored it`
    );
  },
);
