/**
 * The claims are excused by news of a later term, by a rival, and by a leader's messages. A kernel
 * that made those up could stall a cluster, and be excused for ever. So each step of each server,
 * from the first on, must be one that `inventsNoExcuse`.
 */
import type { Effect } from "../../../kernel/index.ts";
import { each, leads } from "../log-words.ts";
import { hearsALeader, isOfALeader, isPreVote, termOfSender } from "./messages.ts";
import { isInOffice } from "./office.ts";
import type { Step } from "./rounds.ts";

export function inventsNoExcuse(step: Omit<Step, "id">): boolean {
  const { event, state, next, effects } = step;
  const heard = event.kind === "message" ? event.message : null;
  const knownTerm = Math.max(state.currentTerm, heard === null ? 0 : termOfSender(heard));
  const mayCampaign =
    event.kind === "election-timeout" ||
    event.kind === "campaign" ||
    heard?.kind === "timeout-now-request";
  const countsPreVotes = state.role.kind === "pre-candidate" && heard !== null && isPreVote(heard);
  const elects = next.role.kind === "candidate" && next.currentTerm === knownTerm + 1;
  return (
    // Only an election begins a term.
    (next.currentTerm <= knownTerm || (elects && (mayCampaign || countsPreVotes))) &&
    // Only a leader's message gives contact.
    (state.leaderContact || !next.leaderContact || hearsALeader(state, event)) &&
    each(effects, (effect) => isTruthful(step, effect))
  );
}

/** A message names no term that its sender has not reached, and no role that it does not have. */
export function isTruthful({ next }: Pick<Step, "next">, effect: Effect): boolean {
  if (effect.kind !== "send" && effect.kind !== "send-snapshot") return true;
  const { message } = effect;
  return (
    termOfSender(message) <= next.currentTerm &&
    (!isOfALeader(message) || leads(next)) &&
    (message.kind !== "request-vote-request" || next.role.kind === "candidate") &&
    (message.kind !== "timeout-now-request" || !isInOffice(next))
  );
}
