/** The proof holds under a further seed, and a second solver confirms its conditions. */

import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { STEPS } from "../../cli/prove/run-prove.ts";
import { quorateProcess } from "../cli/run.ts";
import { fileFolder } from "../tools/folders.ts";

const HOURS = { timeout: 7_200_000 };
const hasCvc5 = spawnSync("cvc5", ["--version"]).error === undefined;

async function prove(...args: string[]) {
  const { code, stdout, stderr } = await quorateProcess(["prove", "--json", ...args]);
  expect(stdout, stderr).not.toBe("");
  return { code, ...JSON.parse(stdout) };
}

it("the proof holds under another seed, with a third of the steps", HOURS, async () => {
  const { code, summary } = await prove("--seed", "1", "--steps", `${Math.floor(STEPS / 3)}`);
  expect([code, summary]).toEqual([0, expect.stringMatching(/^Proved: /)]);
});

// Another seed may export a condition with other facts, so this is the run that users make.
it.skipIf(!hasCvc5)("cvc5 confirms every condition", HOURS, async () => {
  const { conditions } = await prove("--smt", fileFolder());
  const result = await prove("--confirm", fileFolder());
  expect(result).toMatchObject({ code: 0, isWhole: true, confirmed: conditions, undecided: [] });
});
