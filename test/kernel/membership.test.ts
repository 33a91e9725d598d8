/** Membership changes, rule by rule. Thesis chapter 4. */
import { describe, expect, it } from "vitest";
import { isCaughtUp } from "../../kernel/catch-up.ts";
import {
  type Configuration,
  configurationOf,
  type Event,
  latestConfiguration,
  noConfiguration,
  type Peer,
  type RejectReason,
  type State,
} from "../../kernel/index.ts";
import {
  acknowledgedBy,
  after,
  allPersisted,
  arrival,
  candidateOf,
  cluster,
  command,
  configurationEntry,
  electionTimeout,
  happens,
  ignoredFor,
  joint,
  leaderOf,
  leaderRoleOf,
  message,
  noOp,
  peerOf,
  propose,
  type Result,
  receive,
  sent,
  server,
} from "./build.ts";

/** A forced membership change. The liveness guard of unforced changes is tested below. */
function change(voters: readonly string[], learners: readonly string[] = []): Event {
  return { kind: "propose-configuration", voters, learners, force: true };
}

/** A membership change that the leader refuses if the servers it needs are silent or lag. */
function unforcedChange(voters: readonly string[], learners: readonly string[] = []): Event {
  return { kind: "propose-configuration", voters, learners };
}

/** n1 leads `bootstrap` in term 1 and has committed its no-op, which all have. */
function ready(bootstrap: Configuration | number): State {
  const leader = leaderOf(bootstrap);
  return acknowledgedBy(
    leader,
    leaderRoleOf(leader).peers.map(({ id }) => id),
  );
}

function reasonOf({ effects }: Result): RejectReason | undefined {
  const [effect] = effects.filter(({ kind }) => kind === "reject");
  return effect?.kind === "reject" ? effect.reason : undefined;
}

/** The configuration entries of the log, in order. */
function configurationsOf(state: State): readonly Configuration[] {
  return state.configurations.slice(1).map(({ configuration }) => configuration);
}

const n123 = ["n1", "n2", "n3"];
const n124 = ["n1", "n2", "n4"];

describe("a change of the voters goes through the joint configuration (§4.3)", () => {
  const leader = ready(3);
  const changing = happens(leader, change(n124, ["n5"]));

  it("a change of voters appends C_old,new, which is in force at once (§4.1)", () => {
    expect(configurationOf(changing.state)).toEqual({
      voters: n124,
      outgoingVoters: n123,
      learners: ["n5"],
    });
    expect(latestConfiguration(changing.state).index).toBe(2);
  });

  it("C_old,new is sent to the old and the new members", () => {
    expect(sent(changing).map(({ to }) => to)).toEqual(["n2", "n3", "n4", "n5"]);
  });

  it("the leader keeps what it knows of peers that stay, and probes new ones", () => {
    expect(peerOf(changing.state, "n2").matchIndex).toBe(1);
    expect(peerOf(changing.state, "n4")).toMatchObject({ matchIndex: 0, mode: "probe" });
  });

  it("a majority of only one set does not commit C_old,new", () => {
    expect(acknowledgedBy(changing.state, ["n3"]).commitIndex).toBe(1);
    expect(acknowledgedBy(changing.state, ["n4"]).commitIndex).toBe(1);
  });

  const left = acknowledgedBy(changing.state, ["n2"]);

  it("once majorities of both sets have C_old,new, the leader appends C_new", () => {
    expect(left.commitIndex).toBe(2);
    expect(configurationsOf(left)).toEqual([
      { voters: n124, outgoingVoters: n123, learners: ["n5"] },
      { voters: n124, outgoingVoters: [], learners: ["n5"] },
    ]);
  });

  it("a removed server is no longer a peer", () => {
    expect(leaderRoleOf(left).peers.map(({ id }) => id)).toEqual(["n2", "n4", "n5"]);
    const late = receive(left, message("append-entries-accepted", { from: "n3", matchIndex: 2 }));
    expect(ignoredFor(late)).toEqual(["unknown-peer"]);
  });

  it("committing C_new starts no further change", () => {
    const done = acknowledgedBy(left, ["n2"]);
    expect(done.commitIndex).toBe(3);
    expect(done.configurations.at(-1)?.index).toBe(3);
  });

  it("members can change from any set to any other", () => {
    const replacing = happens(ready(cluster(1)), change(["n2", "n3"])).state;
    expect(configurationOf(replacing)).toEqual(joint(["n1"], ["n2", "n3"]));
    expect(acknowledgedBy(replacing, ["n2"]).commitIndex).toBe(1);
    expect(acknowledgedBy(replacing, ["n2", "n3"]).commitIndex).toBe(2);
  });

  it("a configuration is stored in sorted order", () => {
    const { state } = happens(leader, change(["n4", "n2", "n1"], ["n6", "n5"]));
    expect(configurationOf(state)).toMatchObject({ voters: n124, learners: ["n5", "n6"] });
  });
});

