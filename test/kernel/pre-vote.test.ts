import { describe, expect, it } from "vitest";
import {
  arrival,
  candidateOf,
  cluster,
  electionTimeout,
  entries,
  happens,
  ignoredFor,
  isSend,
  joint,
  leaderOf,
  message,
  persistOf,
  receive,
  reply,
  sent,
  server,
  timersOf,
} from "./build.ts";

const follower = server({ log: [1, 2], leaderId: "n3", leaderContact: true });
const preCandidate = happens(follower, electionTimeout).state;

describe("a candidate only increments its term if it first learns from a majority that they would vote for it (§9.6)", () => {
  it("with PreVote, an election timeout changes no term or vote, and stores nothing", () => {
    const result = happens(follower, electionTimeout);
    expect(result.state).toMatchObject({ currentTerm: 2, votedFor: null, leaderId: null });
    expect(result.state.role).toEqual({ kind: "pre-candidate", votesGranted: ["n1"] });
    expect(persistOf(result)).toBeUndefined();
    expect(timersOf(result)).toEqual(["election"]);
  });

  it("a pre-candidate asks every other voter about the next term, without waiting for its disk", () => {
    const { effects } = happens(follower, electionTimeout);
    const request = {
      kind: "pre-vote-request",
      from: "n1",
      term: 3,
      lastLogIndex: 2,
      lastLogTerm: 2,
    };
    expect(effects.filter(isSend)).toEqual([
      { kind: "send", early: true, message: { ...request, to: "n2" } },
      { kind: "send", early: true, message: { ...request, to: "n3" } },
    ]);
  });

  it("a pre-candidate of five starts its election with the second granted pre-vote", () => {
    const five = happens(server({ bootstrap: cluster(5) }), electionTimeout).state;
    const one = receive(five, message("pre-vote-response", { from: "n2" }));
    expect(one.state.role).toEqual({ kind: "pre-candidate", votesGranted: ["n1", "n2"] });
    const two = receive(one.state, message("pre-vote-response", { from: "n3" }));
    expect(two.state).toMatchObject({ currentTerm: 1, votedFor: "n1" });
    expect(two.state.role).toEqual({ kind: "candidate", votesGranted: [] });
    expect(sent(two).map(({ kind }) => kind)).toEqual(Array(4).fill("request-vote-request"));
  });

  it("a repeated pre-vote counts once", () => {
    const five = happens(server({ bootstrap: cluster(5) }), electionTimeout).state;
    const grant = message("pre-vote-response");
    const once = receive(five, grant).state;
    expect(receive(once, grant).state).toEqual(once);
  });

  it("a pre-candidate in a joint configuration needs a majority of each set", () => {
    const bootstrap = joint(["n1", "n2", "n3"], ["n1", "n4", "n5"]);
    let state = happens(server({ bootstrap }), electionTimeout).state;
    for (const from of ["n2", "n3"]) {
      state = receive(state, message("pre-vote-response", { from })).state;
    }
    expect(state.role.kind).toBe("pre-candidate");
    state = receive(state, message("pre-vote-response", { from: "n4" })).state;
    expect(state.role.kind).toBe("candidate");
  });

  it("a single voter starts its election without asking", () => {
    const { state } = happens(server({ bootstrap: cluster(1) }), electionTimeout);
    expect(state).toMatchObject({ currentTerm: 1, votedFor: "n1", role: { kind: "candidate" } });
  });

  it("a pre-candidate that times out asks again about the same term, and counts again", () => {
    const five = happens(server({ bootstrap: cluster(5) }), electionTimeout).state;
    const one = receive(five, message("pre-vote-response")).state;
    expect(happens(one, electionTimeout).state).toEqual(five);
  });
});

