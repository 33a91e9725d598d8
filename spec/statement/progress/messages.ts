/** What a message says about its sender. */
import type { Event, Message, State, Term } from "../../../kernel/index.ts";

export const isOfALeader = ({ kind }: Message): boolean =>
  kind === "append-entries-request" ||
  kind === "heartbeat-request" ||
  kind === "install-snapshot-request" ||
  kind === "timeout-now-request";

/** Whether the event is a message of a leader whose term is not over for a server in `state`. */
export const hearsALeader = (state: State, event: Event): boolean =>
  event.kind === "message" && isOfALeader(event.message) && event.message.term >= state.currentTerm;

export const isPreVote = (it: Message): boolean =>
  it.kind === "pre-vote-response" && it.voteGranted;

/** A pre-vote and the request for it only propose a term. Other messages have their sender's. */
export function termOfSender(message: Message): Term {
  return isPreVote(message) || message.kind === "pre-vote-request" ? 0 : message.term;
}
