/** The claims of `model-checker/unbounded/README.md`: scopes, certificates and canaries. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { SAME_WHEN_LIFTED } from "../../../cli/verify/plan.ts";
import {
  checkUnbounded,
  replay,
  scopeNamed,
  scopeOptions,
  scopes,
  verifyCertificate,
} from "../../../model-checker/index.ts";
import { bugNamed } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";

const page = readFileSync(
  new URL("../../../model-checker/unbounded/README.md", import.meta.url),
  "utf8",
);
const decided = /<!-- decided -->(.*)<!-- end of decided -->/s.exec(page)![1]!;
const names = [...new Set(decided.match(/(?<=`)\w[\w-]*(?=`)/g))];

it.each(names)("%s is verified, and its certificate is accepted", async (name) => {
  const bounded = { conform: false, progress: false, fair: false };
  const options = { ...scopeOptions(scopeNamed(name)!), ...bounded };
  const { verdict, unreached, boxes, certificate } = await checkUnbounded(options);
  expect([verdict, unreached]).toEqual(["verified", []]);
  const row = decided.split("\n").find((line) => line.startsWith(`| \`${name}\` |`));
  if (row !== undefined) expect(row).toContain(`| ${boxes.toLocaleString("en-US")} |`);
  expect(await verifyCertificate(options, certificate!)).toMatchObject({ verdict: "accepted" });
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