describe("would grant, if the log is up-to-date and no leader was heard (§9.6)", () => {
  const own = server({ log: [1, 1, 2] });
  it.each([
    ["the next term and an equal log", own, { term: 3, lastLogIndex: 3, lastLogTerm: 2 }, true],
    [
      "the next term and a log of a later term",
      own,
      { term: 3, lastLogIndex: 1, lastLogTerm: 3 },
      true,
    ],
    ["the next term but a shorter log", own, { term: 3, lastLogIndex: 2, lastLogTerm: 2 }, false],
    [
      "the next term but a log of an earlier term",
      own,
      { term: 3, lastLogIndex: 9, lastLogTerm: 1 },
      false,
    ],
    ["this server's own term", own, { term: 2, lastLogIndex: 3, lastLogTerm: 2 }, false],
    ["an earlier term", own, { term: 1, lastLogIndex: 3, lastLogTerm: 2 }, false],
    [
      "the next term, after a vote in this one",
      { ...own, votedFor: "n3" },
      { term: 3, lastLogIndex: 3, lastLogTerm: 2 },
      true,
    ],
    [
      "the next term while this server hears a leader",
      { ...own, leaderId: "n3", leaderContact: true },
      { term: 3, lastLogIndex: 3, lastLogTerm: 2 },
      false,
    ],
    [
      "any term while this server leads",
      leaderOf(3),
      { term: 9, lastLogIndex: 9, lastLogTerm: 9 },
      false,
    ],
    [
      "the next term while this server is a candidate",
      candidateOf(3),
      { term: 2, lastLogIndex: 0, lastLogTerm: 0 },
      true,
    ],
  ])("a server answers a PreVote request for %s", (_name, state, fields, voteGranted) => {
    const result = receive(state, message("pre-vote-request", fields));
    expect(reply(result)).toMatchObject({ kind: "pre-vote-response", to: "n2", voteGranted });
    // Neither side of the question promises anything: no state, no write, no timer.
    expect(result.state).toEqual(state);
    expect(result.effects).toHaveLength(1);
    expect(result.effects[0]).toMatchObject({ kind: "send", early: true });
  });

  it("a granted pre-vote repeats the term of the request", () => {
    const grant = reply(receive(server(), message("pre-vote-request", { term: 9 })));
    expect(grant).toMatchObject({ term: 9, voteGranted: true });
  });

  it("a refused pre-vote carries the responder's term", () => {
    const refusal = reply(receive(own, message("pre-vote-request", { term: 1 })));
    expect(refusal).toMatchObject({ term: 2, voteGranted: false });
    const sender = happens(server(), electionTimeout).state;
    const told = receive(sender, { ...refusal, from: "n2", to: "n1" }).state;
    expect(told).toMatchObject({ currentTerm: 2, role: { kind: "follower" } });
  });
});

describe("only a grant of this very campaign counts", () => {
  it.each([
    ["a refused pre-vote", { term: 2, voteGranted: false }, "vote-refused"],
    ["a pre-vote for an earlier election", { term: 2, voteGranted: true }, "stale-term"],
    [
      "a pre-vote for a term that nobody asked about",
      { term: 4, voteGranted: true },
      "impossible-term",
    ],
  ])("a pre-candidate ignores %s", (_name, fields, reason) => {
    const result = receive(preCandidate, message("pre-vote-response", fields));
    expect(result.effects).toMatchObject([{ kind: "ignored", reason }]);
    expect(result.state).toEqual(preCandidate);
  });

  it.each([
    ["a follower", follower],
    ["a candidate", candidateOf(3, { log: [1, 2] })],
    ["a leader", leaderOf(3, { log: [1, 2] })],
  ])("%s counts no pre-votes", (_name, state) => {
    const grant = message("pre-vote-response", { term: state.currentTerm + 1 });
    const result = receive(state, grant);
    expect(ignoredFor(result)).toEqual(["not-campaigning"]);
    expect(result.state).toEqual(state);
  });

  it("a pre-vote does not count as a vote", () => {
    const candidate = candidateOf(3);
    const { state } = receive(candidate, message("pre-vote-response", { term: 1 }));
    expect(state).toEqual(candidate);
  });

  it("the pre-vote of a learner does not count", () => {
    const bootstrap = cluster(3, { learners: ["l1"] });
    const asked = happens(server({ bootstrap }), electionTimeout).state;
    const { state } = receive(asked, message("pre-vote-response", { from: "l1" }));
    expect(state.role.kind).toBe("pre-candidate");
  });
});

describe("a pre-candidate that hears from a leader follows it", () => {
  it.each([2, 3])("a pre-candidate follows a leader of term %i", (term) => {
    const heard = arrival(message("heartbeat-request", { from: "n3", term }));
    const { state } = happens(preCandidate, heard);
    expect(state).toMatchObject({ currentTerm: term, leaderId: "n3", leaderContact: true });
    expect(state.role).toEqual({ kind: "follower", reads: [] });
  });

  it("a pre-candidate takes entries from a leader", () => {
    const append = message("append-entries-request", { term: 2, entries: entries([1, 2, 2]) });
    expect(receive(preCandidate, append).state.role).toEqual({ kind: "follower", reads: [] });
  });
});
