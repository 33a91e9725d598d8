/** A hint brings an election forward, unless a lease may rest on the server. */
import { expect, it } from "vitest";
import { type HostInput, hostSettings, nextTick, startHost, stepHost } from "../../host/index.ts";
import { initialDurable, type KernelConfig, kernelConfig } from "../../kernel/index.ts";

type Input = HostInput<never, never>;

const hint = (peer: string, isUp: boolean): Input => ({ kind: "hint", peer, isUp });
const message = (fields: object): Input => ({
  kind: "event",
  event: { kind: "message", message: { to: "c", term: 1, ...fields } as never },
});
const heartbeat = (...reads: string[]) => {
  const context = reads.map((read) => ({ origin: "a", read }));
  return message({ kind: "heartbeat-request", from: "a", leaderCommit: 0, context });
};
const candidate = { from: "b", term: 2, lastLogIndex: 0, lastLogTerm: 0 };
const preVote = message({ kind: "pre-vote-request", ...candidate });
const vote = message({ kind: "request-vote-request", ...candidate, leadershipTransfer: false });
const malformed: Input = { kind: "event", event: { kind: "message", message: null as never } };
const down = hint("a", false);

/** When server c first campaigns after `inputs`. Its timeout is 700 ms, a turn 17, and it awaits a silent leader for 480. */
function firstCampaign(inputs: Input[], own: Partial<KernelConfig> = {}, mayCampaign = true) {
  const settings = hostSettings(kernelConfig("c", own), "run");
  const at = (now: number) => ({ now, wall: now, jitterMs: 300 });
  let host = startHost<never>(
    settings,
    initialDurable({ voters: ["a", "b", "c"], outgoingVoters: [], learners: [] }),
    at(0),
  );
  for (const input of inputs) host = stepHost(settings, host, input, at(0)).host;
  for (let now = 0; now < 9000; now = nextTick(settings, host, now)) {
    host = stepHost(settings, host, { kind: "tick", mayCampaign }, at(now)).host;
    if (host.kernel.role.kind !== "follower") return now;
  }
  return null;
}

it.each([
  ["no hint", [heartbeat()], 514],
  ["a start without a hint", [], 700],
  ["the loss of its leader", [heartbeat(), down], 34],
  ["the loss of a follower", [heartbeat(), hint("b", false)], 514],
  ["a follower's return", [heartbeat(), hint("b", true)], 514],
  ["its leader's return", [heartbeat(), down, hint("a", true)], 700],
  ["another heartbeat", [heartbeat(), down, heartbeat()], 514],
  ["a connection at its start", [hint("b", true)], 51],
  ["a pre-vote for another", [heartbeat(), down, preVote], 85],
  ["a vote for another", [heartbeat(), down, vote, hint("b", true)], 700],
  ["a malformed message", [heartbeat(), down, preVote, malformed], 85],
  ["a promise", [heartbeat("round", "lease 400"), down], 442],
  ["a long promise", [heartbeat("round", "lease 5000"), down], 5115],
])("the first campaign after %s", (_, inputs, expected) => {
  expect(firstCampaign(inputs)).toBe(expected);
});

it("settings and its host hold a server back", () => {
  expect(firstCampaign([heartbeat(), down], { preVote: false })).toBe(700);
  expect(firstCampaign([heartbeat(), down], { leaseReads: true })).toBe(442);
  expect(firstCampaign([hint("b", true)], { leaseReads: true })).toBe(408);
  expect(firstCampaign([heartbeat(), down], {}, false)).toBeNull();
});

it.each<Input>([
  { kind: "event", event: { kind: "election-timeout" } },
  { kind: "event", event: { kind: "minimum-election-timeout" } },
])("$event.kind from a caller ends no promise, and works where none was given", (timeout) => {
  const leaves = (inputs: Input[], own: Partial<KernelConfig> = {}): boolean => {
    const settings = hostSettings(kernelConfig("c", own), "run");
    const clock = { now: 0, wall: 0, jitterMs: 0 };
    const voters = { voters: ["a", "b", "c"], outgoingVoters: [], learners: [] };
    let host = startHost<never>(settings, initialDurable(voters), clock);
    for (const input of inputs) host = stepHost(settings, host, input, clock).host;
    expect(host.kernel.leaderContact).toBe(true);
    return !stepHost(settings, host, timeout, clock).host.kernel.leaderContact;
  };
  expect(leaves([heartbeat("round", "lease 400")])).toBe(false);
  expect(leaves([], { leaseReads: true })).toBe(false);
  expect(leaves([heartbeat()])).toBe(true);
});

/** A learner that must lead, and has campaigned at the time 700. Each input returns its role. */
function campaigningLearner(preVote: boolean) {
  const settings = hostSettings(kernelConfig("c", { preVote }), "run");
  const at = (now: number) => ({ now, wall: now, jitterMs: 300 });
  const members = { voters: ["a", "b"], outgoingVoters: [], learners: ["c"] };
  const entries = [{ index: 1, term: 2, payload: { kind: "no-op" } as const }];
  const durable = { ...initialDurable(members), currentTerm: 2, entries };
  let host = startHost<never>(settings, durable, at(0));
  const take = (input: Input, now: number) => {
    host = stepHost(settings, host, input, at(now)).host;
    return host.kernel.role.kind;
  };
  take(
    message({ kind: "pre-vote-request", from: "b", term: 3, lastLogIndex: 1, lastLogTerm: 1 }),
    0,
  );
  expect(take({ kind: "tick" }, 700)).not.toBe("follower");
  return take;
}

it.each([20, 133, 390])("a learner that has won its pre-vote waits %i ms for its votes", (ms) => {
  const take = campaigningLearner(true);
  const grant = (kind: "pre-vote-response" | "request-vote-response", now: number) =>
    ["a", "b"].map((from) => take(message({ kind, from, term: 3, voteGranted: true }), now)).at(-1);
  expect(grant("pre-vote-response", 701)).toBe("candidate");
  expect(take({ kind: "tick" }, 701 + ms)).toBe("candidate");
  expect(grant("request-vote-response", 701 + ms)).toBe("leader");
});

it.each([true, false])("a learner that must lead retries a stale term (PreVote: %s)", (preVote) => {
  const take = campaigningLearner(preVote);
  const kind = preVote ? "pre-vote-response" : "request-vote-response";
  expect(take(message({ kind, from: "a", term: 9, voteGranted: false }), 701)).toBe("follower");
  expect(take({ kind: "tick" }, 720)).toBe(preVote ? "pre-candidate" : "candidate");
});
