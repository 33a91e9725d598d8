/** Valid inputs of the kernel, with every field and with an element in every list. */
import {
  type Durable,
  type Event,
  kernelConfig,
  type Message,
  type State,
} from "../../../kernel/index.ts";
import {
  acknowledgedBy,
  after,
  arrival,
  candidateOf,
  cluster,
  command,
  configurationEntry,
  electionTimeout,
  leaderOf,
  message,
  noOp,
  propose,
  server,
} from "../build.ts";

export const configuration = cluster(3, { outgoingVoters: ["n1", "n2"], learners: ["n4"] });
export const config = kernelConfig("n1", { leaseReads: true, minimumElectionTimeout: 100 });
export const snapshot = { lastIndex: 2, lastTerm: 1, configuration };
export const entries = [noOp(3, 2), configurationEntry(4, 2, configuration), command(5, 2)];
export const durable: Durable = {
  currentTerm: 2,
  votedFor: "n2",
  leasePromise: 9,
  snapshot,
  entries,
};

const term = 2;
const last = { lastLogIndex: 9, lastLogTerm: 2 };
const read: Event = { kind: "read", read: "r1" };
const context = [
  { origin: "n2", read: "r1" },
  { origin: "n2", read: "lease 100" },
];

/** A new kind without a sample does not compile. */
type OneOfEach<T extends { kind: string }> = { readonly [K in T["kind"]]: T & { kind: K } };

export const MESSAGES: OneOfEach<Message> = {
  "pre-vote-request": message("pre-vote-request", { term: 3, ...last }),
  "pre-vote-response": message("pre-vote-response", { term: 3, removedAt: 9 }),
  "request-vote-request": message("request-vote-request", { term: 3, ...last }),
  "request-vote-response": message("request-vote-response", { term, removedAt: 9 }),
  "append-entries-request": message("append-entries-request", {
    term,
    prevLogIndex: 2,
    prevLogTerm: 1,
    entries,
    leaderCommit: 4,
  }),
  "append-entries-accepted": message("append-entries-accepted", { term, matchIndex: 3 }),
  "append-entries-rejected": message("append-entries-rejected", {
    term,
    from: "n3",
    prevLogIndex: 2,
  }),
  "heartbeat-request": message("heartbeat-request", { term, leaderCommit: 1, context }),
  "heartbeat-response": message("heartbeat-response", { term, context }),
  "install-snapshot-request": message("install-snapshot-request", {
    term,
    snapshot: { ...snapshot, lastIndex: 9 },
  }),
  "timeout-now-request": message("timeout-now-request", { term }),
  "read-index-request": message("read-index-request", { term }),
  "read-index-response": message("read-index-response", { term, index: 1 }),
};

export const EVENTS: OneOfEach<Exclude<Event, { kind: "message" }>> = {
  "election-timeout": { kind: "election-timeout" },
  "heartbeat-timeout": { kind: "heartbeat-timeout" },
  "minimum-election-timeout": { kind: "minimum-election-timeout" },
  "lease-timeout": { kind: "lease-timeout" },
  propose: { kind: "propose", command: "a" },
  "propose-batch": { kind: "propose-batch", commands: ["a", "b"] },
  "propose-configuration": {
    kind: "propose-configuration",
    voters: ["n1", "n2", "n3"],
    learners: ["n4"],
    force: true,
  },
  read: { kind: "read", read: "r2" },
  "transfer-leadership": { kind: "transfer-leadership", to: "n2" },
  campaign: { kind: "campaign" },
  "snapshot-taken": { kind: "snapshot-taken", lastIndex: 2 },
  "snapshot-sent": { kind: "snapshot-sent", peer: "n3", term, lastIndex: 2 },
  "snapshot-failed": { kind: "snapshot-failed", peer: "n3", term, lastIndex: 2 },
  "peer-unreachable": { kind: "peer-unreachable", peer: "n2" },
  persisted: { kind: "persisted", currentTerm: term, lastIndex: 3, lastTerm: term },
};

const log = [1, 1];
const elected = leaderOf(3, { log });
const leader = acknowledgedBy(elected, ["n2"]);
const confirmation = message("heartbeat-response", {
  term,
  context: [{ origin: "n1", read: "r1" }],
});

/** Each event has an effect in one of these. */
export const STATES: Readonly<Record<string, State>> = {
  follower: server({ log }),
  "follower with a read": after(server({ log }), [arrival(MESSAGES["heartbeat-request"]), read]),
  "pre-candidate": after(server({ log, currentTerm: term }), [electionTimeout]),
  "candidate that writes": after(server({ log }), [electionTimeout], { preVote: false }),
  candidate: candidateOf(3, { log }),
  "new leader": elected,
  "leader that writes": after(elected, [
    propose("a"),
    arrival(message("append-entries-accepted", { term, matchIndex: 4 })),
  ]),
  "leader with a lease": after(leader, [read, arrival(confirmation)], config),
  "leader that sends a snapshot": after(leader, [
    EVENTS["snapshot-taken"],
    arrival(MESSAGES["append-entries-rejected"]),
  ]),
};
