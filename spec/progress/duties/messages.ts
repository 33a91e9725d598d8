/** Which messages are well-formed, so that a server must accept them, and which it may send. */

import type { Effect, Entry, Message, ReadName, ServerId } from "../../../kernel/index.ts";
import { requestIn } from "../../contract/leases.ts";
import { waitingIn } from "../../contract/reads.ts";
import { type Clauses, each, messageOf } from "../../contract/terms.ts";
import { hasCounts } from "../../contract/values.ts";
import { hasSoundChanges } from "../../contract/well-formed.ts";
import { all, at, sum, sumsAreExact } from "../../statement/logic.ts";
import { isUpToDate } from "../../statement/progress/contenders.ts";
import { isOfALeader } from "../../statement/progress/messages.ts";
import { isStart, readsIn, type Scene, sent } from "../terms.ts";

/** The message of the event, if it is for this server and its numbers are possible. */
export function arrived({ config: { id }, event }: Scene): Message | null {
  const m = messageOf(event);
  return m !== null && m.to === id && m.from !== id && m.from !== "" && hasCounts(m) ? m : null;
}

export const haveOrigins = (reads: readonly ReadName[]): boolean =>
  each(reads, (it) => it.origin !== "");

/** Whether the lists in a message are as its receiver demands. */
export function hasSoundLists(m: Message): boolean {
  if (m.kind === "heartbeat-request" || m.kind === "heartbeat-response")
    return haveOrigins(m.context);
  if (m.kind !== "append-entries-request") return hasSoundChanges(m);
  const { entries } = m;
  return (
    all(0, entries.length, (k) => at(entries, k).index === m.prevLogIndex + 1 + k) &&
    each(entries, ({ term }) => term >= 1 && term >= m.prevLogTerm && term <= m.term) &&
    all(0, entries.length, (j) => all(0, j, (i) => at(entries, i).term <= at(entries, j).term)) &&
    hasSoundChanges(m)
  );
}

/** The characters of the commands in the first `count` of `entries`. */
export function charsIn(entries: readonly Entry[], count: number): number {
  return sum(0, count, (k) => {
    const { payload } = at(entries, k);
    return payload.kind === "command" ? payload.command.length : 0;
  });
}

/** Whether the event calls for `out`. It does not say how many such messages may leave. */
function hasACause({ s, event }: Scene, out: Message): boolean {
  const m = messageOf(event);
  switch (out.kind) {
    case "pre-vote-request":
      return isStart(event);
    case "pre-vote-response":
      return m?.kind === "pre-vote-request" && out.to === m.from;
    case "request-vote-response":
      return m?.kind === "request-vote-request" && out.to === m.from;
    case "heartbeat-request":
      return event.kind === "heartbeat-timeout" || readsIn(event) + waitingIn(s).length > 0;
    case "heartbeat-response":
      if (m === null || out.to !== m.from) return false;
      return m.kind === "heartbeat-request" || (isOfALeader(m) && m.term < s.currentTerm);
    case "append-entries-request":
      return out.entries.length > 0 || m?.kind === "heartbeat-response";
    case "read-index-request":
      return event.kind === "heartbeat-timeout" || event.kind === "read";
    default:
      return true;
  }
}

/**
 * The duties for each effect of a step. Above all, each message has a cause. The contract, not a
 * duty, bounds the numbers in a message, and demands that sent entries are the log's.
 */
export function effectDuties(scene: Scene, effect: Effect): Clauses {
  const { config, s, event } = scene;
  const [m, out] = [messageOf(event), sent(effect)];
  const hasContext = out?.kind === "heartbeat-request" || out?.kind === "heartbeat-response";
  return {
    contextIsWellFormed: !hasContext || haveOrigins(out.context),
    messageHasACause: out === null || hasACause(scene, out),
    batchKeepsItsLimit:
      out?.kind !== "append-entries-request" || out.entries.length <= config.maxEntriesPerMessage,
    batchKeepsItsChars:
      out?.kind !== "append-entries-request" ||
      out.entries.length <= 1 ||
      !sumsAreExact() ||
      charsIn(out.entries, out.entries.length) <= config.maxCharsPerMessage,
    preVoteWasAskedFor:
      out?.kind !== "pre-vote-response" ||
      !out.voteGranted ||
      (m?.kind === "pre-vote-request" &&
        out.to === m.from &&
        out.term === m.term &&
        isUpToDate(s, m.lastLogIndex, m.lastLogTerm)),
    promiseIsItsTimeout:
      out?.kind !== "heartbeat-request" ||
      isPlain(config.id, out.context) ||
      (config.leaseReads && requestIn(out) === (config.minimumElectionTimeout ?? 0)),
    refusalRedirects:
      effect.kind !== "reject" || effect.request !== event.kind || effect.leaderId === s.leaderId,
  };
}

/** Whether a heartbeat of `leader` with this context cannot be taken to ask for a lease promise. */
export function isPlain(leader: ServerId, context: readonly ReadName[]): boolean {
  return context.length < 2 || at(context, context.length - 1).origin !== leader;
}
