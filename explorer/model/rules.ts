/** The rule of Raft that each step follows, with its source. */
import type { Message, RequestVoteRequest } from "../../kernel/index.ts";
import type { Action, World, WorldStep } from "../../model-checker/raft/model/world.ts";

export interface Rule {
  readonly says: string;
  /** Sections of Ongaro's thesis. */
  readonly thesis: string;
  /** The action of `tla/Raft.tla`; null: the specification has nothing to say here. */
  readonly tla: string | null;
  /** The kernel's function that does it; null: it happens outside of the kernel. */
  readonly handler: string | null;
}

function rule(says: string, thesis: string, tla: string | null, handler: string | null): Rule {
  return { says, thesis, tla, handler };
}

const ofMessages: Readonly<Record<Message["kind"], Rule>> = {
  "pre-vote-request": rule(
    "PreVote: before it raises its term, a server asks whether it could win. A yes binds nobody.",
    "§9.6",
    "HandlePreVoteRequest",
    "handlePreVoteRequest",
  ),
  "pre-vote-response": rule(
    "Only a server that a majority would elect starts a real election.",
    "§9.6",
    "HandlePreVoteResponse",
    "handlePreVoteResponse",
  ),
  "request-vote-request": rule(
    "A server gives one vote a term, and only to a candidate whose log is up to date.",
    "§3.4, §3.6.1",
    "HandleRequestVoteRequest",
    "handleRequestVoteRequest",
  ),
  "request-vote-response": rule(
    "A candidate leads once a majority of the servers has voted for it.",
    "§3.4",
    "HandleRequestVoteResponse",
    "handleRequestVoteResponse",
  ),
  "append-entries-request": rule(
    "A follower takes entries only if it has the entry before them. It replaces conflicts.",
    "§3.5",
    "HandleAppendEntriesRequest",
    "handleAppendEntriesRequest",
  ),
  "append-entries-accepted": rule(
    "An entry of the leader's own term is committed once a majority stores it.",
    "§3.5, §3.6.2",
    "HandleAppendEntriesAccepted",
    "handleAppendEntriesAccepted",
  ),
  "append-entries-rejected": rule(
    "The leader goes back until it finds an entry that both logs have, and sends again.",
    "§3.5",
    "HandleAppendEntriesRejected",
    "handleAppendEntriesRejected",
  ),
  "heartbeat-request": rule(
    "Heartbeats keep followers from campaigning, and tell them what is committed.",
    "§3.4",
    "HandleHeartbeatRequest",
    "handleHeartbeatRequest",
  ),
  "heartbeat-response": rule(
    "Heartbeat responses confirm the leader, and show which followers lag.",
    "§3.5, §6.4",
    "HandleHeartbeatResponse",
    "handleHeartbeatResponse",
  ),
  "read-index-request": rule(
    "ReadIndex: a majority must confirm the leader before a read is answered.",
    "§6.4",
    "HandleReadIndexRequest",
    "handleReadIndexRequest",
  ),
  "read-index-response": rule(
    "The follower answers once it has applied its log up to the read index.",
    "§6.4",
    "HandleReadIndexResponse",
    "handleReadIndexResponse",
  ),
  "install-snapshot-request": rule(
    "A follower that is too far behind gets a snapshot instead of old entries.",
    "§5.3",
    "HandleInstallSnapshotRequest",
    "handleInstallSnapshotRequest",
  ),
  "timeout-now-request": rule(
    "The server that the leader chose campaigns at once. Others vote although they hear a leader.",
    "§3.10",
    "HandleTimeoutNowRequest",
    "handleTimeoutNowRequest",
  ),
};

