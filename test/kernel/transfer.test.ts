import { describe, expect, it } from "vitest";
import type { Event, Peer, State } from "../../kernel/index.ts";
import {
  acknowledgedBy,
  after,
  allPersisted,
  candidateOf,
  cluster,
  configurationEntry,
  electionTimeout,
  happens,
  ignoredFor,
  leaderOf,
  leaderRoleOf,
  message,
  propose,
  type Result,
  receive,
  sent,
  server,
  timersOf,
} from "./build.ts";

/** Only n2 has the leader's whole log. */
const leader = acknowledgedBy(leaderOf(3), ["n2"]);
const toBehind = transfer(leader, "n3");

function to(id: string): Event {
  return { kind: "transfer-leadership", to: id };
}

function transfer(state: State, id: string, options = {}): State {
  return happens(state, to(id), options).state;
}

function told(result: Result): readonly string[] {
  return sent(result).flatMap((it) => (it.kind === "timeout-now-request" ? [it.to] : []));
}

function rejections({ effects }: Result): readonly string[] {
  return effects.flatMap((effect) =>
    effect.kind === "reject" ? [`${effect.request}: ${effect.reason}`] : [],
  );
}

describe("the leader brings the target up to date, then tells it to campaign at once (§3.10)", () => {
  it("a target with the whole log gets a TimeoutNow at once", () => {
    const result = happens(leader, to("n2"));
    expect(leaderRoleOf(result.state).transferTo).toBe("n2");
    expect(result.effects).toContainEqual({
      kind: "send",
      early: true,
      message: { kind: "timeout-now-request", from: "n1", to: "n2", term: 1 },
    });
  });

  it("a target that is behind gets the missing entries first, then a TimeoutNow", () => {
    expect(told(happens(leader, to("n3")))).toEqual([]);
    const ack = message("append-entries-accepted", { from: "n3", matchIndex: 1 });
    expect(told(receive(toBehind, ack))).toEqual(["n3"]);
  });

  it("the target gets another TimeoutNow with each response, because the first may be lost", () => {
    const toldOnce = transfer(leader, "n2");
    expect(told(receive(toldOnce, message("heartbeat-response")))).toEqual(["n2"]);
  });

  it("responses of other peers send no TimeoutNow", () => {
    const toldOnce = transfer(leader, "n2");
    const ack = message("append-entries-accepted", { from: "n3", matchIndex: 1 });
    expect(told(receive(toldOnce, ack))).toEqual([]);
    const both = receive(toldOnce, ack).state;
    expect(told(receive(both, message("heartbeat-response", { from: "n3" })))).toEqual([]);
  });

  it("a transfer restarts the leader's election timer, which limits it", () => {
    expect(timersOf(happens(leader, to("n2")))).toEqual(["election"]);
  });

  it("an outgoing voter of a joint configuration may become leader", () => {
    const bootstrap = { voters: ["n1", "n2"], outgoingVoters: ["n1", "n3"], learners: [] };
    const joint = leaderOf(bootstrap);
    expect(leaderRoleOf(transfer(joint, "n3")).transferTo).toBe("n3");
  });
});

describe("a transfer is refused, with the reason", () => {
  const withLearner = leaderOf(cluster(2, { learners: ["n3"] }));
  it.each<[string, State, string, string]>([
    ["from a server that does not lead", server(), "n2", "not-leader"],
    ["to the leader itself", leader, "n1", "already-leader"],
    ["to a learner", withLearner, "n3", "not-a-voter"],
    ["to a stranger", leader, "n9", "not-a-voter"],
    ["while another runs", toBehind, "n2", "transferring"],
    ["to the same target again", toBehind, "n3", "transferring"],
  ])("a transfer %s is rejected", (_, state, target, reason) => {
    const result = happens(state, to(target));
    const { leaderId } = state;
    expect(result.effects).toEqual([
      { kind: "reject", request: "transfer-leadership", reason, read: null, leaderId },
    ]);
    expect(result.state).toEqual(state);
  });

  it("a transfer to something that is no name is rejected", () => {
    const result = happens(leader, { kind: "transfer-leadership", to: 7 as unknown as string });
    expect(rejections(result)).toEqual(["transfer-leadership: not-a-voter"]);
  });
});