describe("a change of learners alone changes no majority, and needs no second step", () => {
  it.each([
    ["one more learner", cluster(3), ["n4"]],
    ["one learner less", cluster(3, { learners: ["n4", "n5"] }), ["n5"]],
    ["another learner", cluster(3, { learners: ["n4"] }), ["n5"]],
  ])("a change of learners needs no joint configuration: %s", (_, bootstrap, learners) => {
    const { state } = happens(ready(bootstrap), change(n123, learners));
    expect(configurationOf(state)).toEqual(cluster(3, { learners }));
    const done = acknowledgedBy(state, ["n2"]);
    expect(done.commitIndex).toBe(2);
    expect(configurationsOf(done)).toHaveLength(1);
  });
});

describe("a change is refused", () => {
  const learning = ready(cluster(2, { learners: ["n3"] }));
  const open = happens(ready(3), change(n124)).state;
  const learnersOpen = happens(ready(3), change(n123, ["n4"])).state;
  const transferring = happens(ready(3), { kind: "transfer-leadership", to: "n2" }).state;
  const behind = happens(learning, propose("x")).state;

  it.each([
    ["this server is a follower", server(), change(n124), "not-leader"],
    ["this server is a candidate", candidateOf(3), change(n124), "not-leader"],
    [
      "the leader has not committed in its term",
      leaderOf(3, { log: [1] }),
      change(n124),
      "not-ready",
    ],
    ["a joint configuration is in force (§4.1)", open, change(n123), "change-in-progress"],
    ["a change of learners is not committed yet", learnersOpen, change(n123), "change-in-progress"],
    ["the leader is handing over leadership (§3.10)", transferring, change(n124), "transferring"],
    ["the voters are the same", ready(3), change(["n3", "n2", "n1"]), "unchanged"],
    ["the voters and learners are the same", learning, change(["n1", "n2"], ["n3"]), "unchanged"],
    [
      "a learner lacks committed entries (§4.2.1)",
      acknowledgedBy(behind, ["n2"]),
      unforcedChange(n123),
      "not-caught-up",
    ],
  ] as const)("a membership change is rejected: %s", (_, state, event, reason) => {
    const result = happens(state, event);
    expect(reasonOf(result)).toBe(reason);
    expect(result.state).toEqual(state);
  });

  it("a new leader rejects a change until it has committed in its term, whatever it knows", () => {
    const inherited = leaderOf(3, { log: [1, 1], commitIndex: 2 });
    expect(reasonOf(happens(inherited, change(n124)))).toBe("not-ready");
    const settled = acknowledgedBy(inherited, ["n2"]);
    expect(reasonOf(happens(settled, change(n124)))).toBeUndefined();
  });

  it.each([
    ["no voters", [], []],
    ["a voter named twice", ["n1", "n1"], []],
    ["a learner named twice", ["n1"], ["n2", "n2"]],
    ["a voter that is a learner", ["n1", "n2"], ["n2"]],
    ["a name that is empty", ["n1", ""], []],
    ["a name that is no text", ["n1", 7], []],
    ["voters that are no list", "n1", []],
    ["learners that are no list", ["n1"], null],
  ])("a configuration is malformed if it has %s", (_, voters, learners) => {
    const state = ready(3);
    const result = happens(state, { kind: "propose-configuration", voters, learners } as Event);
    expect(reasonOf(result)).toBe("malformed");
    expect(result.state).toEqual(state);
  });

  it("a change is malformed if its force is neither true nor false", () => {
    const event = { ...unforcedChange(n124), force: "yes" } as unknown as Event;
    expect(reasonOf(happens(ready(3), event))).toBe("malformed");
  });
});

