/** A leader with distant, slow or dead peers, while clients write and read. */
import { describe, expect, it } from "vitest";
import { type Effect, type Event, lastIndex, transferOf } from "../../kernel/index.ts";
import { electionTimeout, heartbeatTimeout, names, propose } from "./build.ts";
import { Wire } from "./delayed-network.ts";

const LOST = Number.POSITIVE_INFINITY;
const voters = names(3);
const change = (to: readonly string[]): Event => ({
  kind: "propose-configuration",
  voters: to,
  learners: [],
});
const refusalOf = (effects: readonly Effect[]) => effects.find((it) => it.kind === "reject");

describe("a learner under steady writes, with an election timeout of 100 ticks (§4.2.1)", () => {
  /** The tick, from `first` on, at which the leader promotes n4; null if it never does. */
  function promotedAt(first: number, delayAt: (tick: number) => number): number | null {
    const wire = new Wire(voters, ["n4"], { maxInFlight: 1000 }).tick(10);
    for (let tick = 0; tick < 1000; tick++) {
      wire.delays.set("n4", delayAt(tick));
      wire.feed("n1", propose("x"));
      if (tick % 10 === 0) wire.feed("n1", heartbeatTimeout);
      if (tick % 100 === 99) wire.feed("n1", electionTimeout);
      wire.tick();
      if (tick >= first && !refusalOf(wire.feed("n1", change(names(4))))) return tick;
    }
    return null;
  }

  it.each([2, 15, 40])("is promoted within an election timeout if it is %i ticks away", (delay) => {
    for (const first of [50, 199, 300]) {
      expect(promotedAt(first, () => delay) ?? LOST).toBeLessThan(first + 100);
    }
  });

  it("is not promoted if it lags by more than an election timeout", () => {
    expect(promotedAt(5, () => 60)).toBeNull();
  });

  it("is not promoted if it kept pace once, and has fallen behind", () => {
    expect(promotedAt(300, (tick) => (tick < 200 ? 2 : 60))).toBeNull();
  });
});

describe("the AppendEntries on a network without losses", () => {
  it.each([
    ["a pipeline", 10],
    ["a probe", 3],
  ])("stay within the window under reads, beginning with %s", (_, ticks) => {
    const wire = new Wire(voters, [], { maxInFlight: 4 });
    wire.tick(ticks).delays.set("n3", 100);
    let most = 0;
    for (let i = 0; i < 600; i++) {
      wire.feed("n1", propose("x"));
      wire.feed("n1", { kind: "read", read: `r${i}` });
      if (i % 10 === 0) wire.feed("n1", heartbeatTimeout);
      const full = wire
        .tick()
        .inFlight.filter(
          ({ message }) =>
            message.to === "n3" && "entries" in message && message.entries.length > 0,
        );
      most = Math.max(most, full.length);
    }
    expect(most).toBe(4);
  });
});

describe("a full window of lost messages", () => {
  it.each([
    ["a pipeline", []],
    ["a probe that begins where the peer's log ends", [{ kind: "peer-unreachable", peer: "n3" }]],
  ] as const)("is sent again after one heartbeat: %s", (_, events) => {
    const wire = new Wire(voters, [], { maxInFlight: 2 }).tick(10);
    wire.delays.set("n3", LOST);
    for (const event of [...events, propose("a"), propose("b"), propose("c")])
      wire.feed("n1", event);
    wire.delays.clear();
    wire.feed("n1", heartbeatTimeout);
    expect(lastIndex(wire.tick(10).server("n3").state.log)).toBe(4);
  });
});

describe("a dead peer", () => {
  it("gets one snapshot for a thousand writes, and the next when it answers", () => {
    const wire = new Wire(voters, [], { maxInFlight: 2000 }).tick(10);
    wire.delays.set("n3", LOST);
    wire.feed("n1", propose("x"));
    wire.tick(3).feed("n1", { kind: "peer-unreachable", peer: "n3" });
    wire.feed("n1", { kind: "snapshot-taken", lastIndex: 2 });
    const transfersOf = (event: Event): number => {
      const sends = wire.feed("n1", event).filter((it) => it.kind === "send-snapshot");
      for (const { message } of sends)
        wire.feed("n1", { kind: "snapshot-failed", ...transferOf(message) });
      return sends.length;
    };
    const message = {
      kind: "heartbeat-response",
      from: "n3",
      to: "n1",
      term: 1,
      context: [],
    } as const;
    const writes = Array.from({ length: 1000 }, () => propose("x"));
    const events: readonly Event[] = [{ kind: "message", message }, ...writes];
    expect(events.map(transfersOf).reduce((a, b) => a + b)).toBe(1);
    expect(transfersOf({ kind: "message", message })).toBe(1);
  });

  it("is not counted on for a change once its connection broke, until it answers", () => {
    const wire = new Wire(voters).tick(10);
    wire.feed("n1", { kind: "peer-unreachable", peer: "n3" });
    const withoutN2 = change(["n1", "n3"]);
    expect(refusalOf(wire.feed("n1", withoutN2))).toMatchObject({
      reason: "silent",
      silent: ["n3"],
    });
    wire.feed("n1", heartbeatTimeout);
    expect(refusalOf(wire.tick(2).feed("n1", withoutN2))).toBeUndefined();
  });

  it("can itself be removed", () => {
    const wire = new Wire(voters).tick(10);
    wire.feed("n1", { kind: "peer-unreachable", peer: "n3" });
    expect(refusalOf(wire.feed("n1", change(["n1", "n2"])))).toBeUndefined();
  });
});

it.each([true, false])("a learner that was removed while away learns it: preVote %s", (preVote) => {
  const wire = new Wire(voters, ["n4"], { preVote }).tick(10);
  wire.delays.set("n4", LOST);
  wire.feed("n1", change(voters));
  wire.tick(5).delays.clear();
  wire.feed("n4", electionTimeout);
  const told = wire
    .tick()
    .inFlight.flatMap(({ message }) => wire.feed("n4", { kind: "message", message }));
  expect(told).toContainEqual({ kind: "removed", index: 2 });
  expect(wire.server("n1").state).toMatchObject({ currentTerm: 1, role: { kind: "leader" } });
});
