/** `quorate verify` as real processes, on selections of its parts. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, it } from "vitest";
import { ROOT } from "../../../cli/common/package-files.ts";
import type { Report } from "../../../cli/verify/report.ts";
import { hasChromium, launchChromium } from "../../tools/chromium.ts";
import { type CommandResult, file, moduleOf, quorate, quorateProcess, transcript } from "../run.ts";

const only = (...ids: readonly string[]) => ids.flatMap((id) => ["--only", id]);
const reportIn = (out: string): Report =>
  JSON.parse(readFileSync(join(out, "report.json"), "utf8"));
const ranIn = (out: string) => reportIn(out).parts.filter(({ shard }) => shard !== null);

/** Expects a run of which `count` parts ran, and all of them failed. */
function expectFailed({ code, stdout }: CommandResult, out: string, count: number): void {
  const { verdict, summary } = reportIn(out);
  expect([code, verdict]).toEqual([1, "failed"]);
  expect(ranIn(out).map(({ result }) => result)).toEqual(Array(count).fill("failed"));
  expect(stdout).toContain(summary);
}

it("merges the shards of two processes, and a selection is not verified", async () => {
  const out = file("shards");
  const plan = ["--full", ...only("specification/MCRaftSingle", "unbounded/four-voters")];
  for (const shard of ["1/2", "2/2"]) {
    const ran = await quorateProcess([
      "verify",
      ...plan,
      "--shard",
      shard,
      "--out",
      out,
      "--quiet",
    ]);
    expect(transcript(ran)).toMatchSnapshot(shard);
  }
  const shards = [1, 2].map((index) => join(out, `shard-${index}-of-2.json`));
  const { code, stdout } = await quorate(["verify", "--merge", ...shards, "--out", out]);
  const { verdict, summary } = reportIn(out);
  expect([code, verdict, stdout.split("\n")[0]]).toEqual([3, "incomplete", summary]);
  expect(ranIn(out)).toMatchObject([
    { shard: 1, result: "passed", figures: { states: 255 } },
    { shard: 2, result: "passed", figures: { certificate: "certificate-four-voters.json" } },
  ]);
  expect(existsSync(join(out, "certificate-four-voters.json"))).toBe(true);
});

it("a seeded bug fails, with traces that replay, on a page that fits a phone", async ({ skip }) => {
  const out = file("bug");
  const parts = only("seeded-bug", "schedules/3-voters-50-runs");
  const ran = await quorateProcess(["verify", "--bug", "vote-twice", ...parts, "--out", out]);
  expectFailed(ran, out, 2);
  for (const { output } of ranIn(out)) {
    expect((await quorate(["replay", file("bug.trace", output!), "--quiet"])).code).toBe(1);
  }
  skip(!hasChromium, "the page needs Chromium");
  const browser = await launchChromium();
  try {
    const page = await browser.newPage({ viewport: { width: 360, height: 700 } });
    const requests: string[] = [];
    page.on("request", (request) => requests.push(request.url()));
    await page.goto(pathToFileURL(join(out, "report.html")).href);
    await page.evaluate('for (const it of document.querySelectorAll("details")) it.open = true');
    expect(await page.textContent("h1")).toBe(reportIn(out).summary);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBe(360);
    expect(requests).toHaveLength(1);
  } finally {
    await browser.close();
  }
});

it("checks a kernel from a file in each kind of part, and hashes what the file imports", async () => {
  const out = file("own");
  const source = pathToFileURL(join(ROOT, "kernel/index.ts")).pathname;
  const helper = file(
    "forgetful.mjs",
    `import { step as real } from "${source}";
    export const step = (config, state, event) => real(config, { ...state, votedFor: null }, event);`,
  );
  const kernel = file("own kernel.mjs", 'export { step } from "./forgetful.mjs";');
  const parts = only("scope/default", "unbounded", "second-count", "schedules/3-voters-50-runs");
  const ran = await quorateProcess(["verify", "--kernel", kernel, ...parts, "--out", out]);
  expectFailed(ran, out, 4);
  const report = reportIn(out);
  expect(report.command).toContain(`--kernel '${kernel}'`);
  expect(report.kernel?.files).toContain(relative(".", helper));
  expect(report.hashes[`${kernel} and its imports`]).toBe(report.kernel?.hash);
});

/** Runs `code` in the process of a part, in place of its work. */
const inPart = (code: string) => ({
  preload: moduleOf(`if (process.argv.includes("--compute")) { ${code} }`),
});
const FOR_EVER = "await new Promise(() => setInterval(() => {}, 1000))";

it.each([
  ["is killed", 'process.kill(process.pid, "SIGKILL")', [], "crashed", 3],
  ["exits with 0 and no outcome", "process.exit(0)", [], "crashed", 3],
  ["prints other JSON", 'console.log("{}"); process.exit(0)', [], "crashed", 3],
  ["takes too long", FOR_EVER, ["--max-seconds", "0.1"], "stopped", 3],
  ["is interrupted", `process.kill(process.ppid, "SIGINT"); ${FOR_EVER}`, [], "stopped", 130],
])("a part that %s has not passed", async (name, code, flags, result, exitCode) => {
  const out = file(name);
  const args = ["verify", ...only("scope/default"), "--out", out, ...flags];
  expect((await quorateProcess(args, inPart(code))).code).toBe(exitCode);
  expect([reportIn(out).verdict, ranIn(out)]).toMatchObject(["incomplete", [{ result }]]);
});

it("does not exit with 0 if its reader closes the pipe", async () => {
  const args = [join(ROOT, "cli/main.ts"), "verify", ...only("scope/default"), "--shard", "1/1"];
  const child = spawn(process.execPath, [...args, "--out", file("pipe")]);
  child.stderr.destroy();
  expect(await once(child, "exit")).toEqual([141, null]);
});
