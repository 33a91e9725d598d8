/**
 * Limits on the values that a step creates. A value outside them could keep the server from
 * starting again, or overflow a number.
 */
import type { Effect, Message, State } from "../../kernel/index.ts";
import { requestIn } from "./leases.ts";
import type { Step } from "./rules.ts";
import { type Clauses, last, latest, leads, messageOf } from "./terms.ts";
import { isSound } from "./well-formed.ts";

export function valueRules({ config, s, event, n }: Step): Clauses {
  const m = messageOf(event);
  const promise = n.leasePromise ?? 0;
  return {
    // §3.4
    voteHasAName: n.votedFor !== "" || s.votedFor === "" || config.id === "",
    // §6.4.1: a new promise is exactly as long as a leader asked for. An invented length would hold
    // up elections, because a restarted server waits for as long as it has stored.
    promiseWasAskedFor:
      promise === 0 ||
      promise === s.leasePromise ||
      (promise > (s.leasePromise ?? 0) && promise === requestIn(m)),
    // §4.1
    changeIsWellFormed:
      latest(n).index <= last(s) ||
      !leads(n) ||
      !isSound(latest(s).configuration) ||
      isSound(latest(n).configuration),
    // §3.3. This clause keeps terms from jumping towards 2^53, where JavaScript rounds.
    termRisesByOne: n.currentTerm <= Math.max(s.currentTerm, m?.term ?? 0) + 1,
    // §3.5. Likewise for indexes. A batch is bounded by `commandsAreAppendedWhole` instead.
    logGrowsByOne: !leads(n) || event.kind === "propose-batch" || last(n) <= last(s) + 1,
  };
}

/** The same for the numbers in each effect of a step, other than its write. */
export function effectValueRules({ event, n }: Step, effect: Effect): Clauses {
  const m = messageOf(event);
  const out = effect.kind === "send" || effect.kind === "send-snapshot" ? effect.message : null;
  return {
    // §3.3, §9.6
    termIsReal: out === null || out.term <= n.currentTerm || proposesATerm(n, m, out),
    // §3.3
    numbersAreWellFormed: out === null || hasCounts(out),
    // §3.5
    conflictIsInTheLog:
      out?.kind !== "append-entries-rejected" ||
      (out.conflictIndex <= last(n) + 1 && out.conflictTerm <= n.currentTerm),
    // §6.4.1. The theorem does not need it: a longer delay would hold back an election.
    delayWasAskedFor:
      effect.kind !== "reset-timer" ||
      effect.atLeast === undefined ||
      (effect.timer !== "heartbeat" && effect.atLeast <= (requestIn(m) ?? 0)),
  };
}

/** Whether `out` is a PreVote message that only proposes a term. Nobody adopts such a term. */
function proposesATerm(n: State, m: Message | null, out: Message): boolean {
  if (out.kind === "pre-vote-request") return out.term === n.currentTerm + 1;
  return out.kind === "pre-vote-response" && out.voteGranted && out.term === m?.term;
}

/** Whether the terms and indexes in a message are ones that a server can have. */
export function hasCounts(m: Message): boolean {
  if (m.term < 0) return false;
  switch (m.kind) {
    case "pre-vote-request":
    case "request-vote-request":
      return m.lastLogIndex >= 0 && m.lastLogTerm >= 0;
    case "pre-vote-response":
    case "request-vote-response":
      return m.removedAt === undefined || m.removedAt > 0;
    case "append-entries-request":
      return (
        m.prevLogIndex >= 0 &&
        m.leaderCommit >= 0 &&
        m.prevLogTerm >= 0 &&
        m.prevLogTerm <= m.term &&
        (m.prevLogIndex === 0) === (m.prevLogTerm === 0)
      );
    case "append-entries-accepted":
      return m.matchIndex >= 0;
    case "append-entries-rejected":
      return m.prevLogIndex >= 0 && m.conflictTerm >= 0 && m.conflictIndex >= 0;
    case "heartbeat-request":
      return m.leaderCommit >= 0;
    case "install-snapshot-request":
      return m.snapshot.lastIndex > 0 && m.snapshot.lastTerm > 0 && m.snapshot.lastTerm <= m.term;
    case "read-index-response":
      return m.index >= 0;
    default:
      return true;
  }
}
