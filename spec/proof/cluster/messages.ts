/**
 * What is true of a message when it leaves its host, and ever after. There is no set of messages in
 * flight: any true one may reach any server, at any time and any number of times.
 */
import type { LogIndex, Message, PersistEffect, ServerId, Term } from "../../../kernel/index.ts";
import { all, at } from "../../statement/logic.ts";
import type { Core, History, View } from "../model/core.ts";
import { areVoters, isEntry } from "./link.ts";

function isOfLeader(model: Core, leaderTerm: Term, index: LogIndex, term: Term): boolean {
  return (
    model.hasLeader(leaderTerm) &&
    leaderTerm >= 0 &&
    index >= 0 &&
    index <= model.last(leaderTerm) &&
    model.entry(leaderTerm, index).term === term
  );
}

function mayCommit(model: Core, term: Term, index: LogIndex): boolean {
  return index <= 0 || model.isCommitted(term, index);
}

/**
 * Whether what `message` says is true of the cluster. Kinds of message that have no case here are
 * not constrained by it, and may even be made up.
 */
export function isTrue(model: Core, message: Message): boolean {
  const { from, term } = message;
  switch (message.kind) {
    case "request-vote-request":
      return (
        term >= 0 &&
        message.lastLogIndex >= 0 &&
        message.lastLogTerm >= 0 &&
        model.requested(from, term, message.lastLogIndex, message.lastLogTerm)
      );
    case "request-vote-response":
      return !message.voteGranted || (term >= 0 && model.voted(from, term, message.to));
    case "append-entries-request":
      return (
        isOfLeader(model, term, message.prevLogIndex, message.prevLogTerm) &&
        mayCommit(model, term, message.leaderCommit) &&
        message.prevLogIndex + message.entries.length <= model.last(term) &&
        all(0, message.entries.length, (offset) => {
          const index = message.prevLogIndex + 1 + offset;
          return isEntry(model.entry(term, index), index, at(message.entries, offset));
        })
      );
    case "append-entries-accepted":
      return term >= 0 && message.matchIndex <= model.stored(from, term);
    case "append-entries-rejected":
      return message.prevLogIndex <= model.last(term);
    case "heartbeat-request":
      return (
        term >= 0 &&
        model.hasLeader(term) &&
        mayCommit(model, term, message.leaderCommit) &&
        message.leaderCommit <= model.stored(message.to, term)
      );
    case "install-snapshot-request": {
      const { lastIndex, lastTerm, configuration } = message.snapshot;
      return (
        isOfLeader(model, term, lastIndex, lastTerm) &&
        mayCommit(model, term, lastIndex) &&
        areVoters(model.entry(term, lastIndex), configuration)
      );
    }
    default:
      return true;
  }
}

/** Whether `message` is true once the write of the view `view` of server `id` has ended. */
export function isPromised(id: ServerId, view: View, message: Message): boolean {
  if (message.from !== id || message.term !== view.term || message.term < 0) return false;
  switch (message.kind) {
    case "request-vote-request":
      return (
        view.promise === "ask" &&
        message.lastLogIndex >= 0 &&
        message.lastLogTerm >= 0 &&
        message.lastLogIndex + 1 === view.last &&
        message.lastLogTerm === view.lastTerm
      );
    case "request-vote-response":
      return view.promise === "grant" && message.to === view.vote;
    case "append-entries-accepted":
      return view.promise === "take" && message.matchIndex < view.upTo;
    default:
      return false;
  }
}

type Written = Pick<PersistEffect, "currentTerm" | "lastIndex" | "lastTerm">;

/**
 * Whether a `persisted` event reports a write that is durable. That stays true, so the event may
 * come at any later time, or twice.
 */
export function hasEnded(model: Core, id: ServerId, write: Written): boolean {
  const { currentTerm, lastIndex, lastTerm } = write;
  return (
    currentTerm <= model.termOnDisk(id) &&
    lastTerm <= currentTerm &&
    (lastTerm !== currentTerm || lastTerm < 1 || lastIndex <= model.stored(id, lastTerm))
  );
}

/** If this is a message that only leaders send, its sender has led its term. */
export function isFromTrueLeader({ hasLed }: Pick<History, "hasLed">, message: Message): boolean {
  const { kind, from, term } = message;
  const isOfLeader =
    kind === "append-entries-request" ||
    kind === "heartbeat-request" ||
    kind === "install-snapshot-request";
  return !isOfLeader || hasLed(from, term);
}