describe("promotion and demotion (§4.2.1)", () => {
  const learning = ready(cluster(2, { learners: ["n3"] }));

  it("a learner with all committed entries becomes a voter (§4.2.1)", () => {
    const { state } = happens(learning, unforcedChange(n123));
    expect(configurationOf(state)).toEqual(joint(["n1", "n2"], n123));
  });

  it("a learner that only lacks uncommitted entries becomes a voter", () => {
    const proposed = happens(learning, propose("x")).state;
    expect(reasonOf(happens(proposed, unforcedChange(n123)))).toBeUndefined();
  });

  it("a server that was no member becomes a voter at once only if an operator insists", () => {
    const [voters, learners] = [["n1", "n2", "n4"], ["n3"]];
    expect(reasonOf(happens(learning, unforcedChange(voters, learners)))).toBe("silent");
    expect(reasonOf(happens(learning, change(voters, learners)))).toBeUndefined();
  });

  it("a voter that becomes a learner still counts among the old voters", () => {
    const demoting = happens(ready(3), change(["n1", "n2"], ["n3"])).state;
    expect(configurationOf(demoting)).toEqual({
      voters: ["n1", "n2"],
      outgoingVoters: n123,
      learners: ["n3"],
    });
    expect(acknowledgedBy(demoting, ["n3"]).commitIndex).toBe(1);
    const left = acknowledgedBy(demoting, ["n2"]);
    expect(configurationOf(left)).toEqual(cluster(2, { learners: ["n3"] }));
    expect(peerOf(left, "n3").id).toBe("n3");
  });
});

describe("a change needs servers that answer, because nothing can undo it", () => {
  /** n1 leads, all have its no-op, and since then two quorum checks have passed. */
  function silenced(bootstrap: Configuration, silent: readonly string[]): State {
    let state = ready(bootstrap);
    for (const _ of [1, 2]) {
      const others = leaderRoleOf(state).peers.filter(({ id }) => !silent.includes(id));
      const answers = others.map(({ id }) => arrival(message("heartbeat-response", { from: id })));
      state = after(state, [...answers, electionTimeout]);
    }
    return state;
  }

  const threeAndTwo = cluster(3, { learners: ["n4", "n5"] });

  it.each<[string, Configuration, string[], Event, string[]]>([
    [
      "promote a dead learner",
      cluster(1, { learners: ["n2"] }),
      ["n2"],
      unforcedChange(["n1", "n2"]),
      ["n2"],
    ],
    [
      "remove a live voter beside a dead one",
      cluster(3),
      ["n3"],
      unforcedChange(["n1", "n3"]),
      ["n3"],
    ],
    ["add a stranger as a voter", cluster(3), [], unforcedChange([...n123, "n9"]), ["n9"]],
    [
      "add two strangers",
      cluster(3),
      ["n3"],
      unforcedChange([...n123, "n8", "n9"]),
      ["n3", "n8", "n9"],
    ],
    [
      "replace two by dead learners",
      threeAndTwo,
      ["n4", "n5"],
      unforcedChange(["n1", "n4", "n5"]),
      ["n4", "n5"],
    ],
    [
      "remove itself and leave a dead voter",
      cluster(3),
      ["n3"],
      unforcedChange(["n2", "n3"]),
      ["n3"],
    ],
  ])("a leader refuses to %s, and says who is silent", (_, bootstrap, silent, event, named) => {
    const state = silenced(bootstrap, silent);
    const result = happens(state, event);
    expect(result.state).toEqual(state);
    expect(result.effects).toMatchObject([{ kind: "reject", reason: "silent", silent: named }]);
    expect(reasonOf(happens(state, { ...event, force: true } as Event))).toBeUndefined();
  });

  it.each<[string, Configuration, string[], Event]>([
    ["remove a dead voter", cluster(3), ["n3"], unforcedChange(["n1", "n2"])],
    ["replace a dead voter by a learner", threeAndTwo, ["n3"], unforcedChange(n124, ["n5"])],
    ["remove a dead learner", threeAndTwo, ["n5"], unforcedChange(n123, ["n4"])],
    ["add a learner that nobody has seen", cluster(3), ["n3"], unforcedChange(n123, ["n9"])],
  ])("a leader agrees to %s", (_, bootstrap, silent, event) => {
    expect(reasonOf(happens(silenced(bootstrap, silent), event))).toBeUndefined();
  });

  it("a server that answered before the last election timeout counts as alive", () => {
    const state = happens(ready(cluster(2, { learners: ["n3"] })), electionTimeout).state;
    expect(reasonOf(happens(state, unforcedChange(n123)))).toBeUndefined();
  });

  it("a new leader counts nobody that has not answered in its term", () => {
    const leader = acknowledgedBy(leaderOf(3), ["n2"]);
    expect(reasonOf(happens(leader, unforcedChange(["n1", "n3"])))).toBe("silent");
    expect(reasonOf(happens(leader, unforcedChange(["n1", "n2"])))).toBeUndefined();
  });
});

