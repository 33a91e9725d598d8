/** `verify` and `check --canaries` judge a canary alike, also one that no longer fits. */
import { expect, it, onTestFinished } from "vitest";
import { checkCanaries } from "../../../../../cli/verify/scope-checks.ts";
import type { Patch } from "../../../../../model-checker/raft/catalog/bugs/bug.ts";
import { bugNamed } from "../../../../../model-checker/raft/catalog/bugs/index.ts";
import { basic } from "../../../../../model-checker/raft/catalog/scopes/scope.ts";
import { type Scope, scopeNamed } from "../../../../../model-checker/raft/catalog/scopes.ts";
import { quorate } from "../../../../cli/run.ts";

function changed<T extends object>(object: T, changes: Partial<T>): T {
  const before = Object.fromEntries(Object.keys(changes).map((it) => [it, object[it as keyof T]]));
  onTestFinished(() => void Object.assign(object, before));
  return Object.assign(object, changes);
}

const bounds = { ...basic, servers: 2, terms: 1, log: 1, proposals: 0, crashes: 0 };
const STEP = "export function step(";

/** What both commands say of a scope whose one canary is `patch`. A name is loaded only once. */
async function judged(patch: Patch, prefix: readonly string[] = []) {
  changed(bugNamed("figure-8"), { ...patch, also: [] });
  const changes = { bounds, prefix, witnesses: [], canaries: [patch.name] };
  const part = await checkCanaries(changed(scopeNamed("smoke") as Scope, changes));
  return { part, ...(await quorate(["check", "smoke", "--canaries"])) };
}

it.each([
  ["reworded", "a text that is gone", "", "this text stands nowhere"],
  ["unparsable", STEP, "export function (", "no longer fits the sources"],
  ["renamed", STEP, "export const step = () => gone; function old(", "gone is not defined"],
])("a canary that is %s is reported by name", async (name, find, replace, why) => {
  const { part, code, stdout } = await judged({ name, find, replace });
  expect(part).toMatchObject({
    result: "inconclusive",
    summary: `Caught 0 of 1. No longer fit the sources: ${name}.`,
    findings: { "No longer fit": [expect.stringContaining(why)] },
  });
  expect([code, stdout]).toEqual([3, expect.stringContaining(`fit the sources: ${name}`)]);
  for (const command of ["check", "verify"]) {
    if (name === "renamed") continue;
    const flags = command === "verify" ? ["--only", "seeded-bug"] : [];
    const { code, stderr } = await quorate([command, "--bug", name, ...flags]);
    expect([code, stderr]).toEqual([2, expect.stringContaining(`bug ${name} no longer fits`)]);
  }
});

it("a canary that does its harm within the prefix is not caught", async () => {
  const patch = { name: "crowned", find: "present * 2 > voters.length", replace: "present > 0" };
  const { part, code, stdout } = await judged(patch, ["timeout n1", "timeout n2"]);
  expect(part).toMatchObject({ result: "failed", findings: { "Not caught": ["crowned"] } });
  expect([code, stdout]).toEqual([1, expect.stringContaining("in the prefix: NOT CAUGHT")]);
});
