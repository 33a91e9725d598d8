/** Which messages a server takes from a peer that is no member. */

import type { Message, ServerId, State } from "../../kernel/index.ts";
import { configurationOf, isMember } from "../../kernel/index.ts";
import type { View } from "../base/view.ts";
import type { PeerRegistry } from "../interfaces/store.ts";

/**
 * Why the message of a non-member is dropped, as the name of a counter; null if it is taken. The
 * sender's certificate may be valid, because a removal revokes none. Raft tolerates the loss.
 *
 * A server whose removal is committed is ignored, except that it is told of its removal.
 *
 * Any other sender may be a new member that this server has not heard of, and may be the leader
 * or candidate that this server needs. So its message of a later term is taken, but only while
 * there is no leader: a leader that still hears a quorum, and servers that hear it, need no
 * other.
 */
export function nonMemberReason(
  { config, state }: View,
  { isRemoved }: Pick<PeerRegistry, "isRemoved">,
  message: Message,
): "ignored_removed_sender" | "ignored_unknown_sender" | null {
  const { preVote, checkQuorum } = config;
  const { kind, from, term } = message;
  const isLed = state.role.kind === "leader" || state.leaderContact;
  // These change nothing here, and the answer tells the sender that it was removed.
  if (kind === "pre-vote-request") return null;
  if (kind === "request-vote-request" && isRemoved(from)) {
    if (term < state.currentTerm || (checkQuorum && isLed && !message.leadershipTransfer))
      return null;
  }
  // A leader that removed itself ends with a leadership transfer (§4.2.2).
  const isTransfer = kind === "timeout-now-request" && from === state.leaderId;
  const isMissing = !isMember(configurationOf(state), from);
  if (isRemoved(from) && isMissing && !isTransfer) return "ignored_removed_sender";
  if (term <= state.currentTerm || !preVote || !checkQuorum) return null;
  return isLed && !isKnown(state, from) ? "ignored_unknown_sender" : null;
}

/** Whether any configuration that this server knows names `id`. */
function isKnown(state: State, id: ServerId): boolean {
  if (isMember(configurationOf(state), id)) return true;
  return state.configurations.some(({ configuration }) => isMember(configuration, id));
}
