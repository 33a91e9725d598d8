/**
 * Each kind of fault can fail a run. A kernel, a disk or a host has a bug that only shows with that
 * fault: without it, the same runs find nothing.
 */
import { expect, it } from "vitest";
import { bugNamed } from "../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../model-checker/raft/catalog/bugs/load.ts";
import type { Bugs } from "../../simulator/index.ts";
import {
  allFaults,
  type ClientOperation,
  drawPlan,
  type Fault,
  type FaultKind,
  type Plan,
} from "../../simulator/plan.ts";
import { runPlan } from "../../simulator/run.ts";
import { counter } from "./machines.ts";

/** Runs to draw at most, until one fails. */
const MOST_RUNS = 300;
/** Runs that must find nothing without the fault. */
const RUNS_WITHOUT = 30;

/** When the leader is cut off from the others, in `aroundCut`. */
const CUT = 1500;
/** These choose the leader, and let its clock run slowly. */
const [LEADER_ALONE, SLOW_LEADER] = [0, 0];

/** Reads of every server while the leader is cut off, and writes from `writing` ms after that. */
function aroundCut(writing: number): readonly ClientOperation[] {
  const reads = Array.from({ length: 180 }, (_, i): ClientOperation => {
    return { at: CUT - 12 + 12 * Math.floor(i / 3) + (i % 3), client: i % 3, command: null };
  });
  const writes = Array.from({ length: 12 }, (_, i): readonly ClientOperation[] => [
    // This read decides which server the client asks next.
    { at: 900 + (i % 3), client: 3 + i, command: null },
    { at: CUT + writing + 12 * i, client: 3 + i, command: "up" },
  ]);
  return [...reads, ...writes.flat()].sort((a, b) => a.at - b.at);
}

const fault = (kind: FaultKind, at: number, lasts: number, pick: number): Fault => {
  return { kind, at, lasts, pick };
};
const cut = fault("partition", CUT, 700, LEADER_ALONE);
const drifts = [
  ...[17, 19, 21].map((pick) => fault("clock-drift", 0, 2500, pick)),
  fault("clock-drift", CUT - 200, 1200, SLOW_LEADER),
];

interface Case {
  readonly what: string;
  readonly bugs: string | Bugs;
  /** The plan of a seed, with the fault or without. Default: a random one. */
  readonly plan?: PlanOf;
}

type PlanOf = (seed: number, isFaulty: boolean) => Plan;

function leased(writing: number, before: readonly Fault[], always: readonly Fault[]): PlanOf {
  return (seed, isFaulty) => {
    const faults = [...(isFaulty ? before : []), ...always];
    return { seed, servers: 3, leases: true, orders: aroundCut(writing), faults };
  };
}

const CASES: Readonly<Record<FaultKind, Case>> = {
  crash: { what: "a kernel that restarts as a leader", bugs: "restart-as-leader" },
  "lost-write": { what: "a disk that never syncs", bugs: { neverSyncs: true } },
  "torn-write": { what: "a disk that writes in place", bugs: { writesInPlace: true } },
  "slow-disk": { what: "a host that waits 40 ms for its disk", bugs: { writeTimeout: 40 } },
  partition: {
    what: "a leader that reads without asking anybody",
    bugs: "read-without-quorum",
    plan: leased(340, [cut], []),
  },
  "message-loss": { what: "a leader that resends nothing", bugs: "lost-entries-not-resent" },
  "message-delay": { what: "a leader that believes old refusals", bugs: "next-index-below-match" },
  "message-repeat": { what: "sessions that apply a retry", bugs: "retry-applied-twice" },
  "clock-drift": {
    what: "a lease that is too long for such clocks",
    bugs: { timing: { leaseDuration: 399 } },
    plan: leased(340, drifts, [cut]),
  },
  "member-change": { what: "a leader that forgets new members", bugs: "new-member-not-tracked" },
  "leader-change": {
    what: "a leader that keeps its lease when it hands over",
    bugs: "lease-during-transfer",
    plan: leased(20, [fault("leader-change", CUT - 1, 100, 0)], [cut]),
  },
  "settings-change": {
    what: "a leader that asks its followers for no promise",
    bugs: "lease-without-promise",
    plan: leased(100, [fault("settings-change", CUT + 1, 700, LEADER_ALONE)], [cut]),
  },
  suspend: {
    what: "a host that ends leases by its monotonic clock alone",
    bugs: { ignoresWallClock: true },
    plan: leased(340, [fault("suspend", CUT, 900, LEADER_ALONE)], []),
  },
  divergence: { what: "servers without seals", bugs: { makesNoSeals: true } },
};

it.each(allFaults.map((kind) => [kind, CASES[kind].what] as const))(
  "%s shows %s, which nothing else in these runs does",
  async (kind) => {
    const { bugs, plan } = CASES[kind];
    const put = typeof bugs === "string" ? { kernel: await kernelWith(bugNamed(bugs)) } : bugs;
    const drawn = (seed: number, isFaulty: boolean): Plan => {
      const faults = isFaulty ? [kind] : [];
      return drawPlan({ servers: 3, clients: 3, commands: ["up"], length: 40, faults }, seed);
    };
    const fails = (isFaulty: boolean) => (_: unknown, at: number) =>
      runPlan({ machine: counter, bugs: put }, (plan ?? drawn)(at + 1, isFaulty)).finding !== null;
    expect(Array.from({ length: RUNS_WITHOUT }).some(fails(false))).toBe(false);
    expect(Array.from({ length: MOST_RUNS }).some(fails(true))).toBe(true);
  },
);

it.each([
  ["a lease", "lease-never-ends"],
  ["a change of members", "no-joint-consensus"],
])("random runs with all faults find a bug of %s: %s", async (_, name) => {
  const bugs = { kernel: await kernelWith(bugNamed(name)) };
  const settings = { servers: 3, clients: 3, commands: ["up"], length: 40, faults: allFaults };
  const fails = (_: unknown, at: number): boolean =>
    runPlan({ machine: counter, bugs }, drawPlan(settings, at + 1)).finding !== null;
  expect(Array.from({ length: 3 * MOST_RUNS }).some(fails)).toBe(true);
});
