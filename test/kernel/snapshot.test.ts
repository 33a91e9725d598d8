/** Compaction, and the transfer of a snapshot, rule by rule. */
import { describe, expect, it } from "vitest";
import {
  baseIndex,
  configurationOf,
  durableAfter,
  type Event,
  type InstallSnapshotRequest,
  lastIndex,
  lastTerm,
  type Message,
  type Snapshot,
  type State,
  termAt,
} from "../../kernel/index.ts";
import {
  acknowledgedBy,
  after,
  appliedBy,
  arrival,
  candidateOf,
  cluster,
  command,
  configurationEntry,
  entries,
  happens,
  ignoredFor,
  joint,
  leaderOf,
  leaderRoleOf,
  message,
  noOp,
  peerOf,
  persistOf,
  propose,
  type Result,
  receive,
  reply,
  sent,
  server,
  termsOf,
  timersOf,
} from "./build.ts";

function snapshotTaken(index: number): Event {
  return { kind: "snapshot-taken", lastIndex: index };
}

function snapshot(index: number, term: number, configuration = cluster(3)): Snapshot {
  return { lastIndex: index, lastTerm: term, configuration };
}

/** The snapshots a step asks the host to send, each as [to, lastIndex]. */
function snapshotsTo({ effects }: Result): readonly (readonly [string, number])[] {
  return effects.flatMap((effect) =>
    effect.kind === "send-snapshot"
      ? [[effect.message.to, effect.message.snapshot.lastIndex] as const]
      : [],
  );
}

/** n2 leads, n1 has committed the first `commitIndex` of these terms. */
function follower(log: readonly number[], commitIndex: number): State {
  return server({ log, commitIndex, leaderId: "n2" });
}

describe("once a server has taken a snapshot, it discards the log up through its last index (§5.1)", () => {
  const before = follower([1, 1, 2, 3], 3);
  const result = happens(before, snapshotTaken(2));

  it("entries after a snapshot stay in the log, with their indexes and terms", () => {
    expect(baseIndex(result.state.log)).toBe(2);
    expect(termsOf(result.state)).toEqual([2, 3]);
    expect([lastIndex(result.state.log), lastTerm(result.state.log)]).toEqual([4, 3]);
  });

  it("the log still knows the term of the last entry in the snapshot", () => {
    expect(termAt(result.state.log, 2)).toBe(1);
  });

  it("taking a snapshot stores its description and the new start of the log in one write", () => {
    const write = persistOf(result);
    expect(write).toMatchObject({
      snapshot: snapshot(2, 1),
      replaceFrom: 5,
      entries: [],
      lastIndex: 4,
      lastTerm: 3,
    });
    const stored = {
      currentTerm: 3,
      votedFor: null,
      snapshot: snapshot(0, 0),
      entries: entries([1, 1, 2, 3]),
    };
    if (write === undefined) throw new Error("no write");
    expect(durableAfter(stored, write)).toEqual({
      ...stored,
      snapshot: snapshot(2, 1),
      entries: [command(3, 2), command(4, 3)],
    });
  });

  it("taking a snapshot applies, sends and installs nothing", () => {
    expect(result.effects.map(({ kind }) => kind)).toEqual(["persist"]);
  });

  it("a snapshot may replace the whole log", () => {
    const all = happens(follower([1, 2], 2), snapshotTaken(2)).state;
    expect(termsOf(all)).toEqual([]);
    expect([lastIndex(all.log), lastTerm(all.log)]).toEqual([2, 2]);
  });

  it.each([
    ["that ends with an uncommitted entry", 4],
    ["that ends after the log", 5],
    ["that ends between two entries", 1.5],
    ["that ends at no number", Number.NaN],
  ])("a snapshot %s is ignored as impossible", (_name, index) => {
    const refused = happens(before, snapshotTaken(index));
    expect(ignoredFor(refused)).toEqual(["impossible-snapshot"]);
    expect(refused.state).toBe(before);
  });

  it.each([2, 1, 0, -1])(
    "after a snapshot up to 2, a snapshot up to %i is ignored as stale",
    (index) => {
      const refused = happens(result.state, snapshotTaken(index));
      expect(ignoredFor(refused)).toEqual(["stale-snapshot"]);
      expect(refused.state).toBe(result.state);
    },
  );

  it("a server takes no snapshot where it does not know the configuration", () => {
    const bootstrap = { voters: [], outgoingVoters: [], learners: [] };
    const log = [command(1, 1), configurationEntry(2, 1, cluster(3)), command(3, 1)];
    const joined = server({ bootstrap, log, commitIndex: 3 });
    expect(ignoredFor(happens(joined, snapshotTaken(1)))).toEqual(["impossible-snapshot"]);
    expect(baseIndex(happens(joined, snapshotTaken(2)).state.log)).toBe(2);
  });

  it("a server takes one snapshot after the other", () => {
    expect(baseIndex(happens(result.state, snapshotTaken(3)).state.log)).toBe(3);
  });
});

