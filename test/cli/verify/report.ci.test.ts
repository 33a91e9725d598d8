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
import { reportLines } from "../../../cli/verify/text-report.ts";
import { bugNamed } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { PAGE, publish, publishedRows, renewed, SCOPES } from "../../tools/evidence.ts";
import { file, quorate, steady } from "../run.ts";
import { planWith, reportWith, runWith, subject } from "./reports.ts";

const quick = planWith();
const THEOREM_HEADING = "<h2>The theorem</h2><p>Every cluster";
const withBug = planWith({ bug: bugNamed("vote-twice") });

/** Without counts of parts, which change with the plan. */
const uncounted = (text: string): string =>
  text.replaceAll(/\d\d+ (?=part)|\d+ (?=passed|more|skipped)/g, "N ").replaceAll(/ {2,}/g, "  ");

describe("the verdict", () => {
  it("is printed with the theorem, a line for each link, and the parts that did not pass", () => {
    const report = reportWith(quick, { "scope/default": outcome("failed", "No.") });
    const fixed = { ...report, version: "1.0.0", commit: null, coversBuild: true };
    expect(uncounted(reportLines(fixed, (text) => text).join("\n"))).toMatchSnapshot();
  });

  it("is one sentence", () => {
    const reports = [quick, planWith({ only: ["proof"] }), withBug].map((it) => reportWith(it));
    expect(uncounted(reports.map(({ summary }) => summary).join("\n"))).toMatchSnapshot();
  });

  it("is verified if every part passed, and names what the plan leaves out", () => {
    const report = reportWith(quick);
    expect(report.verdict).toBe("verified");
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
    expect(reportWith(withBug).verdict).toBe("incomplete");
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
    const { code, stdout } = await merge(two, one);
    const { verdict, summary, parts } = JSON.parse(readFileSync(join(out, "report.json"), "utf8"));
    expect([code, verdict, stdout.split("\n")[0]]).toEqual([0, "verified", summary]);
    expect(parts).toMatchObject(quick.parts.map(({ id }) => ({ id, result: "passed" })));
    expect((await merge(one, runWith(quick, failed, 2, 2))).code).toBe(1);
  });

  /** Not through the command, which would hash the whole package for each. */
  function refusalOf(shards: readonly (Run | string)[]): string {
    try {
      readShards(filesOf(shards), subject);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      return steady(error.message)
        .replaceAll(/\b[\da-f]{64}\b/g, "HASH")
        .replaceAll(subject.version, "VERSION")
        .replace(idsOfTwo, "PARTS")
        .replace(/: [^:]* JSON .*/, ": NOT JSON");
    }
    throw new Error("the shards were accepted");
  }
  const idsOfTwo = two.parts
    .map(({ id }) => id)
    .sort()
    .join(", ");

  it.each<[string, readonly (Run | string)[]]>([
    ["a missing shard", [one]],
    ["a shard twice", [one, one, two]],
    [
      "an altered shard",
      [one, shardText(runWith(quick, failed, 2, 2)).replaceAll("failed", "passed")],
    ],
    ["a shard that is cut off", [one, shardText(two).slice(0, 500)]],
    ["null", [one, "null"]],
    ["an unknown result", [one, { ...two, parts: [{ ...two.parts[0]!, result: "ok" as never }] }]],
    ["another kernel", [one, { ...two, kernel: { ...OWN, hash: "1" } }]],
    ["a report", [JSON.stringify(reportWith(quick))]],
    ["another plan", [one, runWith(planWith({ plan: "full" }), {}, 2, 2)]],
    ["another bug", [one, runWith(withBug, {}, 2, 2)]],
    ["another selection", [one, runWith(planWith({ only: ["proof"] }), {}, 2, 2)]],
    ["another number of shards", [one, runWith(quick, {}, 2, 3)]],
    ["an index beyond that number", [one, two, { ...two, index: 3 }]],
    ["another version", [one, { ...two, version: "0.0.1" }]],
    ["another hash", [one, { ...two, hashes: { ...two.hashes, "tla/*": "0" } }]],
    ["shards of another package", [one, two].map((it) => ({ ...it, hashes: {} }))],
    ["a shard that lacks a part", [one, { ...two, parts: two.parts.slice(1) }]],
    ["a shard with the parts of another", [one, { ...two, parts: one.parts }]],
  ])("refuses %s", (_what, shards) => {
    expect(refusalOf(shards)).toMatchSnapshot();
  });

  it.each<[string, readonly (Run | string)[]]>([
    ["shard-1.json", [one, "null"]],
    ["shard-0.json", [one, two].map((it) => ({ ...it, hashes: {} }))],
  ])("exits with 2, and leaves no earlier report, if %s is wrong", async (name, shards) => {
    mkdirSync(out, { recursive: true });
    writeFileSync(join(out, "report.html"), "Verified");
    const { code, stdout, stderr } = await merge(...shards);
    expect([code, stdout, stderr]).toEqual([2, "", expect.stringContaining(name)]);
    expect(existsSync(join(out, "report.html"))).toBe(false);
  });
});

describe("cli/README.md", () => {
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
