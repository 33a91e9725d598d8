/** Each step of the model checker does its duties. */
import { expect, it } from "vitest";
import { neglectedIn, stepsOf } from "./steps.ts";

it.each([
  ...["stale-answers", "stale-elections", "backtracking", "batches", "snapshot", "transfer"],
  ...["reads", "reads-members", "lease", "membership", "membership-remove", "features"],
])("in the scope %s", async (scope) => {
  const steps = await stepsOf(scope, 5000);
  expect([...new Set(steps.flatMap((it) => neglectedIn(it)))]).toEqual([]);
  expect(steps.length).toBeGreaterThan(50);
});
