/** A quorum that stays connected elects a leader, and a learner leads only if nobody else can. */
import { describe, expect, it } from "vitest";
import {
  configurationOf,
  initialDurable,
  type KernelConfig,
  lastIndex,
  mayCampaign,
  noConfiguration,
  type ServerId,
} from "../../kernel/index.ts";
import {
  cluster,
  configurationEntry,
  leaderOf,
  message,
  receive,
  reply,
  server,
  timersOf,
} from "./build.ts";
import { Wire } from "./delayed-network.ts";

type Options = Partial<KernelConfig>;

const VOTERS = ["n1", "n2", "n3"];
const ALL = [...VOTERS, "n4"];
/** More ticks than any exchange takes. */
const SETTLE = 30;

const settings: readonly Options[] = [
  {},
  { preVote: false },
  { checkQuorum: false },
  { preVote: false, checkQuorum: false },
  { leaseReads: true },
];

function connect(wire: Wire, up: readonly ServerId[]): void {
  for (const id of ALL) wire.delays.set(id, up.includes(id) ? 1 : Number.POSITIVE_INFINITY);
}

const roleOf = (wire: Wire, id: ServerId): string => wire.server(id).state.role.kind;

function timeOut(wire: Wire, id: ServerId, up: readonly ServerId[]): void {
  for (const other of up) wire.feed(other, { kind: "minimum-election-timeout" });
  wire.feed(id, { kind: "election-timeout" });
}

/** Only `up` run, and time out in turn. The voter that then commits a command, or null. */
function recovers(wire: Wire, up: readonly ServerId[]): ServerId | null {
  connect(wire, up);
  // A turn has two timeouts, because the first may only teach a server the current term.
  for (const id of [...up, ...up, ...up].flatMap((it) => [it, it])) {
    timeOut(wire, id, up);
    wire.tick(SETTLE);
    for (const leader of up.filter((it) => roleOf(wire, it) === "leader")) {
      const index = lastIndex(wire.server(leader).state.log) + 1;
      wire.feed(leader, { kind: "propose", command: "x" });
      if (wire.tick(SETTLE).server(leader).state.commitIndex >= index) return leader;
    }
  }
  return null;
}

/** The promotion of n4 is only in the log of n1. The next leader, n2, has reached only n4. */
function strandedPromotion(options: Options): Wire {
  const wire = new Wire(VOTERS, ["n4"], options).tick(SETTLE);
  connect(wire, ["n1"]);
  wire.feed("n1", { kind: "propose-configuration", voters: ALL, learners: [] });
  connect(wire, ["n2", "n3", "n4"]);
  timeOut(wire, "n2", ["n2", "n3"]);
  for (let ticks = 0; ticks < SETTLE && roleOf(wire, "n2") !== "leader"; ticks++) wire.tick();
  wire.inFlight = wire.inFlight.filter(({ message: { to } }) => to === "n4");
  connect(wire, ["n2", "n4"]);
  wire.tick(SETTLE);
  expect(ALL.map((id) => lastIndex(wire.server(id).state.log))).toEqual([2, 2, 1, 2]);
  return wire;
}

