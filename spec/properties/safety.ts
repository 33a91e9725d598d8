/**
 * The five safety properties of Raft, by the names and in the words of the thesis, Figure 3.2.
 * TLA+: ElectionSafetyInv, LeaderAppendOnlyProp, LogMatchingInv, LeaderCompletenessInv,
 * StateMachineSafetyInv.
 */
import { lastIndex } from "../../kernel/index.ts";
import {
  entryAt,
  entryName,
  firstDifference,
  hasCommitted,
  isCommittedEntry,
  sameEntry,
  spanOf,
} from "./logs.ts";
import { invariant } from "./property.ts";
import { committed, elected, OTHER, SERVER } from "./violation-message.ts";

export const electionSafety = invariant(
  "history",
  "Election Safety",
  "At most one leader can be elected in a given term (thesis §3.4).",
  (fail, { leaders }) =>
    leaders.every(([one, other], i) => {
      if (one === undefined || other === undefined) return true;
      const term = i + 1;
      return fail`${one} was elected leader of term ${term}${elected(one, term)},
        and so was ${other}${elected(other, term)}`;
    }),
);

export const leaderAppendOnly = invariant(
  "step",
  "Leader Append-Only",
  "A leader never overwrites or deletes entries in its log; it only appends (thesis §3.5).",
  (fail, { before, after }) => {
    if (before.role.kind !== "leader" || after.role.kind !== "leader") return true;
    if (before.currentTerm !== after.currentTerm) return true;
    const index = firstDifference(before.log, after.log, lastIndex(before.log));
    if (index === null) return true;
    const [was, is] = [before, after].map((state) => entryName(entryAt(spanOf(state), index)));
    return fail`${SERVER} leads term ${after.currentTerm} and changes its own log:
      entry ${index} was ${was as string}, and is now ${is as string}`;
  },
);

export const logMatching = invariant(
  "pair",
  "Log Matching",
  "If two logs contain an entry with the same index and term, then the logs are identical in " +
    "all entries up through the given index (thesis §3.5).",
  (fail, mine, theirs) => {
    const shared = mine.entries.findLast(
      ({ index, term }) => entryAt(theirs, index)?.term === term,
    );
    return mine.entries.every((entry) => {
      const { index } = entry;
      if (shared === undefined || index > shared.index) return true;
      if (index <= theirs.base.lastIndex) return true;
      const other = entryAt(theirs, index);
      return (
        (other !== undefined && sameEntry(entry, other)) ||
        fail`${SERVER} and ${OTHER} both have an entry of term ${shared.term} at index
          ${shared.index}, but at index ${index} ${SERVER} has ${entryName(entry)}
          and ${OTHER} has ${entryName(other)}`
      );
    });
  },
);

/**
 * Keyed on the term in which an entry was *committed*. Keyed on the term in which it was created,
 * the property is false in correct Raft: the leader of term 4 may commit an entry of term 2 while
 * a stale leader of term 3 lacks it.
 */
export const leaderCompleteness = invariant(
  "server-history",
  "Leader Completeness",
  "If a log entry is committed in a given term, then that entry will be present in the logs of " +
    "the leaders for all higher-numbered terms (thesis §3.6.3).",
  (fail, { log, leadsTerm }, history) => {
    if (leadsTerm === null) return true;
    const index =
      history.committed.findLastIndex((first, i) => {
        return first.committedInTerm < leadsTerm && !hasCommitted(log, i + 1, first);
      }) + 1;
    return (
      index === 0 ||
      fail`${SERVER} leads term ${leadsTerm} without
        ${entryName(history.committed[index - 1]?.entry)}, which was committed at index
        ${index}${committed(index)}. It has ${entryName(entryAt(log, index))} there`
    );
  },
);

/** Servers apply what they know to be committed, and nothing else. */
export const stateMachineSafety = invariant(
  "server-history",
  "State Machine Safety",
  "If a server has applied a log entry at a given index to its state machine, no other server " +
    "will ever apply a different log entry for the same index (thesis §3.6.3).",
  (fail, { log, commitIndex }, history) =>
    log.entries.every((entry) => {
      const { index } = entry;
      const first = history.committed[index - 1];
      return (
        index > commitIndex ||
        (first !== undefined && isCommittedEntry(entry, first)) ||
        fail`${SERVER} applies ${entryName(entry)} at index ${index}, where
          ${entryName(first?.entry)} was committed${committed(index)}`
      );
    }),
);
