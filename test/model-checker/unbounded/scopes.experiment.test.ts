/** The claims of `model-checker/unbounded/README.md`: scopes, certificates and canaries. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { planOf, SAME_WHEN_LIFTED } from "../../../cli/verify/plan.ts";
import {
  checkUnbounded,
  replay,
  scopeNamed,
  scopeOptions,
  scopes,
} from "../../../model-checker/index.ts";
import { bugNamed } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { expectPassed } from "../../cli/verify/run-part.ts";

const page = readFileSync(
  new URL("../../../model-checker/unbounded/README.md", import.meta.url),
  "utf8",
);
const decided = /<!-- decided -->(.*)<!-- end of decided -->/s.exec(page)![1]!;
const names = [...new Set(decided.match(/(?<=`)\w[\w-]*(?=`)/g))];

const parts = planOf({ plan: "full", bug: null, only: ["unbounded"] }).selected;

it("the page names the scopes of the full plan", () => {
  expect(names.map((name) => `unbounded/${name}`).sort()).toEqual(parts.map(({ id }) => id).sort());
});

it.each(parts)("$id is verified, and its certificate is accepted", async (part) => {
  const { boxes } = await expectPassed(part);
  const name = part.id.split("/")[1];
  const row = decided.split("\n").find((line) => line.startsWith(`| \`${name}\` |`));
  if (row !== undefined) expect(row).toContain(`| ${boxes.toLocaleString("en-US")} |`);
});

it("clients is verified with three terms", async () => {
  const options = { ...scopeOptions(scopeNamed("clients")!), conform: false };
  const bounds = { ...options.bounds, terms: 3 };
  const { verdict, unreached, boxes } = await checkUnbounded({ ...options, bounds });
  expect([verdict, unreached]).toEqual(["verified", []]);
  expect(decided).toContain(`| ${boxes.toLocaleString("en-US")} |`);
});

/** Whether the scope that is the same when lifted has this canary too. */
const isRepeated = (name: string, bug: string) =>
  scopeNamed(SAME_WHEN_LIFTED.get(name) ?? "")?.canaries?.includes(bug) === true;
const canaries = scopes
  .filter(({ name }) => name !== "four-terms")
  .flatMap((scope) => (scope.canaries ?? []).map((bug) => ({ scope, bug })))
  .filter(({ scope, bug }) => !isRepeated(scope.name, bug));

it.each(canaries)("$bug raises an alarm in $scope.name", async ({ scope, bug }) => {
  const kernel = await kernelWith(bugNamed(bug));
  const options = { ...scopeOptions(scope, "end-to-end"), kernel };
  const { alarm, trace } = await checkUnbounded(options);
  expect(alarm).not.toBeNull();
  if (bug !== "vote-written-before-term") expect(replay(trace!, kernel).ok).toBe(true);
});
