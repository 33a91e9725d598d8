/** A kernel that stalls gets no theorem. */
import { afterAll, expect, it } from "vitest";
import { bugs } from "../../model-checker/raft/catalog/bugs/index.ts";
import { withBug } from "../../model-checker/raft/catalog/bugs/patch.ts";
import { kernelOf } from "../../prover/raft/sources.ts";
import { caseNamed, close, edited, prover, real } from "./chain.ts";

afterAll(close);

async function brokenBy(name: string, title: string, sources = real) {
  const load = () => kernelOf(sources, name);
  const { refutation } = await caseNamed(title).decide({ ...prover, sources, load });
  return refutation?.broken;
}

it.each([
  [
    "blocking-learner-never-campaigns",
    "pre-vote-request to follower (newer term)",
    "blockerJoinsIn",
  ],
  ["stale-leader-refuses-pre-votes", "pre-vote-request to leader (newer term)", "bestLogGetsVote"],
  ["uncommitted-count-never-falls", "persisted to leader", "charsAreCounted"],
  ["snapshot-sent-is-ignored", "snapshot-sent to leader", "reportLowersRank"],
  ["heartbeat-is-not-armed-again", "heartbeat-timeout to leader", "heartbeatTimerRuns"],
])("refutes %s in %s", async (name, title, duty) => {
  const sources = withBug(real, bugs.find((it) => it.name === name) as never);
  expect(await brokenBy(name, title, sources)).toContain(duty);
});

it("refutes a leader that refuses every proposal as overloaded", async () => {
  const sources = edited(
    "kernel/proposal.ts",
    "waiting > 0 && chars > maxUncommittedChars",
    "true",
  );
  expect(await brokenBy("overloaded", "propose to leader", sources)).toEqual(["commandIsAccepted"]);
});

it("refutes a leader that sends more characters than a message may have", async () => {
  const sources = edited("kernel/replication.ts", "chars += charsOf", "chars = charsOf");
  expect(await brokenBy("oversized", "heartbeat-response to leader", sources)).toEqual([
    "batchKeepsItsChars",
  ]);
});

it("refutes a voter that also sends a later term, which would depose every candidate", async () => {
  const find = "  answerCandidate(t, message.from, voteGranted);";
  const extra = `send(t, { kind: "heartbeat-response", ...envelope(t, message.from), term: message.term + 1, context: [] });`;
  const sources = edited("kernel/election.ts", find, extra + find);
  expect(await brokenBy("later", "request-vote-request to follower", sources)).toEqual([
    "termIsReal",
    "messageHasACause",
  ]);
});

it.each([
  ["leader", "    return acceptRead(t, role.reads, name);", "readIsNotDropped"],
  ["follower", "  forward(t, leaderId, read);\n}", "rejectionHasAReason"],
])("refutes a %s that takes a read and also rejects it", async (role, find, duty) => {
  const sources = edited(
    "kernel/reads.ts",
    find,
    `reject(t, "read", "overloaded", { read });${find}`,
  );
  expect(await brokenBy(`rejecting ${role}`, `read to ${role}`, sources)).toEqual([duty]);
});

it("refutes a kernel that ignores every event", async () => {
  const sources = edited("kernel/step.ts", "  dispatch(t, event);\n", "");
  const broken = await brokenBy("idle", "election-timeout to follower", sources);
  expect(broken).toContain("timeoutBeginsCampaign");
});

it("refutes a leader that ignores the report of a snapshot if the peer lacks nothing", async () => {
  const sources = edited(
    "kernel/snapshot.ts",
    `if (peer !== undefined) setPeer(t, { ...peer, mode: "probe" });`,
    `if (peer === undefined || peer.matchIndex === lastIndex(t.state.log)) return;
  setPeer(t, { ...peer, mode: "probe" });`,
  );
  const text = sources.get("kernel/snapshot.ts")!;
  const stuck = new Map(sources).set(
    "kernel/snapshot.ts",
    text.replace("hasEntry, ", "hasEntry, lastIndex, "),
  );
  expect(await brokenBy("stuck", "snapshot-sent to leader", stuck)).toEqual(["reportEndsTheWait"]);
});

it("refutes a pre-candidate that keeps its pre-votes in a later term", async () => {
  const find = "  becomeFollower(t, null);\n  update(t, { currentTerm";
  const sources = edited(
    "kernel/term.ts",
    find,
    `  if (t.state.role.kind !== "pre-candidate")${find}`,
  );
  const title = "request-vote-response to pre-candidate (newer term)";
  expect(await brokenBy("old pre-votes", title, sources)).toContain("preVotesAreOfOneTerm");
});
