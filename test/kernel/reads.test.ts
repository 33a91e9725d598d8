import { describe, expect, it } from "vitest";
import type { Event, Message, ReadName, State } from "../../kernel/index.ts";
import {
  acknowledgedBy,
  after,
  arrival,
  cluster,
  configurationEntry,
  electionTimeout,
  happens,
  heartbeatTimeout,
  ignoredFor,
  joint,
  leaderOf,
  leaderRoleOf,
  message,
  propose,
  type Result,
  receive,
  reply,
  sent,
  server,
  timersOf,
} from "./build.ts";

/** It has committed the no-op of its term. */
const leader = acknowledgedBy(leaderOf(3), ["n2", "n3"]);
const fresh = leaderOf(3);
const follower = server({ log: [1], leaderId: "n2" });

function read(name: string): Event {
  return { kind: "read", read: name };
}

function named(...names: readonly string[]): readonly ReadName[] {
  return names.map((name) => {
    const [origin = "", it = ""] = name.split(" ");
    return { origin, read: it };
  });
}

/** `from` confirms the round of these reads, `n1 r1` being r1 of n1. */
function confirms(from: string, ...names: readonly string[]): Event {
  return arrival(message("heartbeat-response", { from, context: named(...names) }));
}

function forwarded(from: string, it: string): Event {
  return arrival(message("read-index-request", { from, read: it }));
}

/** What the step answers and rejects, to its own host and to others. */
function outcomes({ effects }: Result): readonly string[] {
  return effects.flatMap((effect) => {
    if (effect.kind === "read-ready") return [`${effect.read} at ${effect.index}`];
    if (effect.kind === "reject") return [`${effect.read} ${effect.reason}`];
    if (effect.kind !== "send" || effect.message.kind !== "read-index-response") return [];
    const { to, read: it, index } = effect.message;
    return [`${it} of ${to} at ${index}`];
  });
}

function contexts(result: Result): readonly unknown[] {
  return sent(result).flatMap((it) => (it.kind === "heartbeat-request" ? [it.context] : []));
}

describe("the leader saves its commit index, and makes sure with a round of heartbeats that it still leads (§6.4)", () => {
  const asked = happens(leader, read("r1"));

  it("a read starts a round of heartbeats at once", () => {
    expect(contexts(asked)).toEqual([named("n1 r1"), named("n1 r1")]);
    expect(outcomes(asked)).toEqual([]);
  });

  it("the leader answers a read once a majority has responded", () => {
    expect(outcomes(happens(asked.state, confirms("n2", "n1 r1")))).toEqual(["r1 at 1"]);
  });

  it("a read waits for the commit index from the start of its round", () => {
    const proposed = happens(asked.state, propose("a")).state;
    const committed = acknowledgedBy(proposed, ["n2"]);
    expect(committed.commitIndex).toBe(2);
    expect(outcomes(happens(committed, confirms("n3", "n1 r1")))).toEqual(["r1 at 1"]);
  });

  it("a peer confirms a round once, however often it responds", () => {
    const five = happens(acknowledgedBy(leaderOf(5), ["n2", "n3"]), read("r1")).state;
    const twice = after(five, [confirms("n2", "n1 r1")]);
    expect(outcomes(happens(twice, confirms("n2", "n1 r1")))).toEqual([]);
    expect(outcomes(happens(twice, confirms("n3", "n1 r1")))).toEqual(["r1 at 1"]);
  });

  it("a read is answered once, whatever arrives later", () => {
    const done = after(asked.state, [confirms("n2", "n1 r1")]);
    expect(outcomes(happens(done, confirms("n3", "n1 r1")))).toEqual([]);
  });

  it("a single voter answers reads without asking", () => {
    const alone = acknowledgedBy(leaderOf(1), []);
    expect(outcomes(happens(alone, read("r1")))).toEqual(["r1 at 1"]);
  });

  it("heartbeats repeat the context while the round runs, and no longer", () => {
    expect(contexts(happens(asked.state, heartbeatTimeout))).toEqual([
      named("n1 r1"),
      named("n1 r1"),
    ]);
    const done = after(asked.state, [confirms("n2", "n1 r1")]);
    expect(contexts(happens(done, heartbeatTimeout))).toEqual([[], []]);
  });

  it.each<[string, Event]>([
    ["without a context", confirms("n2")],
    ["with the context of another round", confirms("n2", "n1 r0")],
    ["with the context of a round with more reads", confirms("n2", "n1 r1", "n1 r2")],
    ["with a read of the same name from another server", confirms("n2", "n2 r1")],
    ["from a server that does not vote", confirms("n9", "n1 r1")],
    ["that accepts entries", arrival(message("append-entries-accepted", { matchIndex: 1 }))],
  ])("a response %s does not confirm a read", (_, event) => {
    const result = happens(asked.state, event);
    expect(outcomes(result)).toEqual([]);
    expect(leaderRoleOf(result.state).reads.round?.acknowledgedBy).toEqual([]);
  });

  it("a response of an earlier term does not confirm a read", () => {
    const later = acknowledgedBy(leaderOf(3, { log: [1] }), ["n2"]);
    const round = happens(later, read("r1")).state;
    const result = happens(round, confirms("n2", "n1 r1"));
    expect(ignoredFor(result)).toEqual(["stale-term"]);
    expect(outcomes(result)).toEqual([]);
  });
});

