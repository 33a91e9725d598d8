/** Safety of membership changes. Thesis §4.1, §4.3. TLA+: OneChangeAtATimeInv. */
import { membersText } from "./logs.ts";
import { invariant } from "./property.ts";
import { SERVER } from "./violation-message.ts";

/** Uses the global committed history, because a server loses its commit index when it restarts. */
export const oneChangeAtATime = invariant(
  "server-history",
  "One Change At A Time",
  "A log holds at most one configuration that was never committed, or two if the second leaves " +
    "the joint configuration of the first (thesis §4.1, §4.3).",
  (fail, { log }, { committed }) => {
    const open = log.entries
      .filter(({ index }) => index > committed.length)
      .flatMap(({ index, payload }) =>
        payload.kind === "configuration" ? [{ index, members: payload.configuration }] : [],
      );
    return open.every(({ index, members }, i) => {
      const before = open[i - 1];
      if (before === undefined) return true;
      const leaves = before.members.outgoingVoters.length > 0;
      return (
        (leaves && members.outgoingVoters.length === 0) ||
        fail`${SERVER} has a second change of members, ${membersText(members)} at index ${index},
          while ${membersText(before.members)} at index ${before.index} is not committed`
      );
    });
  },
);