describe("the leader stops accepting new requests while it hands over (§3.10)", () => {
  it("a leader rejects commands during a transfer", () => {
    const result = happens(toBehind, propose("a"));
    expect(rejections(result)).toEqual(["propose: transferring"]);
    expect(result.state).toEqual(toBehind);
  });

  it("a leader rejects membership changes during a transfer", () => {
    const voters = ["n1", "n2", "n3", "n4"];
    const result = happens(toBehind, { kind: "propose-configuration", voters, learners: [] });
    expect(rejections(result)).toEqual(["propose-configuration: transferring"]);
  });
});

describe("if leadership transfer does not complete after about an election timeout, the leader resumes (§3.10)", () => {
  const heard = receive(toBehind, message("heartbeat-response")).state;

  it("after an election timeout the leader gives up the transfer and accepts commands again", () => {
    const result = happens(heard, electionTimeout);
    expect(rejections(result)).toEqual(["transfer-leadership: timed-out"]);
    expect(leaderRoleOf(result.state).transferTo).toBeNull();
    expect(rejections(happens(result.state, propose("a")))).toEqual([]);
  });

  it("without checkQuorum a transfer also ends after an election timeout", () => {
    const options = { checkQuorum: false };
    const result = happens(transfer(leader, "n3", options), electionTimeout, options);
    expect(rejections(result)).toEqual(["transfer-leadership: timed-out"]);
    expect(leaderRoleOf(result.state).transferTo).toBeNull();
  });

  it("a leader that hears no quorum ends its transfer and steps down", () => {
    const silent = leaderRoleOf(toBehind).peers.map((it): Peer => ({ ...it, silentFor: 2 }));
    const unheard: State = { ...toBehind, role: { ...leaderRoleOf(toBehind), peers: silent } };
    const result = happens(unheard, electionTimeout);
    expect(rejections(result)).toEqual(["transfer-leadership: timed-out"]);
    expect(result.state.role.kind).toBe("follower");
  });

  it("after a failed transfer, the same server can be chosen again", () => {
    const resumed = happens(heard, electionTimeout).state;
    expect(leaderRoleOf(transfer(resumed, "n2")).transferTo).toBe("n2");
    expect(leaderRoleOf(leaderOf(3)).transferTo).toBeNull();
  });
});

describe("the target of a transfer (§3.10, §4.2.3)", () => {
  const following = server({
    log: [1],
    currentTerm: 2,
    leaderId: "n2",
    leaderContact: true,
  });
  const timeoutNow = message("timeout-now-request", { term: 2 });

  it("a server that gets a TimeoutNow starts an election without a pre-vote", () => {
    const result = receive(following, timeoutNow, { preVote: true });
    expect(result.state).toMatchObject({ currentTerm: 3, votedFor: "n1", leaderContact: false });
    expect(result.state.role).toEqual({ kind: "candidate", votesGranted: [] });
    expect(timersOf(result)).toEqual(["election"]);
  });

  it("an election after a TimeoutNow says so, and servers that hear the leader vote in it", () => {
    const requests = sent(receive(following, timeoutNow));
    expect(requests.map((it) => it.kind)).toEqual(["request-vote-request", "request-vote-request"]);
    expect(requests).toMatchObject([{ leadershipTransfer: true }, { leadershipTransfer: true }]);
    const vote = receive(following, {
      ...message("request-vote-request"),
      term: 3,
      lastLogIndex: 1,
      lastLogTerm: 1,
      leadershipTransfer: true,
    });
    expect(sent(vote)).toMatchObject([{ kind: "request-vote-response", voteGranted: true }]);
  });

  it("the old leader steps down and votes for the target", () => {
    const request = message("request-vote-request", {
      term: 2,
      lastLogIndex: 1,
      lastLogTerm: 1,
      leadershipTransfer: true,
    });
    const result = receive(transfer(leader, "n2"), request);
    expect(result.state).toMatchObject({ currentTerm: 2, votedFor: "n2" });
    expect(result.state.role.kind).toBe("follower");
  });

  it("the target's next election does not claim the leader's permission", () => {
    const candidate = receive(following, timeoutNow).state;
    const requests = sent(happens(candidate, electionTimeout, { preVote: false }));
    expect(requests).toMatchObject([{ leadershipTransfer: false }, { leadershipTransfer: false }]);
  });

  it("a pre-candidate and a candidate obey a TimeoutNow of their term", () => {
    const preCandidate = happens(server({ currentTerm: 2 }), electionTimeout).state;
    expect(receive(preCandidate, timeoutNow).state.role.kind).toBe("candidate");
    const candidate = receive(candidateOf(3), message("timeout-now-request")).state;
    expect(candidate).toMatchObject({ currentTerm: 2, role: { kind: "candidate" } });
  });

  it("a server that gets a TimeoutNow rejects the reads that it had forwarded", () => {
    const reading = happens(following, { kind: "read", read: "r1" }).state;
    expect(rejections(receive(reading, timeoutNow))).toEqual(["read: leader-lost"]);
  });

  it("a single voter that gets a TimeoutNow leads once its vote is stored", () => {
    const alone = server({ bootstrap: cluster(1), currentTerm: 2 });
    const candidate = receive(alone, timeoutNow).state;
    expect(after(candidate, [allPersisted(candidate)]).role.kind).toBe("leader");
  });
});

