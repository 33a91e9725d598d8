/** Random schedules find bugs of every kind. What they cannot find, exhaustive checks do. */
import { bugNamed, fuzzKernel, kernelWith } from "quorate/testing";
import { expect, it } from "vitest";

const RUNS = 20_000;

it.each([
  "vote-twice",
  "figure-8",
  "truncate-always",
  "acknowledge-before-durable",
  "install-snapshot-again",
  "no-joint-consensus",
  "read-without-quorum",
  "lease-never-ends",
  "propose-during-transfer",
  "lost-entries-not-resent",
  "install-keeps-conflicting-log",
  "higher-term-ends-leader-contact",
  "lease-begins-during-transfer",
  "disk-keeps-truncated-tail",
])("%s is found", async (name) => {
  const kernel = await kernelWith(bugNamed(name));
  const { violation } = fuzzKernel(kernel, { runs: RUNS, seed: 20260729, shrink: false });
  expect(violation).not.toBeNull();
});

it.each(["blocking-learner-never-campaigns", "stale-leader-refuses-pre-votes"])(
  "%s leaves a live quorum without a leader",
  async (name) => {
    const kernel = await kernelWith(bugNamed(name));
    const { violation } = fuzzKernel(kernel, {
      runs: RUNS,
      seed: 20260729,
      servers: [3],
      shrink: false,
    });
    expect(violation?.message).toMatch(/^Liveness is violated/);
  },
);
