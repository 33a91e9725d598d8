/** Scopes of votes, quorums and leadership transfer. */
import { basic, N1_LEADS, type Scope, shipped } from "./scope.ts";

export const electionScopes: readonly Scope[] = [
  {
    name: "election",
    about: "rival campaigns with PreVote and CheckQuorum, one of them on request",
    bounds: { ...shipped, proposals: 0, log: 2, messages: 3, campaigns: 1 },
    witnesses: [
      "vote split",
      "pre-vote refused",
      "disruption ignored",
      "campaign on request",
      "campaign refused",
    ],
    canaries: ["vote-twice", "pre-vote-clears-vote", "pre-vote-counts-as-vote", "count-old-votes"],
  },
  {
    name: "four-voters",
    about: "an even number of voters, and votes that arrive twice",
    bounds: { ...basic, servers: 4, terms: 1, log: 2, messages: 4, duplications: 2 },
    witnesses: ["vote arrives twice", "command acknowledged"],
    canaries: ["count-votes-twice", "quorum-too-small"],
  },
  {
    name: "five-voters",
    about: "a leader of five needs two others to commit, and to stay",
    bounds: { ...shipped, servers: 5, terms: 1, proposals: 2, messages: 4, crashes: 1 },
    prefix: N1_LEADS,
    witnesses: [
      "command acknowledged",
      "leader keeps its quorum",
      "leader steps down by CheckQuorum",
    ],
    canaries: ["commit-one-too-far"],
  },
  {
    name: "transfer",
    about: "a leader hands over while a client writes",
    bounds: { ...shipped, transfers: 1, campaigns: 1 },
    witnesses: [
      "target told to campaign",
      "target caught up first",
      "vote given at the leader's wish",
      "transfer given up",
      "proposal refused during a transfer",
      "inherited command committed",
    ],
    canaries: ["vote-for-outdated-log"],
  },
  {
    name: "transfer-late",
    about: "a leader gives a transfer up and commits a command before TimeoutNow arrives",
    bounds: { ...shipped, log: 2, messages: 3 },
    prefix: [...N1_LEADS, "transfer n1 n2", "timeout n1"],
    witnesses: ["command acknowledged", "vote refused", "vote given at the leader's wish"],
    canaries: ["transfer-skips-log-check"],
  },
  {
    name: "five-candidates",
    about: "one of five campaigns again after it won only a minority",
    bounds: { ...basic, servers: 5, proposals: 0, log: 1, messages: 4 },
    prefix: ["partition n1 n2 | n3 n4 n5", "timeout n1", "stabilize", "heal"],
    witnesses: ["vote split", "leader elected"],
    canaries: ["candidate-keeps-votes"],
  },
];
