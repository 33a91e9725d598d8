import * as fc from "fast-check";
import { beforeAll, describe, expect, it } from "vitest";
import { lastIndex } from "../../../../../kernel/index.ts";
import { type Bounds, defaultBounds } from "../../../../../model-checker/raft/model/bounds.ts";
import { violationOf } from "../../../../../model-checker/raft/model/evaluate.ts";
import {
  initialWorld,
  perform,
  type World,
  type WorldStep,
} from "../../../../../model-checker/raft/model/world.ts";
import {
  CHOICE_RANGE,
  type Plan,
  simulate,
  tacticNames,
} from "../../../../../model-checker/raft/random/adversary/adversary.ts";
import { LIVENESS } from "../../../../../model-checker/raft/random/adversary/liveness.ts";
import {
  scheduleOf,
  violationAfter,
} from "../../../../../model-checker/raft/random/adversary/simulate.ts";
import { replay } from "../../../../../model-checker/raft/trace/replay.ts";
import { formatTrace, parseTrace } from "../../../../../model-checker/raft/trace/trace.ts";
import { type Always, invariant } from "../../../../../spec/index.ts";

const UNBOUNDED = Number.POSITIVE_INFINITY;
const wide: Bounds = {
  ...defaultBounds,
  learners: 1,
  joining: 1,
  terms: UNBOUNDED,
  log: UNBOUNDED,
  proposals: UNBOUNDED,
  messages: UNBOUNDED,
  crashes: UNBOUNDED,
  duplications: UNBOUNDED,
  snapshots: UNBOUNDED,
  changes: ["n1,n2,n3,n4", "n2,n3,n5", "n1,n2,n3,n5+n4"],
  transfers: UNBOUNDED,
  reads: UNBOUNDED,
  campaigns: UNBOUNDED,
  disconnections: UNBOUNDED,
  leaseReads: true,
  storage: "asynchronous",
};

const number = fc.nat(CHOICE_RANGE - 1);
const plans: fc.Arbitrary<Plan> = fc.record({
  bounds: fc.constant(wide),
  weights: fc.constant(tacticNames.map(() => 1)),
  choices: fc.array(fc.tuple(number, number), { maxLength: 40, size: "max" }),
  core: fc.nat(4),
});

const NAMED = ["planted", "It is broken sooner or later."] as const;

/** One property a view, each broken by any run that gets anywhere. */
const planted: readonly Always[] = [
  invariant("server", ...NAMED, (_, { state }) => (state?.commitIndex ?? 0) < 3),
  invariant("pair", ...NAMED, (_, a, b) => Math.abs(a.entries.length - b.entries.length) < 2),
  invariant("step", ...NAMED, (_, { after }) => lastIndex(after.log) < 4),
  invariant("history", ...NAMED, (_, { leaders }) => leaders.length < 3),
  invariant("server-history", ...NAMED, (_, { log }, { committed }) => {
    return committed.length < log.entries.length + 2;
  }),
  invariant("quorum-history", ...NAMED, (_, { stored }, { committed }) => {
    return committed.length < 2 || stored.entries.length < 3;
  }),
];

/** Each step of a run, with the world before it. */
function stepsOf(plan: Plan): readonly (readonly [World, WorldStep])[] {
  let world = initialWorld(wide);
  return simulate(plan).actions.map((action) => {
    const before = world;
    const outcome = perform(before, action);
    if ("refused" in outcome) throw new Error(outcome.refused);
    world = outcome.world;
    return [before, outcome];
  });
}

describe("evaluating what a step can have changed", () => {
  let runs: readonly ReturnType<typeof stepsOf>[] = [];
  beforeAll(async () => {
    runs = (await fc.sample(plans, { seed: 1, numRuns: 25 })).map(stepsOf);
    return () => {
      runs = [];
    };
  });

  it.each(planted)("agrees with evaluating everything, over $over", (property) => {
    const broken = runs.filter((steps, run) =>
      steps.some(([before, outcome], step) => {
        const naive = violationOf(outcome, [property]);
        expect(violationAfter(before, outcome, [property]), `run ${run}, step ${step}`).toBe(naive);
        return naive !== null;
      }),
    );
    expect(broken.length).toBeGreaterThan(0);
  });
});

describe("a run", () => {
  it("is its actions: written down and read back, it replays exactly", async () => {
    const replays = (plan: Plan): void => {
      const schedule = scheduleOf(wide, simulate(plan).actions);
      const text = formatTrace({ property: null, schedule, bounds: wide });
      const trace = parseTrace(text);
      if ("fault" in trace) throw new Error(trace.fault);
      expect(replay(trace)).toMatchObject({ ok: true, violation: null });
    };
    await fc.assert(fc.property(plans, replays), { seed: 2, numRuns: 5 });
  });

  it("that does not converge is a violation", () => {
    const plan = { bounds: { ...wide, proposals: 0 }, weights: [], choices: [], core: 0 };
    expect(simulate(plan)).toMatchObject({ violation: LIVENESS, faultsEnd: 0 });
  });
});
