/** Random schedules find bugs of every kind. What they cannot find, exhaustive checks do. */
import { expect, it } from "vitest";
import { attack } from "../../../../model-checker/raft/adversary/attack.ts";
import { bugNamed } from "../../../../model-checker/raft/bugs/index.ts";
import { kernelWith } from "../../../../model-checker/raft/bugs/load.ts";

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
])("%s is found", async (name) => {
  const kernel = await kernelWith(bugNamed(name));
  const { violation } = attack({ kernel, runs: RUNS, seed: 20260729, shrinkSeconds: 0 });
  expect(violation).not.toBeNull();
});
