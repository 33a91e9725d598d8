/** Bugs that need two features at once violate a property in a scope that CI exhausts. */
import { expect, test } from "vitest";
import { check, scopeOptions } from "../../../../../../model-checker/index.ts";
import { bugNamed } from "../../../../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../../../../model-checker/raft/catalog/bugs/load.ts";
import { IN_CI } from "../selection.ts";

test.each([
  ["server-flow", "rejected-batch-half-appended"],
  ["server-flow", "disconnection-acknowledges-entries"],
  ["server-heartbeat", "heartbeat-extends-lease"],
  ["server-heartbeat", "earlier-heartbeat-confirms-reads"],
  ["server-lease-removal", "removed-leader-keeps-lease"],
  ["server-members-snapshot", "snapshot-with-half-a-configuration"],
])("%s finds %s", async (scope, name) => {
  const options = scopeOptions(IN_CI.find((it) => it.name === scope)!);
  const bug = bugNamed(name);
  const { trace, prefix } = await check({
    ...options,
    kernel: await kernelWith(bug),
    conform: false,
    threads: 1,
  });
  expect(trace?.property).toBe(bug.breaks);
  expect(trace?.schedule.length).toBeGreaterThan(prefix);
});
