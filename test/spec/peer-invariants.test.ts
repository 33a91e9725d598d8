/** The invariants on a leader's peer progress hold for the kernel, and can be violated. */
import { expect, it } from "vitest";
import type { Effect, Peer, State } from "../../kernel/index.ts";
import type { KernelStep } from "../../spec/index.ts";
import { peerInvariants } from "../../spec/properties/peer-invariants.ts";
import {
  acknowledgedBy,
  cluster,
  electionTimeout,
  leaderOf,
  leaderRoleOf,
  message,
  propose,
} from "../kernel/build.ts";
import { receiptOf, stepOf, tampered } from "./build.ts";

const leader = acknowledgedBy(leaderOf(cluster(2, { learners: ["n3"] })), ["n2", "n3"]);
const loses = stepOf(leader, { kind: "peer-unreachable", peer: "n2" });
const hears = receiptOf(loses.after, message("heartbeat-response"));
const writes = stepOf(loses.after, propose("a"));
const checks = stepOf(writes.after, electionTimeout);
const snapshot: Effect = {
  kind: "send-snapshot",
  message: message("install-snapshot-request", { from: "n1", to: "n2" }),
};

function withPeers(state: State, change: Partial<Peer>): Partial<State> {
  const role = leaderRoleOf(state);
  return { role: { ...role, peers: role.peers.map((peer) => ({ ...peer, ...change })) } };
}

function violatedIn(step: KernelStep): readonly string[] {
  return peerInvariants
    .filter((it) => it.over === "step" && !it.holds(step))
    .map(({ name }) => name);
}

it("the kernel keeps them", () => {
  expect([loses, hears, writes, checks].flatMap(violatedIn)).toEqual([]);
});

it.each([
  ["A Lost Peer Stays Lost Until It Answers", tampered(loses, leader)],
  ["A Lost Peer Stays Lost Until It Answers", tampered(hears, loses.after)],
  ["A Lost Peer Gets No Snapshot", tampered(writes, {}, [snapshot])],
  ["A Round Lasts An Election Timeout", tampered(checks, withPeers(checks.after, { roundEnd: 1 }))],
  ["A Round Lasts An Election Timeout", tampered(writes, withPeers(writes.after, { roundEnd: 2 }))],
])("%s can fail (%#)", (name, step) => {
  expect(violatedIn(step)).toEqual([name]);
});
