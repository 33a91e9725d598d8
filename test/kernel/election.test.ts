import { describe, expect, it } from "vitest";
import type { Effect, State } from "../../kernel/index.ts";
import {
  after,
  allPersisted,
  arrival,
  candidateOf,
  cluster,
  configurationEntry,
  electionTimeout,
  happens,
  ignoredFor,
  isSend,
  joint,
  leaderOf,
  leaderRoleOf,
  message,
  noOp,
  persistOf,
  receive,
  reply,
  sent,
  server,
  timersOf,
} from "./build.ts";

const plain = { preVote: false };

describe("to begin an election, a follower increments its current term and transitions to candidate state; it then votes for itself and issues RequestVote RPCs (§3.4)", () => {
  const follower = server({ log: [1, 2], leaderId: "n3", leaderContact: true });
  const result = happens(follower, electionTimeout, plain);

  it("a candidate stores its new term and its own vote in one write", () => {
    expect(result.state).toMatchObject({ currentTerm: 3, votedFor: "n1", leaderId: null });
    expect(persistOf(result)).toMatchObject({ currentTerm: 3, votedFor: "n1", entries: [] });
  });

  it("a candidate does not count its own vote before it is stored", () => {
    expect(result.state.role).toEqual({ kind: "candidate", votesGranted: [] });
  });

  it("a candidate forgets its leader and restarts its election timer", () => {
    expect(result.state.leaderContact).toBe(false);
    expect(timersOf(result)).toEqual(["election"]);
  });

  it("a candidate asks every other voter once its term and vote are stored", () => {
    const last = { lastLogIndex: 2, lastLogTerm: 2, leadershipTransfer: false };
    const request = { from: "n1", term: 3, ...last };
    expect(result.effects.filter(isSend)).toEqual(
      ["n2", "n3"].map((to) => ({
        kind: "send",
        early: false,
        message: { kind: "request-vote-request", ...request, to },
      })),
    );
  });

  it("a candidate asks outgoing voters, but no learners", () => {
    const bootstrap = { ...joint(["n1", "n2"], ["n1", "n3"]), learners: ["l1"] };
    const asked = sent(happens(server({ bootstrap }), electionTimeout, plain));
    expect(asked.map(({ to }) => to)).toEqual(["n3", "n2"]);
  });

  it("a candidate whose election times out starts another one in the next term", () => {
    const again = happens(candidateOf(3), electionTimeout, plain).state;
    expect(again).toMatchObject({ currentTerm: 2, votedFor: "n1" });
    expect(again.role).toEqual({ kind: "candidate", votesGranted: [] });
  });

  it.each([
    ["a learner", cluster(3, { voters: ["n2", "n3"], learners: ["n1"] })],
    ["a server outside the configuration", cluster(3, { voters: ["n2", "n3"] })],
  ])("%s starts no election", (_name, bootstrap) => {
    const state = server({ bootstrap });
    const refused = happens(state, electionTimeout, plain);
    expect(sent(refused).filter(({ kind }) => kind !== "pre-vote-request")).toEqual([]);
    expect(refused.state).toEqual(state);
  });
});

