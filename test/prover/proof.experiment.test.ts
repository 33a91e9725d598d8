/** The whole proof holds, and a second solver confirms its conditions. */

import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { quorateProcess } from "../cli/run.ts";
import { fileFolder } from "../tools/folders.ts";

const HOURS = { timeout: 7_200_000 };
const hasCvc5 = spawnSync("cvc5", ["--version"]).error === undefined;

async function prove(...args: string[]) {
  const { code, stdout, stderr } = await quorateProcess(["prove", "--json", ...args]);
  expect(stdout, stderr).not.toBe("");
  return { code, ...JSON.parse(stdout) };
}

// Another seed may export a condition with other facts, so this is the run that users make.
it.skipIf(!hasCvc5)("cvc5 confirms every condition", HOURS, async () => {
  const { code, verdict, isWhole, conditions } = await prove("--smt", fileFolder());
  expect([code, verdict, isWhole]).toEqual([0, "proved", true]);
  const result = await prove("--confirm", fileFolder());
  expect(result).toMatchObject({ code: 0, isWhole: true, confirmed: conditions, undecided: [] });
});