describe("a leader that is removed (§4.2.2)", () => {
  const removing = happens(ready(3), change(["n2", "n3"])).state;
  const left = acknowledgedBy(removing, ["n2", "n3"]);

  it("a removed leader leads until C_new is committed, and does not count itself (§4.2.2)", () => {
    expect(left.role.kind).toBe("leader");
    expect(configurationOf(left).voters).toEqual(["n2", "n3"]);
    expect(acknowledgedBy(left, ["n2"]).role.kind).toBe("leader");
    expect(acknowledgedBy(left, ["n2"]).commitIndex).toBe(2);
  });

  const removed = acknowledgedBy(left, ["n2"]);
  const last = receive(removed, message("append-entries-accepted", { from: "n3", matchIndex: 3 }));

  it("once C_new is committed, the removed leader hands over to who made it so (§3.10)", () => {
    expect(last.state).toMatchObject({ commitIndex: 3, role: { transferTo: "n3" } });
    expect(sent(last)).toMatchObject([{ kind: "timeout-now-request", to: "n3" }]);
    expect(reasonOf(happens(last.state, propose("x")))).toBe("transferring");
  });

  it("a removed leader steps down when it hears of the next one, and starts no elections", () => {
    const gone = receive(last.state, message("heartbeat-response", { term: 2 })).state;
    expect(gone).toMatchObject({ role: { kind: "follower" }, leaderId: null });
    expect(ignoredFor(happens(gone, electionTimeout))).toEqual(["not-a-voter"]);
  });

  it("a removed leader steps down after an election timeout, whoever leads next", () => {
    const result = happens(last.state, electionTimeout);
    expect(reasonOf(result)).toBe("timed-out");
    expect(result.state).toMatchObject({ role: { kind: "follower" }, currentTerm: 1 });
  });

  it("a leader that hands over to a voter already continues with that", () => {
    const asked = after(removed, [{ kind: "transfer-leadership", to: "n2" }]);
    const done = receive(asked, message("append-entries-accepted", { from: "n3", matchIndex: 3 }));
    expect(leaderRoleOf(done.state).transferTo).toBe("n2");
  });

  it("a leader that hands over to a server that is removed too takes another", () => {
    const both = happens(ready(4), change(["n3", "n4"])).state;
    const asked = after(both, [{ kind: "transfer-leadership", to: "n2" }]);
    const changed = acknowledgedBy(acknowledgedBy(asked, ["n3", "n4"]), ["n3", "n4"]);
    expect(leaderRoleOf(changed).transferTo).toBe("n4");
  });

  it("a leader that becomes a learner hands over", () => {
    const demoting = happens(ready(3), change(["n2", "n3"], ["n1"])).state;
    const gone = acknowledgedBy(acknowledgedBy(demoting, ["n2", "n3"]), ["n2", "n3"]);
    expect(gone).toMatchObject({ commitIndex: 3, role: { transferTo: "n3" } });
  });

  it("a leader that removes itself from a cluster of two hands over to the other", () => {
    const one = happens(ready(2), change(["n2"])).state;
    const gone = acknowledgedBy(acknowledgedBy(one, ["n2"]), ["n2"]);
    expect(leaderRoleOf(gone).transferTo).toBe("n2");
  });
});

