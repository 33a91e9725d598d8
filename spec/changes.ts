/** How the members may change. Thesis §4.1, §4.3. TLA+: OneChangeAtATimeInv. */
import { membersText } from "./logs.ts";
import { invariant } from "./property.ts";
import { SERVER } from "./reason.ts";

/** Judged by what any server committed: one that restarts does not know how much that is. */
export const oneChangeAtATime = invariant(
  "server-history",
  "One Change At A Time",
  "A log holds at most one configuration that was never committed, or two if the second leaves " +
    "the joint configuration of the first (thesis §4.1, §4.3).",
  (fault, { log }, { committed }) => {
    const open = log.entries.flatMap(({ index, payload }) =>
      payload.kind === "configuration" && index > committed.length
        ? [{ index, members: payload.configuration }]
        : [],
    );
    return open.every(({ index, members }, i) => {
      const before = open[i - 1];
      if (before === undefined) return true;
      const leaves = before.members.outgoingVoters.length > 0;
      return (
        (leaves && members.outgoingVoters.length === 0) ||
        fault`${SERVER} has a second change of members, ${membersText(members)} at index ${index},
          while ${membersText(before.members)} at index ${before.index} is not committed`
      );
    });
  },
);
