/** Seeded runs for the shadow, and hosts with a bug. */
import fc from "fast-check";
import type { Plan } from "../../../model-checker/raft/random/adversary/adversary.ts";
import { schedules } from "../../../model-checker/raft/random/testing/schedules.ts";
import { allFaults, drawPlan, type Plan as SimulatorPlan } from "../../../simulator/plan.ts";
import type { HostBug } from "./host-events.ts";
import type { Outcome } from "./shadow.ts";

/** Every fourth plan may have leases. */
export function simulatorPlan(seed: number, faults = allFaults, length = 20): SimulatorPlan {
  const plan = drawPlan({ servers: 3, clients: 3, commands: ["up"], length, faults }, seed);
  return { ...plan, leases: plan.leases && seed % 4 === 0 };
}

/** Plans of the adversary. Three in four have slow writes, crashes and reads, and no leases. */
export function modelPlans(seed: number, count: number, tactics = 80): readonly Plan[] {
  const [crashes, reads] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  const hard = {
    storage: "asynchronous",
    leaseReads: false,
    settings: "same",
    crashes,
    reads,
  } as const;
  return fc
    .sample(schedules({ servers: [1, 2, 3, 3, 3, 4], tactics }), { seed, numRuns: count })
    .map((plan, k) => (k % 4 === 3 ? plan : { ...plan, bounds: { ...plan.bounds, ...hard } }));
}

export const sendsBeforeTheWrite: HostBug = (step) => (config, s, event) => {
  const { state, effects } = step(config, s, event);
  return {
    state,
    effects: effects.map((it) => (it.kind === "send" ? { ...it, early: true } : it)),
  };
};

export const reportsWritesAtOnce: HostBug = (step) => (config, s, event) => {
  const { state, effects } = step(config, s, event);
  const [write] = effects;
  if (write?.kind !== "persist") return { state, effects };
  const { currentTerm, lastIndex, lastTerm } = write;
  const next = step(config, state, { kind: "persisted", currentTerm, lastIndex, lastTerm });
  return { state: next.state, effects: [...effects, ...next.effects] };
};

/** The false clauses of all runs, each with the position of its run and event. */
export function failuresOf(outcomes: readonly Outcome[]): readonly string[] {
  return outcomes.flatMap(({ failures }, run) =>
    [...failures].map(([clause, event]) => `${clause}: run ${run}, event ${event}`),
  );
}

/** The actions of `HostNext` and the `situations` that no run has reached. */
export function missedBy(outcomes: readonly Outcome[], situations: readonly string[]) {
  const wanted = [...new Set(outcomes.flatMap(({ actions }) => actions)), ...situations];
  return wanted.filter((name) => !outcomes.some(({ reached }) => reached.has(name)));
}

/** The leader's disk is slow, the members change, and then the leader loses a write. */
export const stormyPlan: SimulatorPlan = {
  ...simulatorPlan(1, [], 14),
  faults: [
    { kind: "slow-disk", at: 600, lasts: 400, pick: 0 },
    { kind: "member-change", at: 700, lasts: 500, pick: 0b11010 },
    { kind: "lost-write", at: 900, lasts: 500, pick: 0 },
  ],
};

const ANYWHERE = [
  "a live quorum",
  "Commit-Change",
  "a crash loses a leader's write",
  "a snapshot is installed",
];

/** What many random runs must reach. */
export const SITUATIONS = {
  simulator: [...ANYWHERE, "several writes end at once"],
  model: [
    ...ANYWHERE,
    "a commit before the own write",
    "founders in another order",
    "a server without founders gets a change",
    "a server that joined leads",
  ],
};
