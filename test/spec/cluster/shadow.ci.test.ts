/** Real runs are behaviours of `tla/RaftHosts.tla`, and keep the invariant of the cluster's proof. */
import { expect, it } from "vitest";
import { modelled, scripted, simulated } from "./host-events.ts";
import { failuresOf, missedBy, modelPlans, sendsBeforeTheWrite, stormyPlan } from "./runs.ts";
import { shadow } from "./shadow.ts";

it("the real shell takes every action of the modules, and keeps the invariant", () => {
  const { events, finding } = simulated(stormyPlan);
  const outcomes = [shadow(events, { every: 500 })];
  expect([finding, failuresOf(outcomes)]).toEqual([null, []]);
  const situations = ["a crash loses a write", "a commit before the own write"];
  expect(missedBy(outcomes, situations)).toEqual([]);
});

it("the model checker's cluster keeps the modules' invariants after every event", () => {
  const runs = modelPlans(3, 4, 20).map((plan) => modelled(plan).events);
  const outcomes = runs.map((events) => shadow(events, { every: 1 }));
  expect(failuresOf(outcomes)).toEqual([]);
  expect(outcomes.flatMap(({ reached }) => [...reached])).toContain("Commit");
});

// Fewer than one random schedule in a hundred has such a step, so a script leads there.
it("a step that commits, changes the members and commits again keeps the invariant", () => {
  const outcome = shadow(scripted("membership-commits-twice"), { every: 1 });
  expect(failuresOf([outcome])).toEqual([]);
  expect(outcome.reached).toContain("Commit-Change-Commit");
});

it("a host that sends before its write sends what is not true", () => {
  const { events } = simulated(stormyPlan, { host: sendsBeforeTheWrite });
  const [first] = shadow(events, { every: 500 }).failures.keys();
  expect(first).toBe("isTrue request-vote-request");
});
