import { describe, expect, it } from "vitest";
import { kernelConfig, type State } from "../../kernel/index.ts";
import {
  acknowledgedBy,
  after,
  arrival,
  candidateOf,
  cluster,
  configurationEntry,
  electionTimeout,
  happens,
  ignoredFor,
  joint,
  leaderOf,
  leaderRoleOf,
  message,
  minimumElectionTimeout,
  peerOf,
  receive,
  reply,
  server,
  timersOf,
} from "./build.ts";

const heartbeat = message("heartbeat-request");
const inContact = receive(server(), heartbeat).state;

describe("if AppendEntries RPC received from new leader: convert to follower (Figure 3.1)", () => {
  it.each([
    ["a follower", server({ currentTerm: 1 })],
    ["a pre-candidate", happens(server({ currentTerm: 1 }), electionTimeout).state],
    ["a candidate", candidateOf(3)],
    ["a candidate of an earlier term", candidateOf(3, { currentTerm: 0 })],
  ])("%s follows a leader of its term", (_name, state) => {
    for (const kind of ["append-entries-request", "heartbeat-request"] as const) {
      const result = receive(state, message(kind));
      expect(result.state.role).toEqual({ kind: "follower", reads: [] });
      expect(result.state).toMatchObject({ leaderId: "n2", leaderContact: true });
      expect(timersOf(result)).toEqual(["election", "minimum-election"]);
    }
  });

  it("a server follows a leader that it did not vote for", () => {
    const state = server({ currentTerm: 1, votedFor: "n3" });
    expect(receive(state, heartbeat).state).toMatchObject({ votedFor: "n3", leaderId: "n2" });
  });

  it("a server keeps no leader contact if neither preVote nor checkQuorum is on", () => {
    const result = receive(server(), heartbeat, { preVote: false, checkQuorum: false });
    expect(result.state).toMatchObject({ leaderId: "n2", leaderContact: false });
    expect(timersOf(result)).toEqual(["election"]);
  });

  it.each([
    ["preVote", { preVote: true, checkQuorum: false }],
    ["checkQuorum", { preVote: false, checkQuorum: true }],
  ])("a server keeps leader contact if only %s is on", (_name, options) => {
    expect(receive(server(), heartbeat, options).state.leaderContact).toBe(true);
  });

  it("preVote and checkQuorum are on by default", () => {
    expect(kernelConfig("n1")).toMatchObject({ preVote: true, checkQuorum: true });
  });
});

describe("a second leader in one term", () => {
  it.each([
    [
      "a follower of another leader",
      server({ currentTerm: 1, leaderId: "n3", leaderContact: true }),
    ],
    ["the leader itself", leaderOf(3)],
  ])("%s ignores a second leader of its term", (_name, state) => {
    for (const kind of ["append-entries-request", "heartbeat-request"] as const) {
      const result = receive(state, message(kind));
      expect(result.effects).toMatchObject([{ kind: "ignored", reason: "second-leader-of-term" }]);
      expect(result.state).toEqual(state);
    }
  });
});

describe("a server that receives a RequestVote within the minimum election timeout of hearing from a current leader does not update its term or grant its vote (§4.2.3)", () => {
  const request = message("request-vote-request", { from: "n3", term: 9 });

  it.each([
    ["a server that hears a leader", inContact],
    ["a server that heard the leader of an earlier term", { ...inContact, leaderId: null }],
    ["a leader", leaderOf(3)],
  ])("%s ignores a RequestVote and its term", (_name, state) => {
    const result = receive(state, request);
    expect(result.effects).toMatchObject([{ kind: "ignored", reason: "leader-contact" }]);
    expect(result.state).toEqual(state);
  });

  it("without checkQuorum, a RequestVote of a higher term deposes a leader", () => {
    const result = receive(inContact, request, { checkQuorum: false });
    expect(reply(result)).toMatchObject({ term: 9, voteGranted: true });
  });

  it("a server votes again after the minimum election timeout", () => {
    const result = happens(inContact, minimumElectionTimeout);
    expect(result.state).toEqual({ ...inContact, leaderContact: false });
    expect(result.effects).toEqual([]);
    expect(reply(receive(result.state, request))).toMatchObject({ term: 9, voteGranted: true });
  });

  it("a server votes again after its own election timeout", () => {
    const waited = happens(inContact, electionTimeout).state;
    expect(reply(receive(waited, request))).toMatchObject({ term: 9, voteGranted: true });
  });

  it("a server that voted for a candidate does not hear a leader yet", () => {
    const voted = receive(server(), message("request-vote-request")).state;
    expect(voted.leaderContact).toBe(false);
  });

  it.each([
    ["a server that heard nobody", server()],
    ["a leader", leaderOf(3)],
  ])("the minimum election timeout of %s is ignored", (_name, state) => {
    const result = happens(state, minimumElectionTimeout);
    expect(ignoredFor(result)).toEqual(["no-leader-contact"]);
    expect(result.state).toEqual(state);
  });
});

