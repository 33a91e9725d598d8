import * as fc from "fast-check";
import {
  bugNamed,
  fuzzKernel,
  type Kernel,
  kernelWith,
  realKernel,
  schedules,
} from "quorate/testing";
import { expect, it } from "vitest";
import { replay } from "../../../../../model-checker/index.ts";
import type { Patch } from "../../../../../model-checker/raft/catalog/bugs/bug.ts";
import { simulate } from "../../../../../model-checker/raft/random/adversary/adversary.ts";
import { shrinkRun } from "../../../../../model-checker/raft/random/testing/shrink-run.ts";

const knownByIndex: Patch = {
  name: "snapshot-known-by-index",
  find: "const isKnown = hasEntry(log, index, lastTerm);",
  replace: "const isKnown = index >= baseIndex(log) && index <= log.entries.length;",
};

it.each([
  { bug: knownByIndex, voters: 5, most: 20 },
  { bug: bugNamed("install-keeps-conflicting-log"), voters: 7, most: 20 },
  { bug: bugNamed("no-joint-consensus"), voters: 5, most: 8 },
])(
  "$bug.name, found on $voters voters, shrinks to three servers",
  async ({ bug, voters, most }) => {
    const kernel = await kernelWith(bug);
    const { violation } = fuzzKernel(kernel, { runs: 400, seed: 1, servers: [voters] });
    if (violation === null) throw new Error("the bug is not found");
    const { bounds, actions } = violation.trace;
    expect(bounds.servers + bounds.learners + bounds.joining).toBe(3);
    expect(actions.length).toBeLessThanOrEqual(most);
    expect(replay(violation.trace, kernel)).toMatchObject({ violation: violation.property });
  },
);

it("a bug that needs stored entries shrinks to a lower start, and not to none", async () => {
  const step: Kernel["step"] = (config, state, event) => {
    const isLong = state.log.entries.length >= 8;
    return realKernel.step(config, isLong ? { ...state, votedFor: null } : state, event);
  };
  const [drawn] = await fc.sample(schedules({ servers: [5] }), { seed: 1, numRuns: 1 });
  if (drawn === undefined) throw new Error("no plan was drawn");
  const plan = { ...drawn, bounds: { ...drawn.bounds, stored: 62 } };
  const { world } = shrinkRun(plan, simulate(plan, undefined, { ...realKernel, step }));
  expect(world.bounds).toMatchObject({ servers: 3, stored: 8 });
});