describe("a leader must have committed in its term to know what is committed (§6.4)", () => {
  it("reads wait until the leader has committed in its term, and then share a round", () => {
    const waiting = happens(fresh, read("r1"));
    expect(sent(waiting)).toEqual([]);
    const both = after(waiting.state, [read("r2")]);
    const acknowledged = arrival(message("append-entries-accepted", { matchIndex: 1 }));
    const begun = happens(acknowledgedBy(both, []), acknowledged);
    expect(contexts(begun)).toEqual([named("n1 r1"), named("n1 r1")]);
    expect(outcomes(happens(begun.state, confirms("n3", "n1 r1")))).toEqual(["r1 at 1", "r2 at 1"]);
  });
});

describe("reads that come while a round runs are the next one's (§6.4)", () => {
  const running = after(leader, [read("r1"), read("r2"), forwarded("n3", "x"), read("r3")]);

  it("responses to a running round do not confirm later reads", () => {
    const result = happens(running, confirms("n2", "n1 r1"));
    expect(outcomes(result)).toEqual(["r1 at 1"]);
    expect(contexts(result)).toEqual([named("n1 r2"), named("n1 r2")]);
    expect(outcomes(happens(result.state, confirms("n3", "n1 r1")))).toEqual([]);
  });

  it("one round answers all reads that waited", () => {
    const next = after(running, [confirms("n2", "n1 r1")]);
    expect(outcomes(happens(next, confirms("n2", "n1 r2")))).toEqual([
      "r2 at 1",
      "x of n3 at 1",
      "r3 at 1",
    ]);
  });
});

describe("a round is named so that no earlier answer can confirm it", () => {
  it("the context of a round is one read of the leader's own, if it has one", () => {
    const running = after(leader, [read("r0"), forwarded("n3", "x"), read("r1")]);
    const next = happens(running, confirms("n2", "n1 r0"));
    expect(contexts(next)).toEqual([named("n1 r1"), named("n1 r1")]);
  });

  it("the context of a round with only forwarded reads has all of them", () => {
    const running = after(leader, [read("r0"), forwarded("n3", "x"), forwarded("n2", "y")]);
    const next = happens(running, confirms("n2", "n1 r0"));
    expect(contexts(next)).toEqual([named("n3 x", "n2 y"), named("n3 x", "n2 y")]);
  });

  it("a response that was sent before a read was asked does not confirm it", () => {
    // n2's answer to the first round of x is still on its way when x and y are asked together.
    const answered = after(leader, [forwarded("n3", "x"), confirms("n3", "n3 x")]);
    const running = after(answered, [read("r0"), forwarded("n3", "x"), forwarded("n2", "y")]);
    const next = after(running, [confirms("n3", "n1 r0")]);
    expect(outcomes(happens(next, confirms("n2", "n3 x")))).toEqual([]);
    expect(outcomes(happens(next, confirms("n2", "n3 x", "n2 y")))).toEqual([
      "x of n3 at 1",
      "y of n2 at 1",
    ]);
  });
});

describe("confirmation is by the members in force (§4.1, §4.3)", () => {
  it("learners do not count towards a round of reads", () => {
    const state = acknowledgedBy(leaderOf(cluster(2, { learners: ["n3"] })), ["n2"]);
    const round = happens(state, read("r1")).state;
    expect(outcomes(happens(round, confirms("n3", "n1 r1")))).toEqual([]);
    expect(outcomes(happens(round, confirms("n2", "n1 r1")))).toEqual(["r1 at 1"]);
  });

  it("a round of reads needs a majority of each set of a joint configuration", () => {
    const halves = joint(["n1", "n2", "n3"], ["n1", "n4", "n5"]);
    const state = acknowledgedBy(leaderOf(halves), ["n2", "n4"]);
    const round = happens(state, read("r1")).state;
    const half = after(round, [confirms("n2", "n1 r1"), confirms("n3", "n1 r1")]);
    expect(leaderRoleOf(half).reads.round).not.toBeNull();
    expect(outcomes(happens(half, confirms("n5", "n1 r1")))).toHaveLength(1);
  });

  it("a membership change can complete a round of reads", () => {
    const two = acknowledgedBy(leaderOf(2), ["n2"]);
    const change: Event = { kind: "propose-configuration", voters: ["n1"], learners: [] };
    const changing = after(two, [change, read("r1")]);
    const left = arrival(message("append-entries-accepted", { matchIndex: 2 }));
    const result = happens(acknowledgedBy(changing, []), left);
    expect(outcomes(result)).toEqual(["r1 at 1"]);
  });
});

