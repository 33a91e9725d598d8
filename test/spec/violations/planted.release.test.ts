/** Plants each violation of a duty in a copy of the sources. Its test, which CI runs, must fail. */
import { execFile } from "node:child_process";
import { cpSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { availableParallelism, loadavg } from "node:os";
import { join } from "node:path";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import { copySources, plant } from "../../../bench/planted-edit.ts";
import { ROOT } from "../../tools/all-pages.ts";
import { suiteFolder } from "../../tools/folders.ts";
import { VIOLATIONS } from "./all.ts";

/**
 * A test that only hangs has not found the violation, and fails after a minute. The slowest test
 * needs a third of that, so on a machine with more work than cores the minute is stretched.
 */
const limitMs = (): number =>
  Math.round(60_000 * Math.max(1, loadavg()[0]! / availableParallelism()));

const tree = suiteFolder();
beforeAll(() => {
  copySources(ROOT, tree);
  symlinkSync(join(ROOT, "dist"), join(tree, "dist"));
});

interface Report {
  testResults: { assertionResults: { failureMessages: string[] }[] }[];
}

/** The messages of the tests that fail. A file that does not even load has none. */
async function failuresOf(test: string, name = ""): Promise<string[]> {
  const report = join(tree, "report.json");
  rmSync(report, { force: true });
  const vitest = ["node_modules/vitest/vitest.mjs", "run", `test/${test}`, "-t", name, "--bail=1"];
  const ms = limitMs();
  const limits = [`--testTimeout=${ms}`, `--hookTimeout=${ms}`];
  const words = [...vitest, ...limits, "--reporter=json", `--outputFile=${report}`];
  // The edits are chosen for the inputs of CI.
  const env = { PATH: process.env["PATH"], QUORATE_SEED: "1", QUORATE_BUILT: "1" };
  // Vitest cannot end a test that never yields.
  const options = { cwd: tree, env, timeout: 10 * ms };
  await new Promise((ended) => execFile(process.execPath, words, options, ended));
  const { testResults }: Report = JSON.parse(readFileSync(report, "utf8"));
  return testResults.flatMap((it) => it.assertionResults).flatMap((it) => it.failureMessages);
}

it("a test passes in the copy without an edit", async () => {
  expect(await failuresOf("spec/system/servers.ci.test.ts")).toEqual([]);
});

it.each(VIOLATIONS.map((it) => [it.title, it] as const))("%s", async (_, { edits, test, name }) => {
  onTestFinished(() => {
    for (const { file } of edits) cpSync(join(ROOT, file), join(tree, file));
  });
  for (const it of edits) plant(tree, it);
  const [failure] = await failuresOf(test, name);
  expect(failure).toBeDefined();
  // These would show that the edit itself is faulty.
  expect(failure).not.toMatch(/^(?:Reference|Syntax)Error|timed out/);
});
