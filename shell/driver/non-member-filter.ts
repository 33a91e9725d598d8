/**
 * Drops messages from non-members. Their certificates may be valid, because a removal revokes none.
 * Dropping a message is always safe: Raft tolerates message loss.
 */
import {
  configurationOf,
  isMember,
  type KernelConfig,
  type Message,
  type ServerId,
  type State,
} from "../../kernel/index.ts";

/**
 * Why a message is dropped, as the name of a counter; null if it is heard.
 *
 * - A server whose removal is committed is ignored, except that it is told so.
 * - Any other server may be a new member that this server has not heard of. Its leader or candidate
 *   may be one that it needs. So it is heard, but only if there is no leader: a leader that
 *   still hears a quorum, and servers that hear it, need no other.
 */
export function nonMemberReason(
  { preVote, checkQuorum }: KernelConfig,
  state: State,
  message: Message,
  isRemoved: (id: ServerId) => boolean,
): "ignored_removed_sender" | "ignored_unknown_sender" | null {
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
