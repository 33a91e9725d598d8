/** Scopes in which writes complete late, and a crash loses those that have not. */
import { N1_LEADS, N2_TAKES_OVER, type Scope, shipped } from "./scope.ts";

const lateWrites = { storage: "asynchronous", crashes: 1 } as const;

export const storageScopes: readonly Scope[] = [
  {
    name: "durability",
    about: "a crash loses a command that is not yet written, and a new leader takes over",
    bounds: { ...shipped, ...lateWrites },
    prefix: N1_LEADS,
    witnesses: [
      "unstored entry lost",
      "leader commits ahead of its own disk",
      "stale write completes",
      "inherited command committed",
    ],
    canaries: ["commit-before-durable", "acknowledge-before-durable"],
  },
  {
    name: "durability-pipeline",
    about: "a crash while the writes of two commands are queued",
    bounds: { ...shipped, ...lateWrites, terms: 1, proposals: 2, messages: 3 },
    prefix: N1_LEADS,
    witnesses: ["entries pipelined", "unstored entry lost", "restart with a command"],
    canaries: ["one-write-counts-for-all", "restart-as-leader"],
  },
  {
    name: "durability-votes",
    about: "a crash loses a vote that is not yet written",
    bounds: { ...shipped, ...lateWrites, terms: 1, proposals: 0, log: 1, messages: 3 },
    witnesses: ["unstored vote lost", "leader elected"],
    canaries: ["vote-before-durable"],
  },
  {
    name: "durability-terms",
    about: "a voter crashes on its way into a new term, while a rival still campaigns",
    bounds: { ...shipped, ...lateWrites, proposals: 0, log: 1, messages: 3 },
    prefix: [
      // n2 campaigns in term 1. Its request to n3 stays in flight.
      "timeout n2",
      "deliver n2 n3 pre-vote",
      "deliver n3 n2 pre-vote-response",
      "stabilize n2",
      // n3 elects n1, whose no-op is lost.
      "timeout n1",
      "deliver n1 n3 pre-vote",
      "deliver n3 n1 pre-vote-response",
      "stabilize n1",
      "deliver n1 n3 request-vote",
      "stabilize n3",
      "deliver n3 n1 request-vote-response",
      "stabilize n1",
      "partition n1 | n2 n3",
      "heal",
    ],
    witnesses: ["unstored vote lost", "vote refused"],
    canaries: ["vote-written-before-term"],
  },
  {
    name: "async-storage",
    about: "a crash while a snapshot is written over a conflicting command",
    // The read sends one round of heartbeats. Answers to a timer would queue without bound.
    bounds: { ...shipped, ...lateWrites, proposals: 0, snapshots: 1, reads: 1 },
    prefix: [
      ...N1_LEADS,
      "partition n1 | n2 n3",
      "propose n1 a",
      "stabilize",
      ...N2_TAKES_OVER,
      "snapshot n2",
      "propose n2 b",
      "stabilize",
      "heal",
      // n2 learns that n1 lags, and sends it the snapshot.
      "heartbeat n2",
      "stabilize n2 n3",
      "deliver n2 n1 heartbeat",
      "stabilize n1",
      "deliver n1 n2 heartbeat-response",
    ],
    witnesses: [
      "snapshot meets a conflicting entry",
      "unstored install lost",
      "unstored compaction lost",
      "restarted from a snapshot",
    ],
    canaries: ["acknowledge-snapshot-before-durable"],
  },
];