describe("a leader steps down if an election timeout elapses without a successful round of heartbeats to a majority of its cluster (§6.2)", () => {
  const five = leaderOf(5);
  const answersOf = (...ids: string[]) =>
    ids.map((from) => arrival(message("heartbeat-response", { from })));

  it.each([
    ["nobody", [], false],
    ["one of four others", ["n2"], false],
    ["two of four others, a majority with itself", ["n2", "n5"], true],
    ["all others", ["n2", "n3", "n4", "n5"], true],
  ])("a leader leads on only if it hears a quorum: it heard %s", (_name, heard, staysLeader) => {
    const state = after(five, answersOf(...heard));
    const result = happens(state, electionTimeout);
    expect(result.state.role.kind).toBe(staysLeader ? "leader" : "follower");
    expect(result.state.leaderId).toBe(staysLeader ? "n1" : null);
    expect(timersOf(result)).toEqual(["election"]);
    expect(result.state).toMatchObject({ currentTerm: 1, votedFor: "n1" });
  });

  it("each election timeout of a leader checks its quorum again", () => {
    const once = happens(after(five, answersOf("n2", "n3")), electionTimeout).state;
    expect(leaderRoleOf(once).peers.every(({ silentFor }) => silentFor > 0)).toBe(true);
    expect(happens(once, electionTimeout).state.role.kind).toBe("follower");
  });

  it.each([
    ["an acknowledgement", message("append-entries-accepted", { matchIndex: 1 })],
    ["a stale acknowledgement", message("append-entries-accepted", { matchIndex: 0 })],
    ["a rejection", message("append-entries-rejected")],
    ["a heartbeat response", message("heartbeat-response")],
  ])("%s shows that the peer is alive", (_name, answer) => {
    expect(peerOf(receive(leaderOf(3), answer).state, "n2").silentFor).toBe(0);
  });

  it("learners do not count towards a leader's quorum check", () => {
    const leader = leaderOf(cluster(3, { learners: ["l1", "l2"] }));
    const state = after(leader, answersOf("l1", "l2"));
    expect(happens(state, electionTimeout).state.role.kind).toBe("follower");
  });

  it("a leader must hear a majority of each set of a joint configuration", () => {
    const leader = leaderOf(joint(["n1", "n2", "n3"], ["n1", "n4", "n5"]));
    const oneHalf = after(leader, answersOf("n2", "n3"));
    expect(happens(oneHalf, electionTimeout).state.role.kind).toBe("follower");
    const bothHalves = after(leader, answersOf("n2", "n4"));
    expect(happens(bothHalves, electionTimeout).state.role.kind).toBe("leader");
  });

  it("the quorum check uses the joint configuration in the log", () => {
    const both = joint(["n1", "n2", "n3"], ["n1", "n4", "n5"]);
    const leader = leaderOf(3, { log: [configurationEntry(1, 1, both)] });
    const answers = ["n2", "n3"].map((from) =>
      arrival(message("heartbeat-response", { from, term: 2 })),
    );
    expect(happens(after(leader, answers), electionTimeout).state.role.kind).toBe("follower");
  });

  it("a single voter always has its quorum", () => {
    expect(happens(leaderOf(1), electionTimeout).state.role.kind).toBe("leader");
  });

  it("without checkQuorum a leader never steps down, but knows who is silent", () => {
    let state: State = acknowledgedBy(leaderOf(3), ["n2"], { checkQuorum: false });
    const silences = [0, 1, 2, 3].map(() => {
      const { silentFor } = peerOf(state, "n2");
      const result = happens(state, electionTimeout, { checkQuorum: false });
      expect(timersOf(result)).toEqual(["election"]);
      state = result.state;
      return silentFor;
    });
    expect(silences).toEqual([0, 1, 2, 2]);
    expect(state.role.kind).toBe("leader");
  });
});
