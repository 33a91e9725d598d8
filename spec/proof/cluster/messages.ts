/**
 * What is true of a message when it leaves its host, and ever after. There is no set of messages in
 * flight: any true one may reach any server, at any time and any number of times.
 */
import type {
  Event,
  LogIndex,
  Message,
  PersistEffect,
  ServerId,
  Term,
} from "../../../kernel/index.ts";
import { all, at } from "../../statement/logic.ts";
import type { Core, View } from "../model/core.ts";
import { areVoters, isEntry } from "./link.ts";

function isOfLeader(g: Core, leaderTerm: Term, index: LogIndex, term: Term): boolean {
  return (
    g.hasLeader(leaderTerm) &&
    leaderTerm >= 0 &&
    index >= 0 &&
    index <= g.last(leaderTerm) &&
    g.entry(leaderTerm, index).term === term
  );
}

function mayCommit(g: Core, term: Term, index: LogIndex): boolean {
  return index <= 0 || g.isCommitted(term, index);
}

/**
 * Whether what `m` says is true of the cluster. Kinds of message that have no case here are not
 * constrained by it, and may even be made up.
 */
export function isTrue(g: Core, m: Message): boolean {
  const { from, term } = m;
  switch (m.kind) {
    case "request-vote-request":
      return (
        term >= 0 &&
        m.lastLogIndex >= 0 &&
        m.lastLogTerm >= 0 &&
        g.requested(from, term, m.lastLogIndex, m.lastLogTerm)
      );
    case "request-vote-response":
      return !m.voteGranted || (term >= 0 && g.voted(from, term, m.to));
    case "append-entries-request":
      return (
        isOfLeader(g, term, m.prevLogIndex, m.prevLogTerm) &&
        mayCommit(g, term, m.leaderCommit) &&
        m.prevLogIndex + m.entries.length <= g.last(term) &&
        all(0, m.entries.length, (k) => {
          const index = m.prevLogIndex + 1 + k;
          return isEntry(g.entry(term, index), index, at(m.entries, k));
        })
      );
    case "append-entries-accepted":
      return term >= 0 && m.matchIndex <= g.stored(from, term);
    case "append-entries-rejected":
      return m.prevLogIndex <= g.last(term);
    case "heartbeat-request":
      return (
        term >= 0 &&
        g.hasLeader(term) &&
        mayCommit(g, term, m.leaderCommit) &&
        m.leaderCommit <= g.stored(m.to, term)
      );
    case "install-snapshot-request": {
      const { lastIndex, lastTerm, configuration } = m.snapshot;
      return (
        isOfLeader(g, term, lastIndex, lastTerm) &&
        mayCommit(g, term, lastIndex) &&
        areVoters(g.entry(term, lastIndex), configuration)
      );
    }
    default:
      return true;
  }
}

/** Whether `m` is true once the write of the view `b` of server `id` has ended. */
export function isPromised(id: ServerId, b: View, m: Message): boolean {
  if (m.from !== id || m.term !== b.term || m.term < 0) return false;
  switch (m.kind) {
    case "request-vote-request":
      return (
        b.promise === "ask" &&
        m.lastLogIndex >= 0 &&
        m.lastLogTerm >= 0 &&
        m.lastLogIndex + 1 === b.last &&
        m.lastLogTerm === b.lastTerm
      );
    case "request-vote-response":
      return b.promise === "grant" && m.to === b.vote;
    case "append-entries-accepted":
      return b.promise === "take" && m.matchIndex < b.upTo;
    default:
      return false;
  }
}

type Written = Pick<PersistEffect, "currentTerm" | "lastIndex" | "lastTerm">;

/**
 * Whether a `persisted` event reports a write that is durable. That stays true, so the event may
 * come at any later time, or twice.
 */
export function hasEnded(g: Core, id: ServerId, write: Written): boolean {
  const { currentTerm, lastIndex, lastTerm } = write;
  return (
    currentTerm <= g.termOnDisk(id) &&
    lastTerm <= currentTerm &&
    (lastTerm !== currentTerm || lastTerm < 1 || lastIndex <= g.stored(id, lastTerm))
  );
}

/**
 * Whether server `id` can get `event`: a message must be true, and a `persisted` must report a
 * write that has ended. Other events are not constrained here.
 */
export function mayHappen(g: Core, id: ServerId, event: Event): boolean {
  if (event.kind === "message") return isTrue(g, event.message);
  return event.kind !== "persisted" || hasEnded(g, id, event);
}