describe("if votedFor is null or candidateId, and candidate's log is at least as up-to-date as receiver's log, grant vote (Figure 3.1)", () => {
  const equal = { lastLogIndex: 3, lastLogTerm: 2 };
  it.each([
    ["it has not voted, and the logs are equal", null, equal, true],
    ["it has voted for this candidate, and the logs are equal", "n2", equal, true],
    ["it has voted for another candidate", "n3", equal, false],
    ["it has voted for itself", "n1", equal, false],
    [
      "it has not voted, and the candidate's log is longer",
      null,
      { lastLogIndex: 4, lastLogTerm: 2 },
      true,
    ],
    [
      "it has not voted, and the candidate's log is shorter but of a later term",
      null,
      { lastLogIndex: 1, lastLogTerm: 3 },
      true,
    ],
    [
      "it has not voted, and the candidate's log is shorter",
      null,
      { lastLogIndex: 2, lastLogTerm: 2 },
      false,
    ],
    [
      "it has not voted, and the candidate's log is longer but of an earlier term",
      null,
      { lastLogIndex: 9, lastLogTerm: 1 },
      false,
    ],
    [
      "it has voted for this candidate, whose log is behind",
      "n2",
      { lastLogIndex: 2, lastLogTerm: 2 },
      false,
    ],
  ])("a server decides on a vote: %s", (_name, votedFor, end, voteGranted) => {
    const state = server({ log: [1, 1, 2], currentTerm: 4, votedFor });
    const result = receive(state, message("request-vote-request", { term: 4, ...end }));
    expect(reply(result)).toMatchObject({ kind: "request-vote-response", term: 4, voteGranted });
    expect(result.state.votedFor).toBe(voteGranted ? "n2" : votedFor);
    // "... without granting vote to candidate": only a granted vote puts off the own campaign.
    expect(timersOf(result)).toEqual(voteGranted ? ["election"] : []);
  });

  it("a server stores its vote before it sends it (§3.8)", () => {
    const { effects } = receive(server(), message("request-vote-request"));
    expect(effects.map(({ kind }) => kind)).toEqual(["persist", "reset-timer", "send"]);
    expect(effects[0]).toMatchObject({ currentTerm: 1, votedFor: "n2", entries: [] });
    expect(effects[2]).toMatchObject({ early: false });
  });

  it("a repeated vote needs no second write", () => {
    const state = server({ currentTerm: 1, votedFor: "n2" });
    expect(persistOf(receive(state, message("request-vote-request")))).toBeUndefined();
  });

  it("a leader votes in a higher term, but never for a log that is behind", () => {
    const leader = leaderOf(3);
    const request = message("request-vote-request", { term: 9 });
    const result = receive(leader, request, { checkQuorum: false });
    expect(result.state).toMatchObject({ currentTerm: 9, votedFor: null });
    expect(reply(result)).toMatchObject({ term: 9, voteGranted: false });
  });

  it("a learner votes if asked, because the candidate may know a newer configuration (§4.1)", () => {
    const bootstrap = cluster(3, { voters: ["n2", "n3"], learners: ["n1"] });
    const result = receive(server({ bootstrap }), message("request-vote-request"));
    expect(reply(result)).toMatchObject({ voteGranted: true });
  });
});

describe("a candidate wins an election if it receives votes from a majority of the servers for the same term (§3.4)", () => {
  const vote = (from: string, term = 1) => message("request-vote-response", { from, term });

  it("a candidate of three wins with its own vote and one more", () => {
    const candidate = candidateOf(3);
    expect(candidate.role).toEqual({ kind: "candidate", votesGranted: ["n1"] });
    expect(receive(candidate, vote("n2")).state.role.kind).toBe("leader");
  });

  it("a candidate of five wins with its own vote and two more", () => {
    const one = receive(candidateOf(5), vote("n4")).state;
    expect(one.role).toEqual({ kind: "candidate", votesGranted: ["n1", "n4"] });
    expect(receive(one, vote("n2")).state.role.kind).toBe("leader");
  });

  it("a candidate can win with the votes of others while it stores its own", () => {
    const candidate = happens(server(), electionTimeout, plain).state;
    const won = after(candidate, [arrival(vote("n3")), arrival(vote("n2"))]);
    expect(won.role.kind).toBe("leader");
  });

  it("a repeated vote counts once", () => {
    const one = receive(candidateOf(5), vote("n2")).state;
    expect(receive(one, vote("n2")).state).toEqual(one);
  });

  it("a candidate in a joint configuration needs a majority of each set (§4.3)", () => {
    const candidate = candidateOf(joint(["n1", "n2", "n3"], ["n1", "n4", "n5"]));
    const oldOnly = after(candidate, [arrival(vote("n2")), arrival(vote("n3"))]);
    expect(oldOnly.role.kind).toBe("candidate");
    expect(receive(oldOnly, vote("n5")).state.role.kind).toBe("leader");
  });

  it("a candidate counts by the joint configuration in its log, not by the first one", () => {
    const both = joint(["n1", "n2", "n3"], ["n1", "n4", "n5"]);
    const candidate = candidateOf(3, { log: [1, configurationEntry(2, 1, both)] });
    const oldOnly = after(candidate, [arrival(vote("n2", 2)), arrival(vote("n3", 2))]);
    expect(oldOnly.role.kind).toBe("candidate");
    expect(receive(oldOnly, vote("n4", 2)).state.role.kind).toBe("leader");
  });

  it("the vote of a learner does not count", () => {
    const candidate = candidateOf(cluster(3, { learners: ["l1"] }));
    expect(receive(candidate, vote("l1")).state.role.kind).toBe("candidate");
  });

  it("a refused vote does not count", () => {
    const candidate = candidateOf(3);
    const result = receive(candidate, { ...vote("n2"), voteGranted: false });
    expect(ignoredFor(result)).toEqual(["vote-refused"]);
    expect(result.state).toEqual(candidate);
  });

  it("a vote of an earlier term does not count", () => {
    const candidate = candidateOf(3, { currentTerm: 4 });
    const result = receive(candidate, vote("n2", 4));
    expect(ignoredFor(result)).toEqual(["stale-term"]);
    expect(result.state).toEqual(candidate);
  });

  it.each([
    ["a follower", server({ currentTerm: 1 })],
    ["a pre-candidate", happens(server({ currentTerm: 1 }), electionTimeout).state],
    ["a leader", leaderOf(3)],
  ])("%s counts no votes", (_name, state) => {
    const result = receive(state, vote("n3"));
    expect(ignoredFor(result)).toEqual(["not-campaigning"]);
    expect(result.state).toEqual(state);
  });
});