describe("a snapshot includes the latest configuration in it (Figure 5.3), not one that follows", () => {
  const both = joint(["n1", "n2", "n3"], ["n1", "n4"]);
  const alone = cluster(1);
  const log = [
    command(1, 1),
    configurationEntry(2, 1, both),
    command(3, 1),
    configurationEntry(4, 1, alone),
  ];
  const state = server({ log, commitIndex: 4 });

  it.each([
    [1, cluster(3)],
    [2, both],
    [3, both],
    [4, alone],
  ])(
    "a snapshot up to %i has the configuration that was in force there",
    (index, configuration) => {
      const result = happens(state, snapshotTaken(index));
      expect(persistOf(result)?.snapshot?.configuration).toEqual(configuration);
      expect(result.state.configurations[0]).toEqual({ index, configuration });
      expect(configurationOf(result.state)).toEqual(alone);
    },
  );
});

describe("votes and logs are judged as before compaction (§3.6.1, §5.1)", () => {
  const compacted = happens(follower([1, 2], 2), snapshotTaken(2)).state;

  it.each([
    ["an earlier last term", 9, 1, false],
    ["the same end", 2, 2, true],
    ["a shorter log", 1, 2, false],
  ])(
    "a server without entries votes by its snapshot, for a candidate with %s",
    (_name, lastLogIndex, lastLogTerm, voteGranted) => {
      const request = message("request-vote-request", { term: 3, lastLogIndex, lastLogTerm });
      expect(reply(receive(compacted, request, { checkQuorum: false }))).toMatchObject({
        voteGranted,
      });
    },
  );

  it("a candidate without entries names the end of its snapshot", () => {
    const options = { preVote: false, checkQuorum: false };
    const requests = sent(happens(compacted, { kind: "election-timeout" }, options));
    expect(requests[0]).toMatchObject({ lastLogIndex: 2, lastLogTerm: 2 });
  });
});

/** A leader of three in term 2: its log begins after 3, its no-op is 5; n2 has all of it. */
const lead = acknowledgedBy(leaderOf(3, { log: [1, 1, 1, 1] }), ["n2"]);
const compacted = happens(lead, snapshotTaken(3)).state;

function rejection(conflictIndex: number, prevLogIndex: number): Message {
  const fields = { from: "n3", term: 2, prevLogIndex, conflictIndex };
  return message("append-entries-rejected", fields);
}

/** The leader after n3 said that it has nothing: its snapshot is in flight. */
const asked = receive(compacted, rejection(1, 4));
const sending = asked.state;

function accepted(matchIndex: number, from = "n3"): Message {
  return message("append-entries-accepted", { from, term: 2, matchIndex });
}

const answer = message("heartbeat-response", { from: "n3", term: 2 });
const transfer = { peer: "n3", term: 2, lastIndex: 3 };
const snapshotSent: Event = { kind: "snapshot-sent", ...transfer };
const snapshotFailed: Event = { kind: "snapshot-failed", ...transfer };

