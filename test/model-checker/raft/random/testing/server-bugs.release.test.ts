/** The runs of the property-test guide find bugs that need the settings of our servers. */
import { bugNamed, fuzzKernel, fuzzSteps, kernelWith } from "quorate/testing";
import { expect, it } from "vitest";
import { check, scopeNamed, scopeOptions } from "../../../../../model-checker/index.ts";

const RUNS = { runs: 200, seed: 1, shrink: false, properties: "end-to-end" } as const;

const needsNoQuorum = {
  name: "pair-read-needs-no-quorum",
  find: "hasCommittedInTerm(state) && isQuorumOf(state, [config.id, from])",
  replace: "hasCommittedInTerm(state)",
};

it.each([
  { bug: needsNoQuorum, harm: "Reads Are Linearizable" },
  { bug: bugNamed("pair-read-at-match-index"), harm: "Reads Are Linearizable" },
  { bug: bugNamed("heartbeat-acknowledges-entries"), harm: "Durability" },
])("schedules show the harm of $bug.name", async ({ bug, harm }) => {
  expect(fuzzKernel(await kernelWith(bug), RUNS).violation?.property).toBe(harm);
});

it("steps find a pair read that needs no quorum", async () => {
  const { violation } = await fuzzSteps(await kernelWith(needsNoQuorum), { runs: 50, seed: 1 });
  expect(violation?.property).toBe("Reads Are Confirmed By A Quorum");
});

it("without the servers' settings, `server` reaches neither its witnesses nor harm", async () => {
  const { bounds, ...options } = scopeOptions(scopeNamed("server")!);
  const { verdict, unreached } = await check({
    ...options,
    bounds: { ...bounds, storage: "asynchronous", pairReads: false, crashes: 0 },
    kernel: await kernelWith(bugNamed("heartbeat-acknowledges-entries")),
    ...{ properties: "end-to-end", conform: false, threads: 1 },
  });
  expect(verdict).toBe("exhausted");
  expect(unreached).toContain("read confirmed by a pair");
  expect(unreached).toContain("heartbeat response overtakes a write");
});