describe("a single voter", () => {
  const alone = cluster(1);
  it.each([true, false])(
    "a single voter leads once its own vote is stored (preVote: %s)",
    (preVote) => {
      const asked = happens(server({ bootstrap: alone }), electionTimeout, { preVote });
      expect(asked.state.role).toEqual({ kind: "candidate", votesGranted: [] });
      expect(persistOf(asked)).toMatchObject({ currentTerm: 1, votedFor: "n1" });
      expect(sent(asked)).toEqual([]);
      const won = happens(asked.state, allPersisted(asked.state), { preVote });
      expect(won.state.role.kind).toBe("leader");
    },
  );

  it("a single voter does not lead because of a write of an earlier term", () => {
    const asked = happens(server({ bootstrap: alone, currentTerm: 3 }), electionTimeout).state;
    const stale = { ...allPersisted(asked), kind: "persisted" as const, currentTerm: 3 };
    const result = happens(asked, { ...stale, lastIndex: 0, lastTerm: 0 });
    expect(ignoredFor(result)).toEqual(["nothing-awaits-persistence"]);
    expect(result.state).toEqual(asked);
  });

  it("a single voter with a learner leads alone and sends it the log", () => {
    const bootstrap = cluster(1, { learners: ["l1"] });
    const asked = happens(server({ bootstrap }), electionTimeout).state;
    const won = happens(asked, allPersisted(asked));
    expect(sent(won)).toMatchObject([{ kind: "append-entries-request", to: "l1" }]);
  });
});

describe("upon election", () => {
  const result = receive(
    candidateOf(3, { log: [1, 2] }),
    message("request-vote-response", { term: 3 }),
  );
  const { state } = result;

  it("a new leader starts with nextIndex after its log and matchIndex 0 (Figure 3.1)", () => {
    const before = { matchIndex: 0, nextIndex: 3, mode: "probe", silentFor: 2 };
    // What was sent at once is the no-op, entry 3.
    expect(leaderRoleOf(state)).toEqual({
      kind: "leader",
      durableIndex: 0,
      peers: ["n2", "n3"].map((id) => {
        return { id, ...before, inFlight: [{ lastIndex: 3, chars: 0 }] };
      }),
      // Two commands of earlier leaders, `c1` and `c2`, are not known to be committed.
      uncommittedChars: 4,
      transferTo: null,
      sentTimeoutNow: false,
      reads: { round: null, waiting: [], lease: false },
    });
  });

  it("a new leader appends a no-op of its term (§6.4)", () => {
    expect(persistOf(result)).toMatchObject({ entries: [noOp(3, 3)], lastIndex: 3, lastTerm: 3 });
    expect(state.commitIndex).toBe(0);
  });

  it("a new leader sends its no-op to every peer at once, learners included", () => {
    const bootstrap = cluster(2, { learners: ["l1"] });
    const won = receive(candidateOf(bootstrap), message("request-vote-response"));
    expect(won.effects.filter(isSend)).toMatchObject(
      ["l1", "n2"].map((to) => ({ early: true, message: { to, entries: [noOp(1, 1)] } })),
    );
  });

  it("a new leader knows itself as leader and starts both its timers", () => {
    expect(state.leaderId).toBe("n1");
    expect(timersOf(result)).toEqual(["election", "heartbeat"]);
  });
});