describe("the leader sends a snapshot when it has discarded the next entry to send (§5.1)", () => {
  it("a leader asks its host for the snapshot, with its term and configuration", () => {
    expect(asked.effects.filter(({ kind }) => kind === "send-snapshot")).toEqual([
      {
        kind: "send-snapshot",
        message: {
          kind: "install-snapshot-request",
          from: "n1",
          to: "n3",
          term: 2,
          snapshot: snapshot(3, 1),
        },
      },
    ]);
    expect(sent(asked)).toEqual([]);
    expect(peerOf(sending, "n3")).toMatchObject({
      mode: "snapshot",
      nextIndex: 4,
      inFlight: [],
    });
  });

  it("a leader sends entries if only the entry before them is in the snapshot", () => {
    const result = receive(compacted, rejection(4, 4));
    expect(snapshotsTo(result)).toEqual([]);
    expect(sent(result)).toMatchObject([{ prevLogIndex: 3, prevLogTerm: 1 }]);
  });

  it("a leader whose log is empty sends its snapshot", () => {
    const purged = happens(lead, snapshotTaken(5)).state;
    expect(lastIndex(purged.log)).toBe(baseIndex(purged.log));
    expect(snapshotsTo(receive(purged, answer))).toEqual([["n3", 5]]);
  });

  it("a leader sends its snapshot in the middle of a pipeline, once the peer answers", () => {
    const pipelined = receive(lead, accepted(2)).state;
    const behind = happens(pipelined, { kind: "peer-unreachable", peer: "n3" }).state;
    const cut = happens(behind, snapshotTaken(4)).state;
    expect(snapshotsTo(happens(cut, propose("x")))).toEqual([]);
    expect(snapshotsTo(receive(cut, answer))).toEqual([["n3", 4]]);
  });

  it("while a snapshot is sent, the peer gets heartbeats but no entries", () => {
    const proposed = happens(sending, propose("x"));
    expect(sent(proposed).map(({ to }) => to)).toEqual(["n2"]);
    expect(snapshotsTo(proposed)).toEqual([]);
    expect(receive(sending, answer).effects).toEqual([]);
    expect(sent(happens(sending, { kind: "heartbeat-timeout" })).map(({ to }) => to)).toContain(
      "n3",
    );
  });

  it("while a snapshot is sent, a rejection is ignored", () => {
    expect(ignoredFor(receive(sending, rejection(1, 3)))).toEqual(["stale-rejection"]);
  });

  it("while a snapshot is sent, a broken connection is ignored", () => {
    const result = happens(sending, { kind: "peer-unreachable", peer: "n3" });
    expect(ignoredFor(result)).toEqual(["awaits-snapshot"]);
    expect(result.state).toBe(sending);
  });
});

describe("a transfer ends when the peer holds the entries of the snapshot, however it came by it", () => {
  it.each([3, 4, 5])("a transfer ends when the peer has acknowledged up to %i", (matchIndex) => {
    const { state } = receive(sending, accepted(matchIndex));
    expect(peerOf(state, "n3")).toMatchObject({ mode: "replicate", matchIndex, nextIndex: 6 });
  });

  it("when a transfer ends, the rest of the log is sent at once", () => {
    expect(sent(receive(sending, accepted(3)))).toMatchObject([
      { prevLogIndex: 3, prevLogTerm: 1 },
    ]);
  });

  it("an earlier acknowledgement does not end a transfer", () => {
    const result = receive(sending, accepted(2));
    expect(result.effects).toEqual([]);
    expect(peerOf(result.state, "n3")).toMatchObject({
      mode: "snapshot",
      matchIndex: 2,
      nextIndex: 4,
    });
  });

  it("if the leader has taken another snapshot meanwhile, it sends that one next", () => {
    const further = happens(sending, snapshotTaken(5)).state;
    expect(snapshotsTo(receive(further, accepted(3)))).toEqual([["n3", 5]]);
  });

  it("a peer that gets a snapshot counts towards commits with what it acknowledged", () => {
    const one = happens(sending, propose("x")).state;
    const stored = happens(one, {
      kind: "persisted",
      currentTerm: 2,
      lastIndex: 6,
      lastTerm: 2,
    }).state;
    expect(receive(stored, accepted(6)).state.commitIndex).toBe(6);
  });
});

