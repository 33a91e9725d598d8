/** The documented 200 runs bring a snapshot to each kind of log. */
import * as fc from "fast-check";
import { kernelWith, schedules } from "quorate/testing";
import { expect, it } from "vitest";
import {
  playChoices,
  tacticNames,
} from "../../../../../model-checker/raft/random/adversary/adversary.ts";
import { startSimulation } from "../../../../../model-checker/raft/random/adversary/simulate.ts";
import { snapshotBugs } from "./snapshot-bugs.ts";

/** To save time, only the runs that favour these snapshots, and the small clusters first. */
const plans = (await fc.sample(schedules(), { seed: 1, numRuns: 200 }))
  .filter(({ weights }) => {
    const total = weights.reduce((sum, it) => sum + it);
    return weights[tacticNames.indexOf("snapshot-of-known")]! > total / 3;
  })
  .sort((a, b) => a.bounds.servers - b.bounds.servers);

it.each(snapshotBugs)("$name fails when a snapshot arrives", async (bug) => {
  const kernel = await kernelWith(bug);
  for (const plan of plans) {
    const run = startSimulation(plan.bounds, undefined, kernel);
    playChoices(run, plan);
    if (run.violation === null) continue;
    expect(run.actions.at(-1)).toMatchObject({ message: { kind: "install-snapshot-request" } });
    return;
  }
  expect.fail("no run finds it");
});