describe.each(settings)("with the settings %o", (options) => {
  it.each(["stay up", "restart"])("a learner that alone can win hands over: all %s", (fate) => {
    const wire = strandedPromotion(options);
    const up = ["n1", "n3", "n4"];
    if (fate === "restart") for (const id of up) wire.restart(id, options);
    expect(recovers(wire, up)).toMatch(/n1|n3/);
    const { state } = wire.server("n4");
    expect([state.role.kind, mayCampaign(state, "n4")]).toEqual(["follower", false]);
  });

  it("a learner with the best log does not campaign after a restart of all servers", () => {
    const wire = new Wire(VOTERS, ["n4"], options).tick(SETTLE);
    connect(wire, ["n1", "n4"]);
    wire.feed("n1", { kind: "propose", command: "only at the learner" });
    wire.tick(SETTLE);
    for (const id of ALL) wire.restart(id, options);
    connect(wire, ["n2", "n3", "n4"]);
    for (const id of ["n4", "n4", "n2", "n4", "n3", "n4"]) {
      timeOut(wire, id, ALL);
      for (let ticks = 0; ticks < SETTLE; ticks++) {
        expect(mayCampaign(wire.tick().server("n4").state, "n4")).toBe(false);
      }
    }
    expect(["n2", "n3"].map((id) => roleOf(wire, id))).toContain("leader");
  });

  it("a leader that has missed the replacement of its peers lets a new voter win", () => {
    const wire = new Wire(VOTERS, [], options).tick(SETTLE);
    wire.restart("n4", options, initialDurable(noConfiguration));
    expect(recovers(wire, ["n2", "n3", "n4"])).toBe("n2");
    const voters = ["n1", "n2", "n4"];
    wire.feed("n2", { kind: "propose-configuration", voters, learners: [], force: true });
    expect(configurationOf(wire.tick(SETTLE).server("n4").state).outgoingVoters).toEqual([]);
    expect(roleOf(wire, "n1")).toBe("leader");
    expect(recovers(wire, ["n1", "n4"])).toBe("n4");
  });
});

describe.each(["pre-vote-request", "request-vote-request"] as const)("after a %s", (kind) => {
  const bootstrap = { voters: ["n2", "n3"], outgoingVoters: [], learners: ["n1"] };
  const learner = server({ bootstrap, log: [1, 2, 4], commitIndex: 2 });
  const request = { term: 5, lastLogIndex: 3, lastLogTerm: 3 };
  const removed = server({
    log: [configurationEntry(1, 1, { ...bootstrap, learners: [] }), 2, 4],
    commitIndex: 2,
  });

  it.each([
    ["a learner does for a log that diverges from its own", learner, {}, true],
    ["also in the term of its last committed entry", learner, { lastLogTerm: 2 }, true],
    ["so does a server that was removed", removed, {}, true],
    ["not for a better log", learner, { lastLogIndex: 4, lastLogTerm: 4 }, false],
    ["not for a prefix of its log", learner, { lastLogIndex: 2, lastLogTerm: 2 }, false],
    ["not for a log that lacks a committed entry", learner, { lastLogTerm: 1 }, false],
    ["not for a stale request", { ...learner, currentTerm: 6 }, {}, false],
    ["not while it hears a leader", { ...learner, leaderContact: true }, {}, false],
    ["not without a configuration", server({ bootstrap: noConfiguration, log: [4] }), {}, false],
  ])("who begins to campaign: %s", (_, state, fields, expected) => {
    const result = receive(state, message(kind, { ...request, ...fields }), { checkQuorum: false });
    expect(mayCampaign(result.state, "n1")).toBe(expected);
    if (expected) expect(timersOf(result)).toEqual(["election"]);
  });

  it("a second request does not put off the campaign, and a leader ends it", () => {
    const { state } = receive(learner, message(kind, request));
    expect(timersOf(receive(state, message(kind, request)))).toEqual([]);
    const led = receive(state, message("heartbeat-request", { from: "n3", term: 5 }));
    expect(mayCampaign(led.state, "n1")).toBe(false);
  });
});

describe("a pre-vote for a sender with an up-to-date log", () => {
  const leader = leaderOf(cluster(3));
  const follower = server({ log: [1], leaderId: "n3", leaderContact: true });

  it.each([
    ["a leader refuses it in the sender's term", leader, 1, false, false],
    ["a leader grants it in an earlier term", leader, 2, false, true],
    ["a leader with CheckQuorum refuses it", leader, 2, true, false],
    ["a follower refuses it in the sender's term", follower, 1, false, false],
    ["a follower grants it in an earlier term", follower, 2, false, true],
    ["a follower that backs a lease refuses it", { ...follower, leasePromise: 9 }, 2, false, false],
  ])("%s", (_, state, sendersTerm, checkQuorum, voteGranted) => {
    const asked = { term: sendersTerm + 1, lastLogIndex: 1, lastLogTerm: 1 };
    const result = receive(state, message("pre-vote-request", asked), { checkQuorum });
    expect(reply(result)).toMatchObject({ voteGranted });
  });
});