describe("a TimeoutNow that must not be obeyed", () => {
  it.each<[string, State, number, string]>([
    [
      "to a learner",
      server({ bootstrap: cluster(2, { learners: ["n1"], voters: ["n2", "n3"] }), currentTerm: 2 }),
      2,
      "not-a-voter",
    ],
    ["of an earlier term", server({ currentTerm: 3 }), 2, "stale-term"],
    ["to the leader of the term", leaderOf(3), 1, "second-leader-of-term"],
    [
      "from a server that is not the leader",
      server({ currentTerm: 2, leaderId: "n3" }),
      2,
      "second-leader-of-term",
    ],
  ])("a TimeoutNow %s is ignored", (_, state, term, reason) => {
    const result = receive(state, message("timeout-now-request", { term }));
    expect(ignoredFor(result)).toEqual([reason]);
    expect(result.state).toEqual(state);
  });

  it("a server that knows of its removal ignores a TimeoutNow", () => {
    const removed = server({
      log: [configurationEntry(1, 1, { voters: ["n2", "n3"], outgoingVoters: [], learners: [] })],
    });
    expect(ignoredFor(receive(removed, message("timeout-now-request")))).toEqual(["not-a-voter"]);
  });

  it("a leader that sends a stale TimeoutNow gets the current term", () => {
    const result = receive(server({ currentTerm: 3 }), message("timeout-now-request", { term: 2 }));
    expect(sent(result)).toMatchObject([{ kind: "heartbeat-response", term: 3 }]);
  });
});

describe("an operator asks for an election (§4.2.3)", () => {
  const campaign: Event = { kind: "campaign" };

  it.each([true, false])(
    "an election on request begins like one after a timeout, with preVote %s",
    (preVote) => {
      const state = server({ currentTerm: 2 });
      const [asked, timedOut] = [campaign, electionTimeout].map((it) =>
        happens(state, it, { preVote }),
      );
      expect(asked).toEqual(timedOut);
    },
  );

  it.each<[string, State, string]>([
    ["a leader", leader, "already-leader"],
    [
      "a learner",
      server({ bootstrap: cluster(2, { voters: ["n2", "n3"], learners: ["n1"] }) }),
      "not-a-voter",
    ],
    [
      "a server that hears a leader",
      server({ leaderId: "n2", leaderContact: true }),
      "leader-contact",
    ],
  ])("%s rejects a request for an election", (_, state, reason) => {
    const result = happens(state, campaign);
    expect(rejections(result)).toEqual([`campaign: ${reason}`]);
    expect(result.state).toEqual(state);
  });

  it("a rejected request names the leader", () => {
    const result = happens(server({ leaderId: "n2", leaderContact: true }), campaign);
    expect(result.effects).toMatchObject([{ kind: "reject", leaderId: "n2" }]);
  });
});

describe("commands of a deposed leader", () => {
  it("a deposed leader does not reject the commands in its log, because they may be committed", () => {
    const proposed = happens(leader, propose("a")).state;
    const result = receive(proposed, message("heartbeat-request", { term: 9 }));
    expect(result.state.role.kind).toBe("follower");
    expect(rejections(result)).toEqual([]);
  });
});
