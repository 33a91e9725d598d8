/** The preconditions of kernel functions: each is asserted, so a call in another state throws. */
import { describe, expect, it } from "vitest";
import { kernelConfig } from "../../kernel/index.ts";
import { kernelWith } from "../../model-checker/raft/catalog/bugs/load.ts";
import { candidateOf, leaderOf, minimumElectionTimeout, server } from "./build.ts";

const follower = server({ currentTerm: 1 });
const leader = leaderOf(3);
const votedForOther = { ...candidateOf(2), votedFor: "n2" };

const calls = [
  ["only a leader has a leader's state", follower, "updateLeader(t, {})"],
  ["only a leader creates entries", follower, `appendAsLeader(t, { kind: "no-op" })`],
  ["only a leader tracks peers", follower, "setPeer(t, { matchIndex: 0, nextIndex: 1 })"],
  ["only a leader counts replicas", follower, "advanceCommitIndex(t)"],
  ["the log has every entry that is committed", follower, "commitUpTo(t, 1)"],
  ["only a peer that lags gets a snapshot", leader, "sendSnapshot(t, t.state.role.peers[0])"],
  ["a leader does not campaign", leader, "startElection(t, false)"],
  [
    "a leader voted for itself",
    votedForOther,
    `handleRequestVoteResponse(t, { voteGranted: true, from: "n2" })`,
  ],
  ["only a leader sends heartbeats", follower, "sendHeartbeats(t)"],
  ["only a leader gets a lease", follower, "mayGiveLease(t, [])"],
  ["only a leader has a lease", follower, "endLease(t)"],
  ["only a leader knows who answered", follower, "heardLately(t)"],
  ["only a leader continues a change of members", follower, `continueMembershipChange(t, "n2")`],
  ["only a leader serves reads", follower, "serveReads(t)"],
  ["only a leader has a round of reads", follower, `acknowledgeReads(t, "n2", [])`],
  ["only a leader confirms reads", follower, "confirmReads(t)"],
  ["only a leader hands over", follower, `sendTimeoutNow(t, "n2")`],
  ["only a leader gives up a transfer", follower, "giveUpTransfer(t)"],
  ["a transfer is under way when it is given up", leader, "giveUpTransfer(t)"],
] as const;

describe("the kernel stops where a function is called in a state that it cannot have", () => {
  it.each(calls)("%s", async (rule, state, call) => {
    const find = `if (!t.state.leaderContact) ignore(t, "no-leader-contact");`;
    const kernel = await kernelWith({ name: call, find, replace: `${call};\n  if (false);` });
    const step = () => kernel.step(kernelConfig("n1"), state, minimumElectionTimeout);
    expect(step).toThrow(`kernel invariant broken: ${rule}`);
  });
});