describe("a follower asks its leader, and waits (§6.4)", () => {
  const asked = happens(follower, read("r1"));

  it("a follower forwards a read to its leader at once", () => {
    expect(sent(asked)).toEqual([
      { kind: "read-index-request", from: "n1", to: "n2", term: 1, read: "r1" },
    ]);
  });

  it("a learner forwards a read to its leader", () => {
    const learner = server({
      bootstrap: cluster(2, { voters: ["n2", "n3"], learners: ["n1"] }),
      leaderId: "n2",
    });
    expect(reply(happens(learner, read("r1"))).to).toBe("n2");
  });

  it("a follower answers a read once, when the leader has", () => {
    const answer = arrival(message("read-index-response", { index: 7 }));
    const result = happens(asked.state, answer);
    expect(outcomes(result)).toEqual(["r1 at 7"]);
    expect(ignoredFor(happens(result.state, answer))).toEqual(["unknown-read"]);
  });

  it("a follower forwards unanswered reads again when its heartbeat timer runs out", () => {
    expect(timersOf(asked)).toEqual(["heartbeat"]);
    const both = happens(asked.state, read("r2"));
    // The timer runs already: starting it again would put off the first read.
    expect(timersOf(both)).toEqual([]);
    const again = happens(both.state, heartbeatTimeout);
    expect(sent(again)).toMatchObject([{ read: "r1" }, { read: "r2" }]);
    expect(timersOf(again)).toEqual(["heartbeat"]);
    const answered = after(both.state, [arrival(message("read-index-response"))]);
    expect(sent(happens(answered, heartbeatTimeout))).toMatchObject([{ read: "r2" }]);
  });

  it("without losses, a forwarded read costs one request and one answer", () => {
    const heard = receive(asked.state, message("heartbeat-request"));
    expect(sent(heard).map(({ kind }) => kind)).toEqual(["heartbeat-response"]);
    const done = receive(heard.state, message("read-index-response"));
    expect(ignoredFor(happens(done.state, heartbeatTimeout))).toEqual(["not-leader"]);
  });

  it.each([
    ["a leader", leader],
    ["a follower", follower],
  ])("%s refuses more reads than its limit", (_, state) => {
    const full = after(state, [read("r1"), read("r2")], { maxPendingReads: 2 });
    const result = happens(full, read("r3"), { maxPendingReads: 2 });
    expect(outcomes(result)).toEqual(["r3 overloaded"]);
    expect(result.state).toEqual(full);
  });

  it("the leader accepts a forwarded read once, like its own", () => {
    const taken = happens(leader, forwarded("n3", "r1"));
    expect(contexts(taken)).toEqual([named("n3 r1"), named("n3 r1")]);
    expect(ignoredFor(happens(taken.state, forwarded("n3", "r1")))).toEqual(["repeated-read"]);
    expect(outcomes(happens(taken.state, confirms("n3", "n3 r1")))).toEqual(["r1 of n3 at 1"]);
  });

  it("reads of the same name from two servers are different reads", () => {
    const both = after(leader, [forwarded("n2", "r1"), forwarded("n3", "r1")]);
    expect(leaderRoleOf(both).reads.waiting).toEqual(named("n3 r1"));
  });

  it("a server that does not lead ignores forwarded reads", () => {
    const result = receive(follower, message("read-index-request"));
    expect(ignoredFor(result)).toEqual(["not-leader"]);
    expect(result.state).toEqual(follower);
  });
});

