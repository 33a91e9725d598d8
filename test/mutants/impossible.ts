/**
 * Impossible input: sound messages that no correct server would send to a server in this state,
 * such as those of a second leader in the same term, and reports that no host would make. No search
 * meets them, because all its servers are correct. A server must ignore them.
 */
import {
  baseIndex,
  configurationOf,
  type Event,
  isVoter,
  kernelConfig,
  type LogIndex,
  lastIndex,
  type Message,
  recover,
  type State,
  termAt,
} from "../../kernel/index.ts";
import type { Kernel } from "../../model-checker/raft/model/kernel.ts";
import type { Receipt } from "./malformed.ts";

type Body<M = Message> = M extends Message ? Omit<M, "from" | "to" | "term"> : never;

/** Members whom nobody knows. */
const STRANGER = "stranger";
const strangers = { voters: [STRANGER], outgoingVoters: [], learners: [] };

/** Whatever else a leader of the same term might send. */
function fromSecondLeader({ currentTerm, log }: State): readonly Body[] {
  const [prevLogIndex, prevLogTerm] = [lastIndex(log), termAt(log, lastIndex(log))];
  const snapshot = { lastIndex: prevLogIndex + 1, lastTerm: currentTerm, configuration: strangers };
  return [
    { kind: "heartbeat-request", leaderCommit: 0, context: [] },
    { kind: "append-entries-request", prevLogIndex, prevLogTerm, leaderCommit: 0, entries: [] },
    { kind: "install-snapshot-request", snapshot },
    { kind: "timeout-now-request" },
  ];
}

/** Entries and a snapshot that differ from what is committed at `index`. */
function againstCommitted({ currentTerm: term, log }: State, index: LogIndex): readonly Body[] {
  if (index === 0 || termAt(log, index) === term) return [];
  const snapshot = { lastIndex: index, lastTerm: term, configuration: strangers };
  const install = { kind: "install-snapshot-request", snapshot } as const;
  if (index === baseIndex(log)) return [install];
  const entries = [{ index, term, payload: { kind: "no-op" } }] as const;
  const prev = { prevLogIndex: index - 1, prevLogTerm: termAt(log, index - 1) };
  return [{ kind: "append-entries-request", ...prev, leaderCommit: 0, entries }, install];
}

/** Few small scopes get this far: a learner whose whole log is a snapshot of an earlier term. */
function compactedLearner(): Receipt {
  const config = kernelConfig("n1");
  const configuration = { voters: ["n2"], outgoingVoters: [], learners: ["n1"] };
  const snapshot = { lastIndex: 2, lastTerm: 1, configuration };
  const { state } = recover(config, { currentTerm: 2, votedFor: null, snapshot, entries: [] });
  return { config, state, message: { kind: "timeout-now-request", from: "n2", to: "n1", term: 2 } };
}

/** Messages that refer to entries beyond this server's log. */
function beyondTheLog({ log, role }: State): readonly Body[] {
  const next = lastIndex(log) + 1;
  if (role.kind !== "leader") {
    return [{ kind: "heartbeat-request", leaderCommit: next, context: [] }];
  }
  const conflict = { conflictTerm: 0, conflictIndex: 1 };
  return [
    { kind: "append-entries-accepted", matchIndex: next },
    { kind: "append-entries-rejected", prevLogIndex: next, ...conflict },
  ];
}

/** Everything impossible that may come to a server in the place of `receipt`. */
function* impossible({ state, message }: Receipt): Generator<Event> {
  const { currentTerm, leaderId, commitIndex, role, log } = state;
  const { to, from } = message;
  const sent = (body: Body, change: Partial<Message> = {}): Event => {
    const whole = { from, to, term: currentTerm, ...body, ...change } as Message;
    return { kind: "message", message: whole };
  };
  yield sent(message, { to: STRANGER });
  if (currentTerm === 0) return;
  if (leaderId !== null) {
    for (const body of fromSecondLeader(state)) yield sent(body, { from: STRANGER });
  }
  const sender = leaderId === null || role.kind === "leader" ? from : leaderId;
  for (const body of beyondTheLog(state)) yield sent(body, { from: sender });
  if (role.kind !== "leader") {
    for (const body of againstCommitted(state, commitIndex)) yield sent(body, { from: sender });
  }
  if (!isVoter(configurationOf(state), to)) {
    yield sent({ kind: "timeout-now-request" }, { from: sender });
  }
  // A pre-vote for a term that this server does not ask for.
  yield sent({ kind: "pre-vote-response", voteGranted: true }, { term: currentTerm + 2 });
  // A write of an earlier term, of which the host tells too late.
  const old = { currentTerm: currentTerm - 1, lastTerm: currentTerm - 1 };
  yield { kind: "persisted", ...old, lastIndex: lastIndex(log) };
  if (role.kind === "leader" && role.durableIndex > 0) {
    const own = { currentTerm, lastTerm: currentTerm };
    for (const lost of [0, 1])
      yield { kind: "persisted", ...own, lastIndex: role.durableIndex - lost };
  }
  for (const lastIndex of [commitIndex + 1, commitIndex - 0.5]) {
    yield { kind: "snapshot-taken", lastIndex };
  }
}

/** The part of a state that must not change. A leader may note that the sender is alive. */
function relevantState({ role, ...rest }: State): string {
  if (role.kind !== "leader") return JSON.stringify({ role, ...rest });
  const peers = role.peers.map((peer) => ({ ...peer, silentFor: 0 }));
  return JSON.stringify({ ...rest, role: { ...role, peers } });
}

/** Replaces `receipts` with impossible messages. Returns the first error of `kernel`, or null. */
export function checkImpossible(kernel: Kernel, receipts: readonly Receipt[]): string | null {
  for (const receipt of [...receipts, compactedLearner()]) {
    const before = relevantState(receipt.state);
    for (const event of impossible(receipt)) {
      const { state, effects } = kernel.step(receipt.config, receipt.state, event);
      const isIgnored = effects.length === 1 && effects[0]?.kind === "ignored";
      if (!isIgnored || relevantState(state) !== before) {
        return "Impossible Input Is Ignored";
      }
    }
  }
  return keepsItsSnapshot(kernel) ? null : "Committed Entries Stay";
}

/** Whether a compacted log stays when an older snapshot comes, or entries of another history. */
function keepsItsSnapshot(kernel: Kernel): boolean {
  const { config, state, message: ends } = compactedLearner();
  const entries = [{ index: 3, term: 2, payload: { kind: "no-op" } }] as const;
  const snapshot = { lastIndex: 1, lastTerm: 1, configuration: configurationOf(state) };
  const bodies: readonly Body[] = [
    { kind: "append-entries-request", prevLogIndex: 2, prevLogTerm: 2, leaderCommit: 0, entries },
    { kind: "install-snapshot-request", snapshot },
  ];
  return bodies.every((body) => {
    const event = { kind: "message", message: { ...ends, ...body } as Message } as const;
    return kernel.step(config, state, event).state.log === state.log;
  });
}
