/** The induction of the cluster's proof in many more runs. */
import { expect, it } from "vitest";
import { modelled, simulated } from "./host-events.ts";
import { failuresOf, missedBy, modelPlans, SITUATIONS, simulatorPlan, stormyPlan } from "./runs.ts";
import { shadow } from "./shadow.ts";

it("the cluster's invariant holds in the simulator, with all faults", () => {
  const outcomes = Array.from({ length: 80 }, (_, k) =>
    shadow(simulated(simulatorPlan(100 + k)).events, { every: 200 }),
  );
  expect(failuresOf(outcomes)).toEqual([]);
  expect(missedBy(outcomes, SITUATIONS.simulator)).toEqual([]);
});

it("the cluster's invariant holds in the adversary's schedules", () => {
  const outcomes = [...modelPlans(1, 300), ...modelPlans(2, 700)].map((plan, at) => {
    const { events } = modelled(plan);
    const every = at < 160 ? 40 : 200;
    return shadow(events, { every: events.length < 100 ? 1 : every });
  });
  expect(failuresOf(outcomes)).toEqual([]);
  expect(missedBy(outcomes, SITUATIONS.model)).toEqual([]);
});

it("the real shell keeps the modules' invariants after every event", () => {
  expect(failuresOf([shadow(simulated(stormyPlan).events, { every: 1 })])).toEqual([]);
});