const ofServers: Readonly<Record<Exclude<Action["kind"], "deliver" | "duplicate">, Rule>> = {
  timeout: rule(
    "A server that does not hear from a leader starts a new term and asks for votes.",
    "§3.4",
    "Timeout",
    "onElectionTimeout",
  ),
  "minimum-timeout": rule(
    "A server that heard a leader refuses to vote until the minimum election timeout has passed.",
    "§4.2.3",
    "MinimumElectionTimeout",
    "onMinimumElectionTimeout",
  ),
  heartbeat: rule(
    "A leader sends heartbeats so that nobody else campaigns.",
    "§3.4",
    "Heartbeat",
    "onHeartbeatTimeout",
  ),
  "propose-batch": rule(
    "A leader appends several commands with one write.",
    "§10.2.2",
    "ClientBatch",
    "onPropose",
  ),
  "restart-other": rule(
    "A server keeps its promise to a leader, even if it restarts with other settings.",
    "§6.4.1",
    "Restart",
    "recover",
  ),
  "lease-timeout": rule(
    "A leader answers reads by its clock alone only as long as nobody else can be elected.",
    "§6.4.1",
    "LeaseTimeout",
    "onLeaseTimeout",
  ),
  flush: rule(
    "A vote or an acknowledgement is sent only after the fsync that it depends on.",
    "§3.8, §10.2.1",
    "Persisted",
    "onPersisted",
  ),
  campaign: rule(
    "An operator may ask a server to campaign. It refuses while it hears a leader.",
    "§3.4, §4.2.3",
    "Timeout",
    "onCampaign",
  ),
  propose: rule(
    "The leader appends the command to its log and sends it to all servers.",
    "§3.5",
    "ClientRequest",
    "onPropose",
  ),
  read: rule(
    "A read must see everything that was committed when the client asked.",
    "§6.4",
    "Read",
    "onRead",
  ),
  configure: rule(
    "Joint consensus: decisions need a majority of the old members and one of the new.",
    "§4.3",
    "ProposeConfiguration",
    "onProposeConfiguration",
  ),
  transfer: rule(
    "Leadership transfer: the leader brings the target up to date, then sends TimeoutNow.",
    "§3.10",
    "TransferLeadership",
    "onTransferLeadership",
  ),
  snapshot: rule(
    "A snapshot replaces the committed beginning of the log.",
    "§5.1",
    "SnapshotTaken",
    "onSnapshotTaken",
  ),
  "snapshot-sent": rule(
    "The leader goes on with the entries that follow the snapshot.",
    "§5.3",
    null,
    "onSnapshotSent",
  ),
  "snapshot-failed": rule(
    "The leader probes the follower's log, and sends again.",
    "§5.3",
    null,
    "onSnapshotFailed",
  ),
  disconnect: rule(
    "Messages in flight may be lost, so the leader probes the follower's log.",
    "§3.5",
    null,
    "onPeerUnreachable",
  ),
  crash: rule(
    "A server writes its term, vote and log to the disk before it tells anybody.",
    "§3.8",
    "Crash",
    "persistEffect",
  ),
  restart: rule(
    "A restarted server is a follower with the term, vote and log from its disk.",
    "§3.8",
    "Restart",
    "recover",
  ),
  drop: rule("Raft is safe whatever the network loses. It only waits longer.", "§2.1", null, null),
  partition: rule("Only a side with a majority can commit anything.", "§3.4", null, null),
  heal: rule(
    "A server that was isolated learns of the newer term and follows.",
    "§3.3",
    null,
    null,
  ),
};

/** What an election timeout does to a leader, and to a server that uses PreVote. */
const otherTimeouts = {
  leader: rule(
    "CheckQuorum: a leader that hears no majority within an election timeout steps down.",
    "§6.2",
    "CheckQuorum",
    "checkQuorum",
  ),
  "pre-vote": rule(
    "A server that does not hear from a leader first asks whether it could win.",
    "§9.6",
    "PreVoteTimeout",
    "startPreVote",
  ),
};

export const rules: readonly Rule[] = [ofMessages, ofServers, otherTimeouts].flatMap((them) =>
  Object.values<Rule>(them),
);

/** Why a server refuses its vote. */
function refusalOf({ from, to, term }: RequestVoteRequest, before: World): string {
  const process = before.processes.find(({ id }) => id === to);
  const { currentTerm, votedFor } =
    process?.kind === "up" ? process.state : { currentTerm: term, votedFor: null };
  if (term < currentTerm) return `Old requests do not count: ${to} is in term ${currentTerm}.`;
  if (term > currentTerm || votedFor === null || votedFor === from) {
    return `A leader must have all that is committed, and the log of ${to} is ahead of ${from}'s.`;
  }
  const rival = votedFor === to ? "itself" : votedFor;
  return `A server gives one vote a term, and ${to} has voted for ${rival}.`;
}

/** The rule that `action` follows in the world `before` it. */
export function ruleFor(action: Action, before: World, { sent }: Pick<WorldStep, "sent">): Rule {
  if (action.kind === "deliver" || action.kind === "duplicate") {
    const { message } = action;
    const rule = ofMessages[message.kind];
    const isRefused = sent.some((it) => it.kind === "request-vote-response" && !it.voteGranted);
    return message.kind === "request-vote-request" && isRefused
      ? { ...rule, says: refusalOf(message, before) }
      : rule;
  }
  if (action.kind === "timeout") {
    const process = before.processes.find(({ id }) => id === action.server);
    if (process?.kind === "up" && process.state.role.kind === "leader") return otherTimeouts.leader;
    if (before.bounds.preVote) return otherTimeouts["pre-vote"];
  }
  return ofServers[action.kind];
}
