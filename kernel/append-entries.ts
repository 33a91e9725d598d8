/**
 * What a follower does with entries and heartbeats from its leader. Thesis §3.5, Figure 3.1
 * (AppendEntries RPC). TLA+: HandleAppendEntriesRequest, HandleHeartbeatRequest.
 */
import { commitUpTo } from "./commit.ts";
import { hearLeader } from "./leader-contact.ts";
import { leaseRequestOf, roundOf } from "./lease-promise.ts";
import { firstIndexOfTerm, hasMatchingPrevious, lastIndex, termAt } from "./log.ts";
import type { AppendEntriesRequest, HeartbeatRequest } from "./messages.ts";
import { envelope, ignore, replaceLogSuffix, send, type Transition } from "./transition.ts";
import type { Entry } from "./types.ts";

/** Adds the leader's entries to the log, or rejects them if the log lacks the entry before them. */
export function handleAppendEntriesRequest(t: Transition, message: AppendEntriesRequest): void {
  const { log, commitIndex } = t.state;
  const { prevLogIndex, prevLogTerm, leaderCommit, from } = message;
  const matches = hasMatchingPrevious(log, prevLogIndex, prevLogTerm);
  const newEntries = matches ? entriesFromFirstConflict(t, message.entries) : [];
  const [first] = newEntries;
  if (first !== undefined && first.index <= commitIndex) {
    return ignore(t, "conflicts-with-committed", `entry ${first.index} is committed`);
  }
  if (!hearLeader(t, from)) return;
  if (!matches) return rejectAppendEntries(t, message);
  // "Append any new entries not already in the log" (Figure 3.1).
  replaceLogSuffix(t, newEntries);
  // "If leaderCommit > commitIndex, set commitIndex = min(leaderCommit, index of last new entry)".
  // Only up to that entry is this log known to be the same as the leader's.
  const matchIndex = prevLogIndex + message.entries.length;
  commitUpTo(t, Math.min(leaderCommit, matchIndex));
  send(t, {
    kind: "append-entries-accepted",
    from: t.config.id,
    to: from,
    term: t.state.currentTerm,
    matchIndex,
  });
}

/**
 * The entries from the first one on that is not in the log. "If an existing entry conflicts with a
 * new one (same index but different terms), delete the existing entry and all that follow it"
 * (Figure 3.1). If the log has all of them, none is returned and nothing is deleted: the message
 * may be old, and the log may have grown since.
 */
function entriesFromFirstConflict(t: Transition, entries: readonly Entry[]): readonly Entry[] {
  const { log } = t.state;
  const first = entries.findIndex(({ index, term }) => !hasMatchingPrevious(log, index, term));
  return first === -1 ? [] : entries.slice(first);
}

/**
 * "Reply false if log doesn't contain an entry at prevLogIndex whose term matches prevLogTerm"
 * (Figure 3.1). "The follower can include the term of the conflicting entry and the first index it
 * stores for that term", so that the leader skips the whole term (§3.5).
 */
function rejectAppendEntries(t: Transition, message: AppendEntriesRequest): void {
  const { log } = t.state;
  const { prevLogIndex } = message;
  const isShort = prevLogIndex > lastIndex(log);
  const conflictTerm = isShort ? 0 : termAt(log, prevLogIndex);
  const conflictIndex = isShort ? lastIndex(log) + 1 : firstIndexOfTerm(log, conflictTerm);
  const reply = { ...envelope(t, message.from), prevLogIndex, conflictTerm, conflictIndex };
  send(t, { kind: "append-entries-rejected", ...reply });
}

/**
 * Follows the leader, and commits up to `leaderCommit`. That is safe without a consistency check,
 * because the leader names only entries that this server has acknowledged.
 */
export function handleHeartbeatRequest(t: Transition, message: HeartbeatRequest): void {
  if (message.leaderCommit > lastIndex(t.state.log)) {
    return ignore(t, "impossible-commit", `entry ${message.leaderCommit} was never acknowledged`);
  }
  if (!hearLeader(t, message.from, leaseRequestOf(message))) return;
  commitUpTo(t, message.leaderCommit);
  const { from } = message;
  const context = roundOf(from, message.context);
  send(t, { kind: "heartbeat-response", ...envelope(t, from), context });
}
