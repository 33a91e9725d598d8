/** What the clauses of progress may assume of a message, since the cluster is safe. */
import type { LogIndex, Message, State, Term } from "../../kernel/index.ts";
import { base, each, has, last, leads } from "../contract/terms.ts";

/**
 * Whether a leader's message, of no earlier term than `s`, is consistent with its receiver `s`. For
 * example, it contradicts no entry that `s` has committed. `match` is the last index that `s` has
 * acknowledged in the message's term.
 */
export function fitsItsReceiver(s: State, m: Message, match: LogIndex): boolean {
  const agrees = (index: LogIndex, term: Term): boolean => index < base(s) || has(s, index, term);
  const keeps = (index: LogIndex, term: Term): boolean =>
    index > s.commitIndex || agrees(index, term);
  if (m.term === s.currentTerm && s.leaderId !== null && s.leaderId !== m.from) return false;
  if (m.kind === "heartbeat-request") return m.leaderCommit <= last(s);
  if (m.kind === "install-snapshot-request")
    return keeps(m.snapshot.lastIndex, m.snapshot.lastTerm);
  return (
    m.kind !== "append-entries-request" ||
    ((m.prevLogIndex > match || agrees(m.prevLogIndex, m.prevLogTerm)) &&
      each(m.entries, ({ index, term }) => keeps(index, term)))
  );
}

/** Whether `m`, if it answers the leader `s` in its term, names no index beyond the log of `s`. */
export function fitsItsLeader(s: State, m: Message): boolean {
  if (!leads(s) || m.term !== s.currentTerm) return true;
  if (m.kind === "append-entries-accepted") return m.matchIndex <= last(s);
  return m.kind !== "append-entries-rejected" || m.prevLogIndex <= last(s);
}
