/** Which effects leave while the disk is busy. */
import { expect, it } from "vitest";
import * as core from "../../host/index.ts";
import { type Entry, initialDurable, kernelConfig, type Message } from "../../kernel/index.ts";
import { WRONG_PASSES } from "../prover/wrong-passes.ts";
import { importWith } from "./sources.ts";

const disk = initialDurable({ voters: ["n1", "n2", "n3"], outgoingVoters: [], learners: [] });

/** n1, whose only peer that answers is n2. Each method returns what leaves, but for writes. */
function server({ hostSettings, startHost, stepHost, needsFlush } = core) {
  const settings = hostSettings(kernelConfig("n1", { preVote: false, checkQuorum: false }), "run");
  const clock = { now: 0, wall: 0, jitterMs: 0 };
  let host = startHost<string>(settings, disk, clock);
  const take = (input: core.HostInput<string, never>): string[] => {
    const result = stepHost(settings, host, input, clock);
    host = result.host;
    const kinds = [...result.actions, ...result.answers]
      .map((it) => (it.kind === "send" ? it.message.kind : it.kind))
      .filter((kind) => kind !== "persist" && kind !== "ignored");
    return needsFlush(host) ? [...kinds, ...take({ kind: "flush" })] : kinds;
  };
  const receive = (kind: Message["kind"], fields: object) => {
    const message = { kind, from: "n2", to: "n1", term: 2, ...fields } as Message;
    return take({ kind: "event", event: { kind: "message", message } });
  };
  return {
    clock,
    take,
    receive,
    written: () => take({ kind: "written" }),
    heartbeat: (fields = {}) =>
      receive("heartbeat-request", { leaderCommit: 0, context: [], ...fields }),
    append(index: number, term: number, leaderCommit = 0) {
      const entries: Entry[] = [{ index, term, payload: { kind: "no-op" } }];
      const previous = { prevLogIndex: index - 1, prevLogTerm: Math.min(1, index - 1) };
      return receive("append-entries-request", { ...previous, entries, leaderCommit });
    },
  };
}

type Server = ReturnType<typeof server>;

/** It is in term 2, and has stored two entries of term 1. */
function follower(code = core): Server {
  const n1 = server(code);
  for (const index of [1, 2]) {
    n1.append(index, 1);
    n1.written();
  }
  return n1;
}

/** It has stored the entries up to 2, and writes entry 3. Entry 1 is committed. */
function busyLeader(): Server {
  const n1 = server();
  n1.heartbeat({ term: 1 });
  n1.written();
  n1.take({ kind: "event", event: { kind: "campaign" } });
  n1.written();
  n1.receive("request-vote-response", { voteGranted: true });
  for (const command of ["a", "b"]) {
    n1.written();
    n1.receive("append-entries-accepted", { matchIndex: 1 });
    n1.take({ kind: "propose", proposals: [{ ticket: command, command }] });
  }
  return n1;
}

it("a command is applied while a later one is written", () => {
  expect(busyLeader().receive("append-entries-accepted", { matchIndex: 2 })).toEqual(["apply"]);
});

it("a read is answered while a command is written", () => {
  const n1 = busyLeader();
  n1.take({ kind: "read", tickets: ["read"] });
  n1.receive("heartbeat-response", { context: [{ origin: "n1", read: "run.1" }] });
  expect(n1.take({ kind: "serve-reads", appliedIndex: 1 })).toEqual(["readable"]);
});

it("of a follower's answers, only the acknowledgement waits for new entries", () => {
  const n1 = follower();
  expect(n1.append(3, 2, 2)).toEqual(["apply"]);
  expect(n1.heartbeat()).toEqual(["heartbeat-response"]);
  expect(n1.written()).toEqual(["append-entries-accepted"]);
});

const LEASE_REQUEST = ["read", "lease 400"].map((read) => ({ origin: "n2", read }));

const BEGIN_WRITE: Record<(typeof WRONG_PASSES)[number][0], (n1: Server) => unknown> = {
  "a term": (n1) => n1.heartbeat({ term: 3 }),
  "a vote": (n1) =>
    n1.receive("request-vote-request", {
      lastLogIndex: 2,
      lastLogTerm: 1,
      leadershipTransfer: false,
    }),
  "a lease promise": (n1) => n1.heartbeat({ context: LEASE_REQUEST }),
  "a truncation": (n1) => n1.append(2, 2),
  "a snapshot": (n1) => {
    n1.heartbeat({ leaderCommit: 1 });
    n1.take({ kind: "event", event: { kind: "snapshot-taken", lastIndex: 1 } });
  },
  "its own entry": (n1) => n1.append(3, 2, 3),
  "a disk that hangs": (n1) => {
    n1.append(3, 2);
    n1.clock.now = core.defaultTiming.electionTimeout + 1;
  },
};

it.each(WRONG_PASSES)("no effect passes the write of %s", async (name, _, find, replace) => {
  const n1 = follower();
  BEGIN_WRITE[name](n1);
  expect(n1.heartbeat()).toEqual([]);
  expect(n1.written()).toContain("heartbeat-response");

  const edit = { file: "host/passing.ts", find, replace };
  const wrong = follower(await importWith<typeof core>("host/*.ts", "host/index.ts", edit));
  BEGIN_WRITE[name](wrong);
  expect(wrong.heartbeat()).toEqual(["heartbeat-response"]);
});
