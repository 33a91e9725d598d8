/**
 * Says beforehand whether the kernel will replace its log by a leader's snapshot. The driver cannot
 * try the step and drop its result: the theorem assumes that each step gets the last state.
 */
import {
  hasEntry,
  type InstallSnapshotRequest,
  type ServerId,
  type State,
  validateMessage,
} from "../../kernel/index.ts";

/** Whether the server `id` would get the effect `install-snapshot` from `message` in `state`. */
export function wouldInstall(id: ServerId, state: State, message: InstallSnapshotRequest): boolean {
  if (validateMessage(message) !== null || message.to !== id || message.from === id) return false;
  const { term, from, snapshot } = message;
  const isFromLeader =
    term > state.currentTerm || (term === state.currentTerm && (state.leaderId ?? from) === from);
  const isKnown = hasEntry(state.log, snapshot.lastIndex, snapshot.lastTerm);
  return isFromLeader && snapshot.lastIndex > state.commitIndex && !isKnown;
}