describe("a leader removes the other of two servers", () => {
  it("a leader that becomes the only voter commits what waited for the other one", () => {
    const removing = happens(ready(2), change(["n1"])).state;
    const proposed = after(removing, [propose("x")]);
    const stored = after(proposed, [allPersisted(proposed)]);
    // The other acknowledges the change alone, not the command after it.
    const left = receive(stored, message("append-entries-accepted", { matchIndex: 2 })).state;
    expect(left.commitIndex).toBe(3);
    expect(after(left, [allPersisted(left)]).commitIndex).toBe(4);
  });
});

describe("a change that an earlier leader began", () => {
  const both = joint(n123, n124);
  const log = [noOp(1, 1), configurationEntry(2, 1, both)];

  it("a new leader finishes the change of an earlier one once it has committed in its term", () => {
    const leader = leaderOf(3, { log });
    expect(leaderRoleOf(leader).peers.map(({ id }) => id)).toEqual(["n2", "n3", "n4"]);
    expect(configurationsOf(leader)).toEqual([both]);
    const finished = acknowledgedBy(leader, ["n2"]);
    expect(finished.commitIndex).toBe(3);
    expect(configurationOf(finished)).toEqual({ voters: n124, outgoingVoters: [], learners: [] });
  });

  it("a new leader finishes a change that is known to be committed", () => {
    const leader = leaderOf(3, { log, commitIndex: 2 });
    expect(configurationsOf(leader)).toEqual([both]);
    expect(configurationsOf(acknowledgedBy(leader, ["n2"]))).toHaveLength(2);
  });

  it("a new leader that an earlier change removes hands over when it is committed", () => {
    const without = { voters: ["n2", "n3"], outgoingVoters: [], learners: [] };
    const leaving = [noOp(1, 1), configurationEntry(2, 1, joint(n123, ["n2", "n3"]))];
    const leader = leaderOf(3, { log: [...leaving, configurationEntry(3, 1, without)] });
    expect(acknowledgedBy(leader, ["n2", "n3"])).toMatchObject({
      commitIndex: 4,
      role: { transferTo: "n3" },
    });
  });

  it("a change is undone with its entry, and recovered with the log", () => {
    const overwrite = { term: 2, prevLogIndex: 1, prevLogTerm: 1, entries: [command(2, 2)] };
    const follower = server({ log });
    expect(configurationOf(follower)).toEqual(both);
    const { state } = receive(follower, message("append-entries-request", overwrite));
    expect(configurationOf(state)).toEqual(cluster(3));
  });

  it("a change is undone back to the configuration of the snapshot", () => {
    const snapshot = { lastIndex: 4, lastTerm: 1, configuration: cluster(2) };
    const follower = server({
      snapshot,
      log: [configurationEntry(5, 1, joint(["n1", "n2"], n123))],
    });
    const overwrite = { term: 2, prevLogIndex: 4, prevLogTerm: 1, entries: [command(5, 2)] };
    const { state } = receive(follower, message("append-entries-request", overwrite));
    expect(configurationOf(state)).toEqual(cluster(2));
  });
});

