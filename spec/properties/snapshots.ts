/**
 * Snapshots cover only committed entries. Thesis §5.1, Figure 5.3. TLA+: SnapshotsAreCommittedInv.
 */
import { committedConfiguration, membersText, sameConfiguration } from "./logs.ts";
import { invariant } from "./property.ts";
import { committed, SERVER } from "./violation-message.ts";

/**
 * The term of a snapshot's last entry names, by Log Matching, everything that it stands for. So a
 * state machine restored from it has applied exactly the committed prefix.
 */
export const snapshotsAreCommitted = invariant(
  "server-history",
  "Snapshots Stand For What Was Committed",
  "A snapshot ends with an entry that was committed, and carries the configuration there.",
  (fail, { log, stored }, history) =>
    [log, stored].every(({ base }) => {
      const { lastIndex: index, lastTerm, configuration } = base;
      if (index === 0) return true;
      const last = history.committed[index - 1];
      if (last === undefined) {
        return fail`${SERVER} has a snapshot up to index ${index}, which nobody has committed`;
      }
      if (last.entry.term !== lastTerm) {
        return fail`The snapshot of ${SERVER} ends with an entry of term ${lastTerm} at index
          ${index}, where one of term ${last.entry.term} was committed${committed(index)}`;
      }
      const expected = committedConfiguration(history, index);
      return (
        sameConfiguration(configuration, expected) ||
        fail`The snapshot of ${SERVER} up to index ${index} has the members
          ${membersText(configuration)}, but there they were ${membersText(expected)}`
      );
    }),
);
