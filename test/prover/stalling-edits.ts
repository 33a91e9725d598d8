/**
 * Mistakes that stall a cluster for good although a quorum is up and connected, and refactorings
 * that change nothing. A model wrote them from `kernel/` alone, without sight of the proof.
 * `stalls/scenarios.ts` shows each stall in a running cluster.
 */
import { readdirSync, readFileSync } from "node:fs";

/** Replaces the text `from`, which occurs once in `file` of the kernel, by `to`. */
export interface KernelEdit {
  readonly file: string;
  readonly from: string;
  readonly to: string;
}

export const MISTAKES = {
  "a vote needs a log that is both as new and as long": {
    file: "log.ts",
    from: "term > ownTerm || (term === ownTerm && index >= lastIndex(log))",
    to: "term >= ownTerm && index >= lastIndex(log)",
  },
  "the votes of outgoing voters are not counted": {
    file: "election.ts",
    from: "!isVoter(configurationOf(t.state), message.from)",
    to: "!configurationOf(t.state).voters.includes(message.from)",
  },
  "a refused pre-vote does not teach its term": {
    file: "term.ts",
    from: 'return !(message.kind === "pre-vote-response" && message.voteGranted);',
    to: 'return message.kind !== "pre-vote-response";',
  },
  "a pre-vote does not wake the learner that blocks it": {
    file: "pre-vote.ts",
    from: "  noteBlockedCandidate(t, message);\n",
    to: "  if (voteGranted) noteBlockedCandidate(t, message);\n",
  },
  "a leader that steps down starts no election timer": {
    file: "term.ts",
    from: '  if (role.kind === "leader") resetTimer(t, "election");\n',
    to: "",
  },
  "a restart starts the minimum election timer only for a stored promise": {
    file: "recover.ts",
    from: "if (state.leaderContact) effects.push(",
    to: "if (leasePromise !== undefined) effects.push(",
  },
  "CheckQuorum does not count the leader": {
    file: "leader-contact.ts",
    from: "isQuorumOf(t.state, [t.config.id, ...heard])",
    to: "isQuorumOf(t.state, heard)",
  },
  "a transfer is given up only if its target has answered": {
    file: "campaign.ts",
    from: "    if (leader.transferTo !== null) giveUpTransfer(t);",
    to: `    const target = leader.peers.find((peer) => peer.id === leader.transferTo);
    if (target !== undefined && target.silentFor === 0) giveUpTransfer(t);`,
  },
  "a rejection just after matchIndex counts as stale": {
    file: "leader.ts",
    from: "prevLogIndex <= peer.matchIndex || !isCurrent",
    to: "prevLogIndex <= peer.matchIndex + 1 || !isCurrent",
  },
  "the leader retries only if it has entries that it never sent": {
    file: "leader.ts",
    from: "if (peer.matchIndex < lastIndex(t.state.log)) retry(t, peer);",
    to: "if (peer.nextIndex <= lastIndex(t.state.log)) retry(t, peer);",
  },
  "a heartbeat does not commit the last entry of the log": {
    file: "append-entries.ts",
    from: "  commitUpTo(t, message.leaderCommit);",
    to: "  if (message.leaderCommit < lastIndex(t.state.log)) commitUpTo(t, message.leaderCommit);",
  },
  "an empty window can be full": {
    file: "peers.ts",
    from: "return inFlight.length > 0 && chars >= maxCharsInFlight;",
    to: "return chars >= maxCharsInFlight;",
  },
  "a new leader counts committed commands as uncommitted": {
    file: "proposal.ts",
    from: "entriesBetween(log, commitIndex + 1, lastIndex(log))",
    to: "entriesBetween(log, log.entries.start + 1, lastIndex(log))",
  },
  "the report of a transfer must name the latest snapshot": {
    file: "snapshot.ts",
    from: "lastIndex + 1 === peer?.nextIndex",
    to: "lastIndex === baseIndex(t.state.log)",
  },
  "a server stops campaigning before its removal is committed": {
    file: "configuration.ts",
    from: "index > state.commitIndex && isVoter(before.configuration, id)",
    to: "index > state.commitIndex && before.configuration.voters.includes(id)",
  },
} as const satisfies Record<string, KernelEdit>;

export type Mistake = keyof typeof MISTAKES;

export const REFACTORINGS = {
  "a vote is decided in named steps": {
    file: "election.ts",
    from: `  const voteGranted =
    (votedFor === null || votedFor === message.from) &&
    isLogUpToDate(log, message.lastLogIndex, message.lastLogTerm);`,
    to: `  const { from, lastLogIndex, lastLogTerm } = message;
  const votedForAnother = votedFor !== null && votedFor !== from;
  const voteGranted = !votedForAnother && isLogUpToDate(log, lastLogIndex, lastLogTerm);`,
  },
  "a pre-vote's leader is defended with an early return": {
    file: "pre-vote.ts",
    from: `  const isSenderAhead = message.term > t.state.currentTerm + 1;
  return isSenderAhead ? refusesVotes(t) : hasLeader(t);`,
    to: `  const sendersTerm = message.term - 1;
  if (sendersTerm <= t.state.currentTerm) return hasLeader(t);
  return refusesVotes(t);`,
  },
  "CheckQuorum ages the peers in one pass": {
    file: "leader-contact.ts",
    from: `  const peers = leader.peers.map(
    (peer): Peer => ({ ...peer, silentFor: peer.silentFor === 0 ? 1 : 2 }),
  );
  updateLeader(t, { peers: peers.map((peer) => withNewRound(t.state, peer)) });
  resetTimer(t, "election");`,
    to: `  resetTimer(t, "election");
  const peers = leader.peers.map((peer): Peer => {
    const silentFor = peer.silentFor > 0 ? 2 : 1;
    return withNewRound(t.state, { ...peer, silentFor });
  });
  updateLeader(t, { peers });`,
  },
  "a rejection bounds its hint with conditions": {
    file: "leader.ts",
    from: "  const nextIndex = Math.max(peer.matchIndex + 1, Math.min(hint, prevLogIndex));",
    to: `  let nextIndex = hint;
  if (nextIndex > prevLogIndex) nextIndex = prevLogIndex;
  if (nextIndex <= peer.matchIndex) nextIndex = peer.matchIndex + 1;`,
  },
  "the report of a transfer is checked the other way round": {
    file: "snapshot.ts",
    from: `  const isAwaited = term === t.state.currentTerm && lastIndex + 1 === peer?.nextIndex;
  if (peer?.mode === "snapshot" && isAwaited) return peer;`,
    to: `  if (peer !== undefined && peer.mode === "snapshot") {
    if (term === t.state.currentTerm && peer.nextIndex - 1 === lastIndex) return peer;
  }`,
  },
} as const satisfies Record<string, KernelEdit>;

const KERNEL = new URL("../../kernel/", import.meta.url);

/** The text of each file of the kernel, by its name, with `edit` made. */
export function editedKernel({ file, from, to }: KernelEdit): ReadonlyMap<string, string> {
  const names = readdirSync(KERNEL).filter((name) => name.endsWith(".ts"));
  const sources = new Map(names.map((name) => [name, readFileSync(new URL(name, KERNEL), "utf8")]));
  const parts = sources.get(file)?.split(from) ?? [];
  if (parts.length !== 2) throw new Error(`${file} must have this text once: ${from}`);
  return sources.set(file, parts.join(to));
}
