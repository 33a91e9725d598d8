/** Election priorities: n1 refuses a pre-vote if its own log is as good, or wrongly always. */
import { expect, test } from "vitest";
import { fuzzKernel, kernelWith } from "../../../../../model-checker/raft/random/testing/index.ts";

const find = "!defendsLeader(t, message)";
const isPreferred = 't.config.id === "n1" && isVoter(configurationOf(t.state), "n1")';
const fork = (name: string, condition: string) =>
  kernelWith({ name, find, replace: `${find} && !(${isPreferred} && ${condition})` });
const RUNS = { runs: 100, seed: 1, servers: [3], shrink: false } as const;

test("a right fork breaks a step rule, and passes with the option that the failure names", async () => {
  const isAsGood =
    "message.lastLogIndex === lastIndex(log) && message.lastLogTerm === lastTerm(log)";
  const kernel = await fork("right", isAsGood);
  expect(fuzzKernel(kernel, RUNS).violation?.message).toContain('properties: "end-to-end"');
  expect(fuzzKernel(kernel, { ...RUNS, properties: "end-to-end" }).violation).toBeNull();
});

test("a wrong fork violates Liveness, also after shrinking", async () => {
  const options = { ...RUNS, shrink: true, properties: "end-to-end" } as const;
  const { violation } = fuzzKernel(await fork("wrong", "true"), options);
  expect(violation?.property).toBe("Liveness");
  expect(violation?.message).not.toContain("does not replay");
});
