/**
 * What a client may rely on when it reads. Thesis §6.3, §6.4. TLA+: ReadsAreLinearizableInv.
 *
 * The property checks each read by itself. Why does that make whole histories linearizable? All
 * operations must fit into one order that respects real time and gives each the answer of a single
 * state machine. This order does: the committed entries as in the log, and each read after the last
 * entry that its server had applied when it answered. Reads at the same place keep the order of
 * their answers.
 *
 * - Every answer is right, because all servers apply the same entries in order (State Machine
 *   Safety, Applies What It Commits).
 * - If a command ended before a read began, it was committed by then. So it counts in the read's
 *   `floor`, and this property places the read after it.
 * - If one read ended before another began, everything that the first saw was committed by then. So
 *   it counts in the `floor` of the second.
 * - If a command begins after another operation ended, it gets a later place in the log. All places
 *   up to that operation's were committed before.
 *
 * The property demands more than it must: `floor` counts what any server had committed, not what
 * clients were told. It does not see the host, the state machine or retries. `linearizability/`
 * checks those, by what clients saw.
 */
import { invariant } from "./property.ts";
import { answered, asked, committed, SERVER } from "./violation-message.ts";

export const readsAreLinearizable = invariant(
  "history",
  "Reads Are Linearizable",
  "A read is answered once, with at least what was committed when it was asked (thesis §6.4).",
  (fail, { reads }) =>
    reads.every(({ read, outcome, floor, index = 0 }) => {
      if (outcome === "answered twice") {
        return fail`${SERVER} answers read ${read} again. It was answered or
          rejected${answered(read)}`;
      }
      return (
        outcome !== "stale" ||
        fail`${SERVER} answers read ${read} from its log up to entry ${index}. But entry ${floor}
          was committed${committed(floor)}, before a client asked${asked(read)}`
      );
    }),
);