describe("a server that lags behind several configurations", () => {
  const nonMember = server({ bootstrap: noConfiguration });
  const two = joint(["n2"], ["n2", "n3"]);
  const three = joint(["n2", "n3"], n123);
  const entries = [
    noOp(1, 1),
    configurationEntry(2, 1, two),
    configurationEntry(3, 1, { ...two, outgoingVoters: [] }),
    configurationEntry(4, 1, three),
  ];

  it("a server follows a leader that it does not know as a member (§4.1)", () => {
    const result = receive(nonMember, message("append-entries-request", { entries }));
    expect(result.state.leaderId).toBe("n2");
    expect(sent(result)).toMatchObject([{ kind: "append-entries-accepted", matchIndex: 4 }]);
  });

  it("a server uses the latest configuration in its log, whatever is committed", () => {
    const { state } = receive(nonMember, message("append-entries-request", { entries }));
    expect(state.commitIndex).toBe(0);
    expect(configurationOf(state)).toEqual(three);
    const shorter = { term: 2, prevLogIndex: 2, prevLogTerm: 1, entries: [command(3, 2)] };
    const back = receive(state, message("append-entries-request", shorter)).state;
    expect(configurationOf(back)).toEqual(two);
  });

  it("a server that knows neither itself nor the candidate as a voter still votes (§4.1)", () => {
    const result = receive(nonMember, message("request-vote-request", { from: "n9" }));
    expect(sent(result)).toMatchObject([{ kind: "request-vote-response", voteGranted: true }]);
    expect(ignoredFor(happens(result.state, electionTimeout))).toEqual(["not-a-voter"]);
  });

  it("a server grants a pre-vote to a candidate that it does not know", () => {
    const result = receive(nonMember, message("pre-vote-request", { from: "n9" }));
    expect(sent(result)).toMatchObject([{ kind: "pre-vote-response", voteGranted: true }]);
  });
});

describe("whose answers count", () => {
  it.each(["request-vote-response", "pre-vote-response"] as const)(
    "%s from a server that is no member does not count",
    (kind) => {
      const options = { preVote: kind === "pre-vote-response" };
      const campaign = happens(server(), electionTimeout, options).state;
      const { state, effects } = receive(campaign, message(kind, { from: "n9" }), options);
      expect(ignoredFor({ state, effects })).toEqual(["not-a-voter"]);
      expect(state.role).toEqual(campaign.role);
    },
  );

  it.each([
    message("append-entries-accepted", { from: "n9", matchIndex: 1 }),
    message("append-entries-rejected", { from: "n9" }),
    message("heartbeat-response", { from: "n9" }),
  ])("$kind from a server that is no member does not count", (answer) => {
    const leader = ready(3);
    const result = receive(leader, answer);
    expect(ignoredFor(result)).toEqual(["unknown-peer"]);
    expect(result.state).toEqual(leader);
  });
});

describe("a malformed configuration in a message is refused as a whole", () => {
  it.each([
    ["no voters", { ...cluster(0) }],
    ["a voter that is a learner", cluster(3, { learners: ["n1"] })],
    ["an outgoing voter named twice", cluster(3, { outgoingVoters: ["n1", "n1"] })],
    ["no learners", { voters: ["n1"], outgoingVoters: [] }],
    ["no record", null],
  ])("a message is malformed if its configuration is wrong: %s", (_, wrong) => {
    const entries = [configurationEntry(1, 1, wrong as Configuration)];
    const result = receive(server(), message("append-entries-request", { entries }));
    expect(ignoredFor(result)).toEqual(["malformed"]);
    const snapshot = { lastIndex: 1, lastTerm: 1, configuration: wrong as Configuration };
    const installed = receive(server(), message("install-snapshot-request", { snapshot }));
    expect(ignoredFor(installed)).toEqual(["malformed"]);
  });
});

it.each([
  ["replicate", true],
  ["probe", false],
  ["snapshot", false],
] as const)("a lagging peer that ended its round in the mode %s is caught up: %s", (mode, is) => {
  const peer = { matchIndex: 5, roundEnd: 4, mode } as Peer;
  expect(isCaughtUp({ commitIndex: 9 } as State, peer)).toBe(is);
});