describe("the host reports how a transfer went", () => {
  it("after a snapshot was sent, the next heartbeat response leads to the entries after it", () => {
    const { state, effects } = happens(sending, snapshotSent);
    expect(effects).toEqual([]);
    expect(peerOf(state, "n3")).toMatchObject({ mode: "probe", nextIndex: 4, matchIndex: 0 });
    expect(sent(receive(state, answer))).toMatchObject([{ prevLogIndex: 3, entries: [{}, {}] }]);
  });

  it("if a delivered snapshot is lost, the leader sends it again after a rejection", () => {
    const tried = receive(happens(sending, snapshotSent).state, answer).state;
    expect(snapshotsTo(receive(tried, rejection(1, 3)))).toEqual([["n3", 3]]);
  });

  it("after a failed transfer, the next heartbeat response leads to the latest snapshot", () => {
    const failed = happens(sending, snapshotFailed);
    expect(failed.effects).toEqual([]);
    expect(peerOf(failed.state, "n3")).toMatchObject({ mode: "probe", nextIndex: 1 });
    const further = happens(failed.state, snapshotTaken(4)).state;
    expect(snapshotsTo(receive(further, answer))).toEqual([["n3", 4]]);
  });

  it("after a failed transfer, the leader continues after what the peer acknowledged", () => {
    const { state } = happens(receive(sending, accepted(2)).state, snapshotFailed);
    expect(peerOf(state, "n3")).toMatchObject({ mode: "probe", nextIndex: 3, matchIndex: 2 });
  });

  it.each([
    ["the transfer has ended before", receive(sending, accepted(3)).state, {}],
    ["there was no transfer", compacted, {}],
    ["the server is no peer", sending, { peer: "n9" }],
    ["this server no longer leads", server(), {}],
    ["it was an older snapshot", sending, { lastIndex: 2 }],
    ["it was sent in an earlier term", sending, { term: 1 }],
  ])(
    "the host reports the end of a snapshot transfer, and is ignored: %s",
    (_name, state, other) => {
      for (const kind of ["snapshot-sent", "snapshot-failed"] as const) {
        const result = happens(state, { kind, ...transfer, ...other });
        expect(ignoredFor(result)).toEqual(["no-snapshot-transfer"]);
        expect(result.state).toBe(state);
      }
    },
  );
});

function install(it: Snapshot, fields: Partial<InstallSnapshotRequest> = {}): Message {
  return message("install-snapshot-request", { term: 3, snapshot: it, ...fields });
}

