/**
 * The end-to-end properties, which any Raft implementation must satisfy. Our rules about single
 * steps, and the comparison with `tla/Raft.tla`, restate our design, so they share its flaws. These
 * properties do not.
 */
import { committedEntriesAreDurable } from "./durability.ts";
import { entryAt, entryName, sameEntry, spanOf } from "./logs.ts";
import { type Always, invariant } from "./property.ts";
import { readsAreLinearizable } from "./reads.ts";
import {
  electionSafety,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  stateMachineSafety,
} from "./safety.ts";
import { exactlyOnce } from "./sessions.ts";
import { committed, SERVER } from "./violation-message.ts";

const { name, rule } = stateMachineSafety;

/** A state machine that skips or repeats an entry diverges, even if all logs agree. */
const appliesItsLogInOrder = invariant("step", name, rule, (fail, { host, after, effects }) => {
  let { applied } = host;
  for (const effect of effects) {
    if (effect.kind === "install-snapshot") applied = effect.snapshot.lastIndex;
    for (const entry of effect.kind === "apply" ? effect.entries : []) {
      const { index } = entry;
      if (index !== applied + 1) {
        return fail`${SERVER} applies entry ${index}, but entry ${applied + 1} is due`;
      }
      const own = index <= after.commitIndex ? entryAt(spanOf(after), index) : undefined;
      if (own === undefined || !sameEntry(entry, own)) {
        return fail`${SERVER} applies ${entryName(entry)} at index ${index}, where it has
          committed ${entryName(own)}`;
      }
      applied = index;
    }
  }
  return true;
});

/** By Log Matching, the term of a snapshot's last entry identifies all entries that it covers. */
const restoresCommittedEntries = invariant(
  "server-history",
  name,
  rule,
  (fail, { log }, history) => {
    const { lastIndex: index, lastTerm } = log.base;
    const entry = history.committed[index - 1]?.entry;
    return (
      index === 0 ||
      entry?.term === lastTerm ||
      fail`The snapshot of ${SERVER} ends with an entry of term ${lastTerm} at index ${index},
      where ${entryName(entry)} was committed${committed(index)}`
    );
  },
);

/**
 * The five properties of the paper, durability, linearizable reads and exactly-once. State Machine
 * Safety has three clauses under one name: logs, `apply` effects and snapshots. In `always`,
 * stricter rules imply the last two.
 */
export const endToEnd: readonly Always[] = [
  electionSafety,
  leaderAppendOnly,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  appliesItsLogInOrder,
  restoresCommittedEntries,
  committedEntriesAreDurable,
  readsAreLinearizable,
  exactlyOnce,
];
