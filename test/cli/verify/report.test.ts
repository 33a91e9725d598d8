/** The verdict of `quorate verify`, its hashes, its merge, and the page that is made from it. */
import { execSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { UsageError } from "../../../cli/common/exit-codes.ts";
import { ROOT } from "../../../cli/common/package-files.ts";
import { reportPage } from "../../../cli/verify/html-report.ts";
import { outcome } from "../../../cli/verify/part.ts";
import { type Run, readShards, shardText } from "../../../cli/verify/shards.ts";
import { bugNamed } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { PAGE, publish, publishedRows, renewed, SCOPES } from "../../tools/evidence.ts";
import { file, quorate } from "../run.ts";
import { planWith, reportWith, runWith, subject } from "./reports.ts";

const quick = planWith();
const THEOREM_HEADING = "<h2>The theorem</h2><p>Every cluster";
const withBug = planWith({ bug: bugNamed("vote-twice") });

describe("the verdict", () => {
  it("is verified if every part passed, and names what the plan leaves out", () => {
    const report = reportWith(quick);
    expect([report.verdict, report.summary]).toEqual(["verified", expect.stringMatching(/quick/)]);
    const deep = report.leftOut.find(({ id }) => id === "scope/deep");
    expect(deep?.command).toBe("npx quorate verify --full --only scope/deep");
    expect(reportPage(report)).toContain(`The other ${quick.leftOut.length} were not run`);
  });

  it.each([
    ["failed", "failed"],
    ["crashed", "incomplete"],
    ["inconclusive", "incomplete"],
    ["stopped", "incomplete"],
    ["skipped", "incomplete"],
  ] as const)("with one part %s is %s", (result, verdict) => {
    const report = reportWith(quick, { "scope/default": outcome(result, "<b>") });
    expect([report.verdict, report.summary]).toEqual([verdict, expect.stringContaining(result)]);
    expect(reportPage(report)).toContain(`<h1 class="${verdict}">`);
    expect(reportPage(report)).not.toMatch(/Verified|<b>/);
  });

  it("states the theorem only if its part passed", () => {
    expect(reportPage(reportWith(quick))).toContain(THEOREM_HEADING);
    for (const report of [
      reportWith(quick, { "source/kernel": outcome("failed", "No.") }),
      reportWith(quick, { "source/kernel": outcome("inconclusive", "No.") }),
      reportWith(planWith({ only: ["scope"] })),
    ]) {
      expect(report.theorem).toBeNull();
      expect(reportPage(report)).not.toContain(THEOREM_HEADING);
    }
  });

  it("is incomplete for a selection, and for a bug that no part catches", () => {
    expect(reportWith(planWith({ only: ["proof"] })).verdict).toBe("incomplete");
    const { verdict, summary } = reportWith(withBug);
    expect([verdict, summary]).toEqual(["incomplete", expect.stringMatching(/^Not caught/)]);
  });
});

describe("the hashes", () => {
  it.skipIf(process.platform !== "linux")("are those of sha256sum", () => {
    const env = { ...process.env, LC_ALL: "C" };
    for (const files of ["kernel/*.ts", "tla/*"]) {
      const printed = execSync(`sha256sum ${files} | sha256sum`, { cwd: ROOT, env }).toString();
      expect(printed).toBe(`${subject.hashes[files]}  -\n`);
    }
  });
});

const OWN = { file: "a.ts", exports: ["step"], files: ["a.ts"] };

describe("--merge", () => {
  const [one, two] = [1, 2].map((index) => runWith(quick, {}, index, 2)) as [Run, Run];
  const failed = Object.fromEntries(two.parts.map(({ id }) => [id, outcome("failed", "No.")]));
  const out = file("merged");
  const filesOf = (shards: readonly (Run | string)[]) => {
    const texts = shards.map((it) => (typeof it === "string" ? it : shardText(it)));
    return texts.map((text, at) => file(`shard-${at}.json`, text)) as [string, ...string[]];
  };
  const merge = (...shards: readonly (Run | string)[]) =>
    quorate(["verify", "--merge", ...filesOf(shards), "--out", out]);

  it("makes the report of all shards, in any order", async () => {
    expect(await merge(two, one)).toMatchObject({ code: 0, stdout: expect.stringMatching(/^Ver/) });
    const { parts } = JSON.parse(readFileSync(join(out, "report.json"), "utf8"));
    expect(parts).toMatchObject(quick.parts.map(({ id }) => ({ id, result: "passed" })));
    expect((await merge(one, runWith(quick, failed, 2, 2))).code).toBe(1);
  });

  it.each<[string, readonly (Run | string)[]]>([
    ["shard 2/2 is missing", [one]],
    ["shard 1/2 is both", [one, one, two]],
    [
      "it was altered",
      [one, shardText(runWith(quick, failed, 2, 2)).replaceAll("failed", "passed")],
    ],
    ["is no valid shard", [one, shardText(two).slice(0, 500)]],
    ["is no valid shard", [one, "null"]],
    ["is no valid shard", [one, { ...two, parts: [{ ...two.parts[0]!, result: "ok" as never }] }]],
    ["--kernel is a.ts with the hash 1", [one, { ...two, kernel: { ...OWN, hash: "1" } }]],
    ["its format is not", [JSON.stringify(reportWith(quick))]],
    ["the plan is full", [one, runWith(planWith({ plan: "full" }), {}, 2, 2)]],
    ["--bug is vote-twice", [one, runWith(withBug, {}, 2, 2)]],
    ["--only is proof", [one, runWith(planWith({ only: ["proof"] }), {}, 2, 2)]],
    ["N of I/N is 3", [one, runWith(quick, {}, 2, 3)]],
    ["is shard 3/2", [one, two, { ...two, index: 3 }]],
    ["the version is 0.0.1", [one, { ...two, version: "0.0.1" }]],
    ["the hash of tla/* is 0", [one, { ...two, hashes: { ...two.hashes, "tla/*": "0" } }]],
    ["in this package", [one, two].map((it) => ({ ...it, hashes: {} }))],
    ["does not have the parts of shard 2/2", [one, { ...two, parts: two.parts.slice(1) }]],
    ["does not have the parts of shard 2/2", [one, { ...two, parts: one.parts }]],
  ])("refuses: %s", (message, shards) => {
    // Not through the command, which would hash the whole package for each.
    const read = () => readShards(filesOf(shards), subject);
    expect(read).toThrow(UsageError);
    expect(read).toThrow(message);
  });

  it.each<[string, readonly (Run | string)[]]>([
    ["is no valid shard", [one, "null"]],
    ["in this package", [one, two].map((it) => ({ ...it, hashes: {} }))],
  ])("exits with 2, and leaves no earlier report: %s", async (message, shards) => {
    mkdirSync(out, { recursive: true });
    writeFileSync(join(out, "report.html"), "Verified");
    const { code, stdout, stderr } = await merge(...shards);
    expect([code, stdout, stderr]).toEqual([2, "", expect.stringContaining(message)]);
    expect(existsSync(join(out, "report.html"))).toBe(false);
  });
});

describe("docs/evidence.md", () => {
  const page = () => [PAGE, SCOPES].map((it) => readFileSync(it, "utf8")).join("");

  it("has the chain of a report, and keeps the rows of scopes that did not run", () => {
    const report = reportWith(planWith({ only: ["proof"] }));
    if (process.env["QUORATE_REWRITE"]) publish(report);
    expect(page(), "to renew it: QUORATE_REWRITE=1").toBe(renewed(page(), report));
  });

  it("takes a row from the findings of two parts that passed", () => {
    const search = outcome("passed", "", { findings: { Reached: ["command overwritten", "x"] } });
    const canaries = outcome("passed", "", { findings: { Caught: ["y: Log Matching"] } });
    const rowAfter = (scope: typeof search) => {
      const report = reportWith(quick, { "scope/default": scope, "canaries/default": canaries });
      return publishedRows(renewed(page(), report)).get("default");
    };
    expect(rowAfter(search)).toContain(
      "** command overwritten; x\n- **Catches:** `y` by Log Matching",
    );
    expect(rowAfter({ ...search, result: "failed" })).toBe(publishedRows().get("default"));
  });

  it("takes nothing from a report about another kernel", () => {
    expect(() => renewed(page(), reportWith(withBug))).toThrow("another kernel");
    expect(() => renewed(page(), { ...reportWith(quick), hashes: {} })).toThrow("another kernel");
  });
});
