/** No test file drops out of the scripts unseen, and the release check hides no gap. */
import { expect, it } from "vitest";
import { COVERING } from "./commands.ts";
import { isExperiment } from "./nightly-parts.ts";
import { summaryOf } from "./outcome.ts";
import { contentsOf, stepsFor } from "./plans.ts";
import { unmetNeeds } from "./release-needs.ts";
import { tableOf } from "./results-table.ts";
import { begins, IN_CI, LONG_QUICK, LONGEST, NOT_IN_CI } from "./suites.ts";
import { filesNamed, type Tier } from "./tiers.ts";

const filesOf = (...words: string[]) =>
  contentsOf(stepsFor(words, 1)).filter((it) => it.startsWith("test/"));

it.each<[string, readonly string[], Tier[]]>([
  ["LONG_QUICK", LONG_QUICK, ["quick"]],
  ["IN_CI", Object.values(IN_CI).flat(), ["slow"]],
  ["NOT_IN_CI", NOT_IN_CI, ["slow"]],
  ["LONGEST", LONGEST, ["slow", "nightly"]],
])("each path of %s names a file", (_, starts, tiers) => {
  const files = filesNamed("test/", tiers);
  expect(starts.filter((start) => !files.some((file) => begins(file, start)))).toEqual([]);
});

it("CI runs each quick file once", () => {
  const quick = [...filesOf(), ...filesOf("ci")].filter((it) => !it.includes(".slow."));
  expect(quick.sort()).toEqual(filesNamed("test/", ["quick"]));
});

it("the release check runs all of CI, and once each file that is no experiment", () => {
  const files = [...filesOf("release"), ...COVERING.flatMap((it) => filesNamed(it, ["quick"]))];
  const all = filesNamed("test/", ["quick", "slow", "nightly"]);
  expect(files.sort()).toEqual(all.filter((file) => !isExperiment(file)).sort());
  expect(filesOf("ci").filter(isExperiment)).toEqual([]);
});

it("a folder has the files of its script, a file runs in any, and a typo in none", () => {
  const experiment = "test/mutants/mutants.nightly.test.ts";
  expect(filesOf("release", "test/mutants")).not.toContain(experiment);
  expect(filesOf("nightly", "test/mutants")[0]).toBe(experiment);
  expect(filesOf(experiment)).toEqual([experiment]);
  expect(filesOf("changed", "main")).toEqual(filesOf("all"));
  expect(() => filesOf("release", "test/mutans")).toThrow("names no test");
});

it("in the release check, a skipped test has not passed", () => {
  const outcome = { passed: 2, failed: 0, again: [], skipped: ["test/a.test.ts > b"] };
  expect(summaryOf([outcome], true).lines.at(-1)).toBe("2 passed, 0 failed");
  expect(summaryOf([outcome], false).lines.at(-1)).toBe("2 passed, 1 failed");
  const table = tableOf([{ name: "tests", outcome, seconds: 90, files: [] }]);
  expect(table.at(-1)).toBe("| tests | INCOMPLETE | 2 | 0 | 1 | 1.5 |");
});

it("missing programs, and variables that make tests easier, are named together", () => {
  const unmet = unmetNeeds({
    PATH: import.meta.dirname,
    QUORATE_SEED: "2",
    QUORATE_REWRITE: "1",
  }).join();
  expect(unmet).toMatch(/actionlint.*chromium.*cvc5.*QUORATE_REWRITE/);
  expect(unmet).not.toContain("QUORATE_SEED");
});
