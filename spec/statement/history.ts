/**
 * What has happened in a cluster so far, for the properties of `cluster.ts` that look back. Only
 * those properties read this record, so it forbids no event.
 */
import type { Configuration, Event, LogIndex, ServerId, State, Term } from "../../kernel/index.ts";
import { appendsAt, appendsProposedChanges, appendsProposedCommands } from "./entries.ts";
import { base, entry, last, leads } from "./log-words.ts";
import { bringsSnapshot } from "./snapshots.ts";
import { hasSoundNames } from "./valid-starts.ts";

export interface History {
  /** The members on the first disk of each server. */
  readonly firstMembers: (id: ServerId) => Configuration;
  /** Whether `hasSoundNames` holds of the first members of each server that has ever started. */
  readonly areFirstMembersSound: boolean;
  /** Whether the host of `id` has stored the bytes of a snapshot that ends at `index`. */
  readonly hasSnapshot: (id: ServerId, index: LogIndex) => boolean;
  /** Whether `appendsProposedCommands` holds of each step so far. */
  readonly areCommandsAppendedOnce: boolean;
  /** The same for `appendsProposedChanges`. */
  readonly areChangesProposed: boolean;
  /** Whether a leader has appended an entry with this index and term. */
  readonly wasAppended: (index: LogIndex, term: Term) => boolean;
  readonly hasLed: (id: ServerId, term: Term) => boolean;
  /** Whether any server has had a configuration entry at this index, and has committed it. */
  readonly isChangeCommitted: (index: LogIndex) => boolean;
}

export function firstHistory(firstMembers: (id: ServerId) => Configuration): History {
  return {
    firstMembers,
    areFirstMembersSound: true,
    hasSnapshot: () => false,
    areCommandsAppendedOnce: true,
    areChangesProposed: true,
    wasAppended: () => false,
    hasLed: () => false,
    isChangeCommitted: () => false,
  };
}

export function withStart(history: History, id: ServerId): History {
  const isSound = hasSoundNames(history.firstMembers(id));
  return { ...history, areFirstMembersSound: history.areFirstMembersSound && isSound };
}

/** The history after `event` has taken the server `id` from `state` to `next`. */
export function withStep(
  history: History,
  id: ServerId,
  state: State,
  event: Event,
  next: State,
): History {
  return {
    ...history,
    hasSnapshot: (server, index) =>
      (server === id && bringsSnapshot(event, index)) || history.hasSnapshot(server, index),
    areCommandsAppendedOnce:
      history.areCommandsAppendedOnce && appendsProposedCommands(state, event, next),
    areChangesProposed: history.areChangesProposed && appendsProposedChanges(state, event, next),
    wasAppended: (index, term) =>
      appendsAt(state, next, index, term) || history.wasAppended(index, term),
    hasLed: (server, term) =>
      (server === id && leads(next) && term === next.currentTerm) || history.hasLed(server, term),
    isChangeCommitted: (index) =>
      hasCommittedChange(next, index) || history.isChangeCommitted(index),
  };
}

function hasCommittedChange(state: State, index: LogIndex): boolean {
  const isCommitted = index > base(state) && index <= Math.min(state.commitIndex, last(state));
  return isCommitted && entry(state, index).payload.kind === "configuration";
}