describe("every read is answered or rejected, never dropped", () => {
  const asked = after(follower, [read("r1"), read("r2")]);
  const voter = { voters: ["n2", "n3"], learners: ["n1"] };
  const learner = after(server({ bootstrap: cluster(2, voter), log: [1], leaderId: "n2" }), [
    read("r1"),
    read("r2"),
  ]);
  const vote = message("request-vote-request", {
    from: "n3",
    term: 2,
    lastLogIndex: 9,
    lastLogTerm: 2,
  });

  it.each<[string, State, Event]>([
    ["hears of a later term", asked, arrival(vote)],
    ["hears another leader", asked, arrival(message("heartbeat-request", { from: "n3", term: 2 }))],
    ["campaigns", asked, electionTimeout],
    ["is a learner and its election timer runs out", learner, electionTimeout],
    ["gets a TimeoutNow", asked, arrival(message("timeout-now-request"))],
  ])("a follower rejects its unanswered reads when it %s", (_, state, event) => {
    const result = happens(state, event);
    expect(outcomes(result)).toEqual(["r1 leader-lost", "r2 leader-lost"]);
    expect(result.state.role).not.toHaveProperty("reads", ["r1", "r2"]);
  });

  it("a follower keeps its reads when it hears the same leader again", () => {
    const append = message("append-entries-request", { prevLogIndex: 1, prevLogTerm: 1 });
    expect(receive(asked, append).state.role).toEqual(asked.role);
  });

  const running = after(leader, [read("r1"), forwarded("n3", "x"), read("r2")]);
  const heard = after(running, [electionTimeout]);
  it.each<[string, Event]>([
    ["hears of a later term", arrival(message("heartbeat-response", { term: 2 }))],
    ["hears no quorum", electionTimeout],
  ])("a leader rejects its own unanswered reads when it %s", (_, event) => {
    const result = happens(heard, event);
    expect(result.state.role).toEqual({ kind: "follower", reads: [] });
    expect(outcomes(result)).toEqual(["r1 leader-lost", "r2 leader-lost"]);
  });

  it("a removed leader rejects its own unanswered reads when it steps down", () => {
    const two = acknowledgedBy(leaderOf(2), ["n2"]);
    const change: Event = { kind: "propose-configuration", voters: ["n2"], learners: [] };
    const joined = acknowledgedBy(after(two, [change]), ["n2"]);
    const asking = after(joined, [read("r1")]);
    const last = happens(asking, arrival(message("append-entries-accepted", { matchIndex: 3 })));
    expect(outcomes(last)).toEqual([]);
    expect(outcomes(happens(last.state, electionTimeout))).toContain("r1 leader-lost");
  });
});

describe("a read is refused, with the reason", () => {
  const candidate = happens(server(), electionTimeout, { preVote: false }).state;
  it.each<[string, State, Event, string]>([
    ["a server that knows no leader", server(), read("r1"), "r1 not-leader"],
    ["a pre-candidate", happens(server(), electionTimeout).state, read("r1"), "r1 not-leader"],
    ["a candidate", candidate, read("r1"), "r1 not-leader"],
    ["a follower that already has it", after(follower, [read("r1")]), read("r1"), "r1 repeated"],
    [
      "a leader that has it in the running round",
      after(leader, [read("r1")]),
      read("r1"),
      "r1 repeated",
    ],
    ["a leader that has it waiting", after(fresh, [read("r1")]), read("r1"), "r1 repeated"],
    [
      "any server if it has no name",
      leader,
      { kind: "read", read: 7 as unknown as string },
      "null malformed",
    ],
  ])("a read is rejected by %s", (_, state, event, expected) => {
    const result = happens(state, event);
    expect(outcomes(result)).toEqual([expected]);
    expect(result.effects).toHaveLength(1);
    expect(result.state).toEqual(state);
  });
});

describe("a message about reads that no server sends is malformed", () => {
  const heartbeat = message("heartbeat-request");
  it.each<[string, unknown]>([
    ["context is not a list", { ...heartbeat, context: null }],
    ["context is not a list", { ...heartbeat, context: { origin: "n1", read: "r1" } }],
    ["context holds something that is not a read", { ...heartbeat, context: [null] }],
    [
      "context holds something that is not a read",
      { ...heartbeat, context: [{ origin: "", read: "r1" }] },
    ],
    [
      "context holds something that is not a read",
      { ...heartbeat, context: [{ origin: "n1", read: 1 }] },
    ],
    ["read is not a text", { ...message("read-index-request"), read: 1 }],
    ["index is not a whole number", { ...message("read-index-response"), index: -1 }],
  ])("a message about reads is malformed: %s", (error, it) => {
    const result = receive(follower, it as Message);
    expect(result.effects).toEqual([{ kind: "ignored", reason: "malformed", detail: error }]);
  });
});

it("reads are answered during a leadership transfer, and after a membership change", () => {
  const transferring = after(leader, [{ kind: "transfer-leadership", to: "n2" }, read("r1")]);
  expect(outcomes(happens(transferring, confirms("n3", "n1 r1")))).toEqual(["r1 at 1"]);
  const changed = server({ log: [configurationEntry(1, 1, cluster(5))], leaderId: "n2" });
  expect(reply(happens(changed, read("r1"))).to).toBe("n2");
});
