/**
 * What has happened in a cluster so far, for the properties of `cluster.ts` that look back. Only
 * those properties read this record, so it forbids no event.
 */
import type { Configuration, Event, LogIndex, ServerId, State } from "../../kernel/index.ts";
import { appendsProposedCommands } from "./entries.ts";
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
}

export function firstHistory(firstMembers: (id: ServerId) => Configuration): History {
  return {
    firstMembers,
    areFirstMembersSound: true,
    hasSnapshot: () => false,
    areCommandsAppendedOnce: true,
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
  };
}
