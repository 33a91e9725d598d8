/** The release check leaves out a file only if the run under c8 has it. */
import { execFileSync } from "node:child_process";
import { globSync } from "node:fs";
import { relative } from "node:path";
import { expect, test } from "vitest";
import manifest from "../../package.json" with { type: "json" };
import { COVERING, COVERING_SEED } from "./covering.ts";
import { ROOT } from "./root.ts";

const RELEASE = manifest.scripts["test:release"].split("vitest run ")[1]!.replaceAll('"', "");
const ALL = globSync("test/**/*.test.ts", { cwd: ROOT })
  .filter((it) => !it.endsWith(".experiment.test.ts"))
  .sort();

function filesOf(flags: string, seed = COVERING_SEED): string[] {
  const list = ["node_modules/vitest/vitest.mjs", "list", "--json", "--filesOnly"];
  const env = { ...process.env, npm_lifecycle_event: "test:release", QUORATE_SEED: `${seed}` };
  const output = execFileSync(process.execPath, [...list, ...flags.split(" ")], { cwd: ROOT, env });
  return JSON.parse(`${output}`)
    .map(({ file }: { file: string }) => relative(ROOT, file))
    .sort();
}

test("each file runs exactly once, either under c8 or as usual", () => {
  const underC8 = filesOf(`--project quick --project ci ${COVERING.join(" ")}`);
  expect([...filesOf(RELEASE), ...underC8].sort()).toEqual(ALL);
});

test("the release check of one folder runs all its files", () => {
  const folder = "test/kernel/";
  expect(filesOf(`${RELEASE} ${folder}`)).toEqual(ALL.filter((it) => it.startsWith(folder)));
});

test("another seed reaches every file", () => {
  expect(filesOf(RELEASE, COVERING_SEED + 1)).toEqual(ALL);
});