describe("a follower that lacks the entries of the snapshot takes it in place of its log (§5.1)", () => {
  const both = joint(["n1", "n2", "n3"], ["n1", "n4"]);
  const result = receive(follower([1, 1, 2], 1), install(snapshot(5, 3, both)));
  const { state } = result;

  it("a follower that installs a snapshot has an empty log after it, and it is committed", () => {
    expect([baseIndex(state.log), lastIndex(state.log), lastTerm(state.log)]).toEqual([5, 5, 3]);
    expect(state.commitIndex).toBe(5);
  });

  it("the configuration of an installed snapshot is in force, even a joint one", () => {
    expect(state.configurations).toEqual([{ index: 5, configuration: both }]);
  });

  it("a follower stores a snapshot's description, installs it, and then acknowledges it", () => {
    const kinds = result.effects.map(({ kind }) => kind);
    expect(kinds).toEqual(["persist", "reset-timer", "reset-timer", "install-snapshot", "send"]);
    expect(persistOf(result)).toMatchObject({
      snapshot: snapshot(5, 3, both),
      entries: [],
      lastIndex: 5,
      lastTerm: 3,
    });
    expect(result.effects.at(-1)).toEqual({
      kind: "send",
      early: false,
      message: { kind: "append-entries-accepted", from: "n1", to: "n2", term: 3, matchIndex: 5 },
    });
  });

  it("a follower applies no entries in the step that installs a snapshot", () => {
    expect(appliedBy(result)).toEqual([]);
    expect(result.effects).toContainEqual({
      kind: "install-snapshot",
      snapshot: snapshot(5, 3, both),
    });
  });

  it("a snapshot replaces a conflicting log, even a longer one", () => {
    const longer = receive(follower([1, 1, 2, 2, 2, 2, 2], 1), install(snapshot(5, 3))).state;
    expect([baseIndex(longer.log), lastIndex(longer.log)]).toEqual([5, 5]);
  });

  it("entries can follow an installed snapshot", () => {
    const next = message("append-entries-request", {
      term: 3,
      prevLogIndex: 5,
      prevLogTerm: 3,
      entries: [noOp(6, 3)],
      leaderCommit: 6,
    });
    const followed = receive(state, next);
    expect(reply(followed)).toMatchObject({ kind: "append-entries-accepted", matchIndex: 6 });
    expect(appliedBy(followed)).toEqual([6]);
  });

  it("a candidate that gets a snapshot of its term follows the leader", () => {
    const candidate = candidateOf(3, { log: [1] });
    const heard = receive(candidate, install(snapshot(5, 2), { term: 2 }));
    expect(heard.state).toMatchObject({ leaderId: "n2", leaderContact: true });
    expect(heard.state.role.kind).toBe("follower");
    expect(timersOf(heard)).toEqual(["election", "minimum-election"]);
  });

  it("a follower adopts the term of the message, not that of the snapshot", () => {
    const adopted = receive(follower([1], 1), install(snapshot(5, 2), { term: 7 })).state;
    expect(adopted.currentTerm).toBe(7);
  });

  it("a server that waits to join learns the configuration from a snapshot", () => {
    const nonMember = server({ bootstrap: { voters: [], outgoingVoters: [], learners: [] } });
    const joined = receive(nonMember, install(snapshot(5, 3))).state;
    expect(configurationOf(joined)).toEqual(cluster(3));
  });

  it.each([2 ** 31, 2 ** 40, Number.MAX_SAFE_INTEGER])(
    "a snapshot up to index %i can be installed",
    (index) => {
      expect(receive(server(), install(snapshot(index, 3))).state.commitIndex).toBe(index);
    },
  );
});

describe("a snapshot that describes a prefix of the log: entries following it are retained (§5.1)", () => {
  it("a follower that has the snapshot's last entry keeps its log, and commits up to there", () => {
    const result = receive(follower([1, 1, 3, 3], 1), install(snapshot(3, 3)));
    expect(termsOf(result.state)).toEqual([1, 1, 3, 3]);
    expect(appliedBy(result)).toEqual([2, 3]);
    expect(persistOf(result)).toBeUndefined();
    expect(reply(result)).toMatchObject({ kind: "append-entries-accepted", matchIndex: 3 });
  });

  it("a snapshot before the commit index changes nothing, and the answer names that index", () => {
    for (const it of [snapshot(1, 1), snapshot(2, 1), snapshot(3, 3)]) {
      const result = receive(follower([1, 1, 3, 3], 3), install(it));
      expect(termsOf(result.state)).toEqual([1, 1, 3, 3]);
      expect(appliedBy(result)).toEqual([]);
      expect(reply(result)).toMatchObject({ kind: "append-entries-accepted", matchIndex: 3 });
    }
  });

  it("a snapshot before this server's own changes nothing", () => {
    const state = happens(follower([1, 1, 3, 3], 3), snapshotTaken(3)).state;
    const result = receive(state, install(snapshot(2, 1)));
    expect(result.state.log).toBe(state.log);
    expect(reply(result)).toMatchObject({ matchIndex: 3 });
  });

  it("a snapshot that arrives twice is installed once", () => {
    const once = receive(follower([1], 1), install(snapshot(5, 3))).state;
    const twice = receive(once, install(snapshot(5, 3)));
    expect(twice.effects.map(({ kind }) => kind)).not.toContain("install-snapshot");
    expect(reply(twice)).toMatchObject({ matchIndex: 5 });
    expect(twice.state).toEqual(once);
  });
});

