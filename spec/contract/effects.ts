/** What a step may tell its host to do, and in which order. */
import type { Effect, LogIndex, Message, Term } from "../../kernel/index.ts";
import { at } from "../statement/logic.ts";
import { follows, type Step, tookEntries } from "./rules.ts";
import { areInLog, type Clauses, has, isBaseOf, last, leads, messageOf, termAt } from "./terms.ts";

/** The rules for each effect of a step, except its write. That comes first: see `writeRules`. */
export function effectRules(step: Step, effect: Effect): Clauses {
  const { config, s, event, n } = step;
  const m = messageOf(event);
  const out = effect.kind === "send" || effect.kind === "send-snapshot" ? effect.message : null;
  const waits = effect.kind === "send" && !effect.early;
  return {
    // §3.8: a step has one write at most. A crash between two could forget a vote, or invent one.
    // The theorem does not need it: the kernel's cases show it apart. Checks in Node use it.
    oneWrite: effect.kind !== "persist",
    // §3.3
    senderIsTrue: out === null || out.from === config.id,
    ...promises(step, out, waits),
    ...ofLeader(step, out),
    // §3.5. Only progress needs this rule: a rejection answers the AppendEntries of this step.
    rejectionNamesTheRequest:
      out?.kind !== "append-entries-rejected" ||
      (m?.kind === "append-entries-request" &&
        follows(n, m) &&
        out.term === m.term &&
        out.prevLogIndex <= m.prevLogIndex),
    // §3.5
    appliesWhatIsCommitted:
      effect.kind !== "apply" ||
      (effect.entries.length > 0 &&
        at(effect.entries, 0).index > s.commitIndex &&
        at(effect.entries, 0).index + effect.entries.length - 1 <= n.commitIndex &&
        areInLog(n, at(effect.entries, 0).index, effect.entries)),
    // §5.1
    installsItsBase: effect.kind !== "install-snapshot" || isBaseOf(n, effect.snapshot),
  };
}

/**
 * The rules for messages that promise something. Each must wait for the step's write, or a crash
 * could undo what it has promised (§3.8).
 */
function promises({ s, event, n }: Step, out: Message | null, waits: boolean): Clauses {
  const m = messageOf(event);
  const lastTerm = (): Term => termAt(n, last(n));
  const isOfTerm = waits && out?.term === n.currentTerm;
  return {
    // §3.4, §3.6.1
    voteIsJustified:
      out?.kind !== "request-vote-response" ||
      !out.voteGranted ||
      (m?.kind === "request-vote-request" &&
        isOfTerm &&
        out.to === m.from &&
        n.votedFor === m.from &&
        n.currentTerm === m.term &&
        (m.lastLogTerm > lastTerm() ||
          (m.lastLogTerm === lastTerm() && m.lastLogIndex >= last(n)))),
    // §3.4, §3.6.1
    requestNamesTheLog:
      out?.kind !== "request-vote-request" ||
      (isOfTerm &&
        n.role.kind === "candidate" &&
        n.currentTerm > s.currentTerm &&
        out.lastLogIndex === last(n) &&
        out.lastLogTerm === lastTerm()),
    // §3.5, §5.1
    acknowledgementIsTrue:
      out?.kind !== "append-entries-accepted" ||
      (isOfTerm &&
        out.to === m?.from &&
        (m.kind === "append-entries-request"
          ? tookEntries(s, n, m) && out.matchIndex <= m.prevLogIndex + m.entries.length
          : m.kind === "install-snapshot-request" &&
            follows(n, m) &&
            out.matchIndex <= n.commitIndex)),
  };
}

/** The rules for a leader's messages, which may leave before the step's write (§10.2.1). */
function ofLeader({ n, past }: Step, out: Message | null): Clauses {
  const isLeaders = leads(n) && out?.term === n.currentTerm;
  return {
    // §3.5
    entriesAreTheLeaders:
      out?.kind !== "append-entries-request" ||
      (isLeaders &&
        has(n, out.prevLogIndex, out.prevLogTerm) &&
        areInLog(n, out.prevLogIndex + 1, out.entries) &&
        out.leaderCommit <= n.commitIndex),
    // §3.5: a heartbeat has no consistency check, so it commits only what its addressee has stored.
    heartbeatCommitsOnlyWhatMatches:
      out?.kind !== "heartbeat-request" ||
      (isLeaders &&
        out.leaderCommit <= n.commitIndex &&
        (out.leaderCommit === 0 || out.leaderCommit <= past.stored(out.to, out.term))),
    // §5.1
    snapshotIsTheLeaders:
      out?.kind !== "install-snapshot-request" ||
      (isLeaders && out.snapshot.lastIndex > 0 && isBaseOf(n, out.snapshot)),
  };
}

/**
 * The order of effects. The state machine has applied the entries up to `applied` when it gets
 * `effect`. That is the commit index before the first effect of a step.
 */
export function orderRules(applied: LogIndex, effect: Effect): Clauses {
  return {
    // §3.5: each entry once, and in order.
    appliesInOrder:
      effect.kind !== "apply" ||
      (effect.entries.length > 0 && at(effect.entries, 0).index === applied + 1),
    // §5.1
    snapshotIsAhead: effect.kind !== "install-snapshot" || effect.snapshot.lastIndex > applied,
  };
}

/** After a step's last effect, the state machine has been given every committed entry. */
export function finalRules({ n }: Step, applied: LogIndex): Clauses {
  // §3.5
  return { appliesAllThatIsCommitted: applied === n.commitIndex };
}
