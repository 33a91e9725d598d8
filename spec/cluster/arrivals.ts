/** What the clauses of progress may assume of a message, since the cluster is safe. */
import type { LogIndex, Message, State, Term } from "../../kernel/index.ts";
import { base, each, has, last, leads } from "../contract/terms.ts";

/** For a leader's message to `s` that is not stale. `s` has acknowledged `match` in that term. */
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

/** For any message: no answer of a leader's term names an index beyond its log. */
export function fitsItsLeader(s: State, m: Message): boolean {
  if (!leads(s) || m.term !== s.currentTerm) return true;
  if (m.kind === "append-entries-accepted") return m.matchIndex <= last(s);
  return m.kind !== "append-entries-rejected" || m.prevLogIndex <= last(s);
}