describe("a snapshot is refused where no correct leader sends it", () => {
  it("a snapshot that contradicts committed entries is ignored", () => {
    const state = follower([1, 1, 3, 3], 3);
    const result = receive(state, install(snapshot(2, 2)));
    expect(ignoredFor(result)).toEqual(["conflicts-with-committed"]);
    expect(result.state).toBe(state);
    expect(sent(result)).toEqual([]);
  });

  it("a snapshot that contradicts this server's own is ignored", () => {
    const state = happens(follower([1, 1, 3, 3], 3), snapshotTaken(3)).state;
    expect(ignoredFor(receive(state, install(snapshot(3, 2))))).toEqual([
      "conflicts-with-committed",
    ]);
  });

  it("a snapshot from a second leader of the term is ignored", () => {
    const result = receive(follower([1, 3], 1), install(snapshot(5, 3), { from: "n3" }));
    expect(ignoredFor(result)).toEqual(["second-leader-of-term"]);
    expect(sent(result)).toEqual([]);
  });

  it("a snapshot of an earlier term is ignored, and its leader gets the current term", () => {
    const result = receive(follower([1, 4], 1), install(snapshot(5, 3)));
    expect(ignoredFor(result)).toEqual(["stale-term"]);
    expect(reply(result)).toMatchObject({ kind: "heartbeat-response", term: 4, context: [] });
  });

  it.each([
    ["no record", null, "snapshot is not a record"],
    ["index 0", snapshot(0, 1), "the snapshot's lastIndex is not positive"],
    ["half an index", snapshot(1.5, 1), "the snapshot's lastIndex is not positive"],
    ["term 0", snapshot(1, 0), "the snapshot has an impossible term"],
    ["a term after its leader's", snapshot(1, 4), "the snapshot has an impossible term"],
    ["no voters", snapshot(1, 1, cluster(0)), "the snapshot has a malformed configuration"],
  ])("a message is malformed if its snapshot is wrong: %s", (_name, it, detail) => {
    const state = server();
    const result = receive(state, install(it as Snapshot));
    expect(ignoredFor(result)).toEqual(["malformed"]);
    expect(JSON.stringify(result.effects)).toContain(detail);
    expect(result.state).toBe(state);
  });
});

describe("entries that arrive late at a log that begins after them (§5.1)", () => {
  const state = happens(follower([1, 1, 3, 3], 3), snapshotTaken(3)).state;

  function late(prevLogIndex: number, terms: readonly number[]): Message {
    return message("append-entries-request", {
      term: 3,
      prevLogIndex,
      prevLogTerm: prevLogIndex === 0 ? 0 : 1,
      entries: entries(terms, prevLogIndex + 1),
    });
  }

  it.each([
    ["they end before the snapshot does", 0, [1, 1], 2],
    ["they end with the snapshot", 1, [1, 3], 3],
    ["they end in the log", 1, [1, 3, 3], 4],
    ["they end after the log", 1, [1, 3, 3, 3], 5],
  ])(
    "a server with a snapshot accepts late entries: %s",
    (_name, prevLogIndex, terms, matchIndex) => {
      const result = receive(state, late(prevLogIndex, terms));
      expect(reply(result)).toMatchObject({ kind: "append-entries-accepted", matchIndex });
      expect(termsOf(result.state)).toEqual(matchIndex === 5 ? [3, 3] : [3]);
    },
  );
});

describe("a leader that compacts what it has not stored itself", () => {
  it("a leader that takes a snapshot of unstored entries still counts finished writes (§10.2.1)", () => {
    const proposed = after(leaderOf(3), [propose("a"), propose("b")]);
    const acks = ["n2", "n3"].map((from) =>
      arrival(message("append-entries-accepted", { from, term: 1, matchIndex: 2 })),
    );
    const ahead = after(proposed, acks);
    expect(ahead.commitIndex).toBe(2);
    const cut = happens(ahead, snapshotTaken(2)).state;
    expect(leaderRoleOf(cut).durableIndex).toBe(0);
    const stored = happens(cut, { kind: "persisted", currentTerm: 1, lastIndex: 3, lastTerm: 1 });
    expect(leaderRoleOf(stored.state).durableIndex).toBe(3);
    expect(
      receive(stored.state, message("append-entries-accepted", { matchIndex: 3 })).state
        .commitIndex,
    ).toBe(3);
  });
});
