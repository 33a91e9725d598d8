/** The proof holds under a further seed, and a second solver confirms the conditions of that run. */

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

let run: ReturnType<typeof prove> | undefined;

/** Both tests need the whole proof, which runs once. */
function wholeProof() {
  run ??= prove("--seed", "1", "--steps", `${Math.floor(STEPS / 3)}`, "--smt", fileFolder());
  return run;
}

it("the proof holds under another seed, with a third of the steps", HOURS, async () => {
  const { code, summary } = await wholeProof();
  expect([code, summary]).toEqual([0, expect.stringMatching(/^Proved: /)]);
});

it.skipIf(!hasCvc5)("cvc5 confirms 99 % of its conditions, and refutes none", HOURS, async () => {
  const { conditions } = await wholeProof();
  const result = await prove("--confirm", fileFolder());
  console.log(result.summary);
  expect(result).toMatchObject({ code: 0, isWhole: true, conditions, satisfiable: [] });
  expect(result.confirmed / conditions).toBeGreaterThanOrEqual(0.99);
});
