/** A lease relies on the followers' promises not to vote, not on their settings. Thesis §6.4.1. */
import { describe, expect, it } from "vitest";
import { type KernelConfig, leaseRequestOf, validateMessage } from "../../kernel/index.ts";
import {
  arrival,
  electionTimeout,
  message,
  minimumElectionTimeout,
  names,
  propose,
} from "./build.ts";
import { Wire } from "./delayed-network.ts";

const LOST = Number.POSITIVE_INFINITY;
const leases = { leaseReads: true, minimumElectionTimeout: 900 };
const OTHERS: readonly Partial<KernelConfig>[] = [
  { leaseReads: true },
  { leaseReads: false },
  { checkQuorum: false },
  { checkQuorum: false, preVote: false },
];

/** n1 has a lease that rests on n2 alone, which runs with `settings`. Then n1 is cut off. */
function leased(settings: Partial<KernelConfig> = leases): Wire {
  const wire = new Wire(names(3), [], leases).tick(10);
  wire.restart("n2", settings);
  wire.restart("n3", { preVote: false });
  wire.delays.set("n3", LOST);
  wire.feed("n1", { kind: "read", read: "first" });
  wire.tick(3).delays.clear();
  wire.delays.set("n1", LOST);
  expect(wire.server("n1").state.role).toMatchObject({ reads: { lease: true } });
  return wire;
}

function electsN3(wire: Wire): boolean {
  wire.feed("n3", electionTimeout);
  return wire.tick(8).server("n3").state.role.kind === "leader";
}

describe.each(OTHERS)("a follower with the settings %o", (settings) => {
  it("refuses its vote while a lease rests on it, and no longer", () => {
    const wire = leased(settings);
    expect(electsN3(wire)).toBe(false);
    wire.feed("n2", minimumElectionTimeout);
    expect(electsN3(wire)).toBe(true);
  });

  it("keeps the promise of its last run, for as long as the leader asked", () => {
    const wire = leased();
    wire.restart("n2", settings);
    expect(wire.restart("n2", settings)).toEqual([
      { kind: "reset-timer", timer: "election", atLeast: 900 },
      { kind: "reset-timer", timer: "minimum-election", atLeast: 900 },
    ]);
    expect(electsN3(wire)).toBe(false);
  });
});

describe("a promise", () => {
  const context = [
    { origin: "n1", read: "r" },
    { origin: "n1", read: "lease 900" },
  ];
  const request = message("heartbeat-request", { from: "n1", to: "n2", context });

  it("is written once, before the answer", () => {
    const wire = new Wire(names(3)).tick(10);
    const effects = wire.feed("n2", arrival(request));
    expect(effects[0]).toMatchObject({ kind: "persist", leasePromise: 900 });
    expect(effects.at(-1)).toMatchObject({ kind: "send", early: false });
    expect(wire.feed("n2", arrival(request)).map(({ kind }) => kind)).not.toContain("persist");
  });

  it("that has run out does not delay the next start", () => {
    const wire = leased();
    wire.feed("n2", minimumElectionTimeout);
    wire.restart("n2", {});
    expect(electsN3(wire)).toBe(true);
  });

  it("is not asked for without leases, whatever a read is named", () => {
    const wire = new Wire(names(3)).tick(10);
    wire.feed("n1", propose("x"));
    for (const read of ["a", "b", "lease 900"]) wire.feed("n1", { kind: "read", read });
    expect(wire.tick(10).server("n2").durable).not.toHaveProperty("leasePromise");
  });

  it("is asked for in a heartbeat without a field of its own, which a follower may just repeat", () => {
    const wire = new Wire(names(3), [], leases).tick(10);
    wire.feed("n1", { kind: "read", read: "r" });
    expect(wire.inFlight[0]?.message).toEqual({ ...request, leaderCommit: 1 });
    expect([validateMessage(request), leaseRequestOf(request)]).toEqual([null, 900]);
    const effects = wire.feed("n1", arrival(message("heartbeat-response", { context })));
    expect(effects).toContainEqual({ kind: "read-ready", read: "r", index: 1 });
  });
});

it("a heartbeat asks for a promise after any number of reads", () => {
  const context = ["a", "b", "c", "lease 900"].map((read) => ({ origin: "n1", read }));
  expect(leaseRequestOf({ from: "n1", context })).toBe(900);
});
