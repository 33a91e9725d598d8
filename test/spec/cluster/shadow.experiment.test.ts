/** The induction of the cluster's proof holds in random runs, and fails where a bug is planted. */
import { describe, expect, it } from "vitest";
import { bugNamed } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { allFaults } from "../../../simulator/plan.ts";
import { type HostEvent, modelled, simulated } from "./host-events.ts";
import {
  failuresOf,
  missedBy,
  modelPlans,
  reportsWritesAtOnce,
  SITUATIONS,
  simulatorPlan,
} from "./runs.ts";
import { shadow } from "./shadow.ts";

const seeds = (count: number): number[] => Array.from({ length: count }, (_, k) => k + 1);
const plans = modelPlans(1, 160);

describe("the cluster's invariant holds", () => {
  it("in the simulator, with all faults", () => {
    const runs = seeds(10).map((seed) => simulated(simulatorPlan(seed)));
    const outcomes = runs.map(({ events }) => shadow(events, { every: 200 }));
    expect([runs.flatMap(({ finding }) => finding ?? []), failuresOf(outcomes)]).toEqual([[], []]);
    expect(missedBy(outcomes, SITUATIONS.simulator)).toEqual([]);
    const events = runs
      .flatMap((it) => it.events)
      .flatMap((it) => (it.kind === "step" ? it.event : []));
    const kinds = events.map((it) => (it.kind === "message" ? it.message.kind : it.kind));
    expect(new Set(kinds).size).toBeGreaterThan(15);
  });

  it("in the adversary's schedules", () => {
    const outcomes = plans.map((plan) => {
      const { events } = modelled(plan);
      // In a long run, one evaluation takes seconds. A longer experiment makes more of them.
      const every = Math.max(40, Math.ceil(events.length / 3));
      return shadow(events, { every: events.length < 50 ? 1 : every });
    });
    expect(failuresOf(outcomes)).toEqual([]);
    expect(missedBy(outcomes, SITUATIONS.model)).toEqual([]);
  });
});

/** The clauses that are false in the runs, up to the first run in which `wanted` is. */
function falseClauses<T>(
  inputs: readonly T[],
  run: (it: T) => readonly HostEvent[],
  wanted: string,
) {
  const clauses = new Set<string>();
  for (const input of inputs) {
    const { failures } = shadow(run(input), { every: Number.POSITIVE_INFINITY });
    for (const clause of failures.keys()) clauses.add(clause);
    if (clauses.has(wanted)) break;
  }
  return [...clauses];
}

it.each([
  ["reports a write at once", { host: reportsWritesAtOnce }, allFaults, "mayHappen persisted"],
  ["gives up waiting for a write", { writeTimeout: 30 }, ["slow-disk"], "mayHappen persisted"],
  [
    "rolls its disk back",
    { neverSyncs: true },
    ["lost-write"],
    "a restart has the disk of the last write",
  ],
  [
    "tears a write",
    { writesInPlace: true },
    ["torn-write"],
    "a restart has the disk of the last write",
  ],
] as const)("a host that %s is caught", (_, bug, faults, clause) => {
  const run = (seed: number) => simulated(simulatorPlan(seed, faults), bug).events;
  expect(falseClauses(seeds(10), run, clause)).toContain(clause);
});

// None of these clauses is the contract's: the modules and the link see each bug by themselves.
it.each([
  ["acknowledge-before-durable", "isTrue append-entries-accepted"],
  ["heartbeat-commits-too-much", "isTrue heartbeat-request"],
  ["vote-twice", "Step is enabled"],
  ["quorum-too-small", "Elect is enabled"],
  ["commit-before-durable", "Commit is enabled"],
  ["no-joint-consensus", "Change is enabled"],
  ["apply-skips-an-entry", "theorem entriesAreNext"],
])("the seeded bug %s breaks: %s", async (name, clause) => {
  const kernel = await kernelWith(bugNamed(name));
  const run = (plan: (typeof plans)[number]) =>
    modelled(plan, kernel.withoutAssertions ?? kernel).events;
  expect(falseClauses(plans, run, clause)).toContain(clause);
});
