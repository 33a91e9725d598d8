/**
 * How a server learns that it was removed while it was away. The leader sends it nothing any more,
 * so it hears no leader, and asks for votes (thesis §4.2.3). Every refusal tells it since when it
 * is no member. It still campaigns, because it may have been added again since.
 * TLA+: RefuseRemoved, SendPreVoteRequest.
 */
import { configurationAt, latestConfiguration } from "./configuration.ts";
import type { Message } from "./messages.ts";
import { isMember } from "./quorum.ts";
import type { State } from "./state.ts";
import type { Transition } from "./transition.ts";
import type { LogIndex, ServerId } from "./types.ts";

/**
 * The field that tells `id` of its removal when it is refused a vote: the index of the last
 * committed configuration, if `id` is no member of it. No decision of the protocol may depend on
 * this field, because a later configuration may have added `id` again.
 */
export function removalOf(
  { configurations, commitIndex }: State,
  id: ServerId,
): { readonly removedAt?: LogIndex } {
  const { index, configuration } = configurationAt(configurations, commitIndex);
  return index === 0 || isMember(configuration, id) ? {} : { removedAt: index };
}

/**
 * Tells the host if a peer knows that this server was removed. A removal before this server's
 * latest configuration is disregarded, because that peer may only lag. The term of the message does
 * not matter: a committed configuration stays committed.
 */
export function noticeRemoval(t: Transition, message: Message): void {
  if (message.kind !== "pre-vote-response" && message.kind !== "request-vote-response") return;
  const { removedAt: index } = message;
  if (index === undefined || index < latestConfiguration(t.state).index) return;
  t.effects.push({ kind: "removed", index });
}