describe("an operator asks for an election", () => {
  const campaign = { kind: "campaign" } as const;

  function rejectedFor(state: State): readonly Effect[] {
    const result = happens(state, campaign);
    expect(result.state).toBe(state);
    return result.effects;
  }

  function refused(reason: string, leaderId: string | null = null): readonly unknown[] {
    return [{ kind: "reject", request: "campaign", reason, read: null, leaderId }];
  }

  it.each([
    ["with PreVote", { preVote: true }],
    ["without PreVote", { preVote: false }],
  ])("an election on request begins like one after a timeout: %s", (_name, options) => {
    const alike = happens(server({ log: [1, 1] }), electionTimeout, options);
    expect(happens(server({ log: [1, 1] }), campaign, options)).toEqual(alike);
  });

  it("a candidate that is asked for an election starts one in the next term", () => {
    const again = happens(candidateOf(3), campaign, { preVote: false }).state;
    expect(again).toMatchObject({ currentTerm: 2, votedFor: "n1" });
  });

  it("a leader rejects a request for an election", () => {
    expect(rejectedFor(leaderOf(3))).toEqual(refused("already-leader", "n1"));
  });

  it("a server that hears a leader rejects a request for an election (§4.2.3)", () => {
    const hearing = server({ leaderId: "n2", leaderContact: true });
    expect(rejectedFor(hearing)).toEqual(refused("leader-contact", "n2"));
    const silent = server({ leaderId: "n2", leaderContact: false });
    expect(happens(silent, campaign).state.role.kind).toBe("pre-candidate");
  });

  it("learners, non-members and servers that wait to join reject a request for an election", () => {
    const others = ["n2", "n3"];
    for (const bootstrap of [
      cluster(0, { voters: others, learners: ["n1"] }),
      cluster(0, { voters: others }),
      cluster(0),
    ]) {
      expect(rejectedFor(server({ bootstrap }))).toEqual(refused("not-a-voter"));
    }
  });

  it("an outgoing voter starts an election on request (§4.3)", () => {
    const bootstrap = joint(["n1", "n2", "n3"], ["n2", "n3", "n4"]);
    expect(happens(server({ bootstrap }), campaign).state.role.kind).toBe("pre-candidate");
  });

  it("a removed server starts elections until it knows that its removal is committed (§4.2.2)", () => {
    const leaving = configurationEntry(1, 1, cluster(0, { voters: ["n2", "n3"] }));
    const left = server({ log: [leaving] });
    expect(happens(left, campaign).state.role.kind).toBe("pre-candidate");
    expect(rejectedFor({ ...left, commitIndex: 1 })).toEqual(refused("not-a-voter"));
  });
});

describe("the election timeout of a server that does not vote", () => {
  it("a learner whose election timer runs out forgets its leader and changes nothing else", () => {
    const learner = server({
      bootstrap: cluster(0, { voters: ["n2", "n3"], learners: ["n1"] }),
      leaderId: "n2",
    });
    const result = happens(learner, electionTimeout, { preVote: false });
    expect(sent(result).map(({ kind }) => kind)).toEqual(["pre-vote-request", "pre-vote-request"]);
    expect(result.state).toEqual({ ...learner, leaderId: null });
  });
});
