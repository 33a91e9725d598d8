/** The induction of the cluster's proof in many more runs, with the modules' invariants more often. */
import { expect, it } from "vitest";
import { modelled, simulated } from "./host-events.ts";
import { failuresOf, missedBy, modelPlans, SITUATIONS, simulatorPlan } from "./runs.ts";
import { shadow } from "./shadow.ts";

it("the cluster's invariant holds in the simulator, with all faults", () => {
  const outcomes = Array.from({ length: 200 }, (_, k) =>
    shadow(simulated(simulatorPlan(100 + k)).events, { every: k < 5 ? 1 : 100, watched: 20 }),
  );
  expect(failuresOf(outcomes)).toEqual([]);
  expect(missedBy(outcomes, SITUATIONS.simulator)).toEqual([]);
});

it("the cluster's invariant holds in the adversary's schedules", () => {
  const outcomes = modelPlans(2, 1500, 150).map((plan) => {
    const { events } = modelled(plan);
    return shadow(events, { every: events.length < 150 ? 1 : 100, watched: 20 });
  });
  expect(failuresOf(outcomes)).toEqual([]);
  expect(missedBy(outcomes, SITUATIONS.model)).toEqual([]);
});
