/** The proof is steady, and a second solver refutes none of its conditions. */

import { execFileSync, spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { STEPS } from "../../cli/prove/run-prove.ts";
import { quorateProcess } from "../cli/run.ts";
import { newFolder } from "../tools/folders.ts";

const HOUR = { timeout: 3_600_000 };

it.each([1, 2, 3, 4, 5])("holds under seed %i, with a third of the steps", HOUR, async (seed) => {
  const args = ["--seed", `${seed}`, "--steps", `${Math.floor(STEPS / 3)}`];
  expect((await quorateProcess(["prove", ...args])).stdout).toMatch(/^Proved: /m);
});

it.skipIf(spawnSync("cvc5", ["--version"]).error)(
  "cvc5 finds no model of a condition",
  HOUR,
  async () => {
    const folder = newFolder();
    expect((await quorateProcess(["prove", "--smt", folder])).code).toBe(0);
    const answers = readdirSync(folder).flatMap((file) => {
      const args = ["--incremental", "--rlimit-per=100000", join(folder, file)];
      return execFileSync("cvc5", args, { encoding: "utf8" }).match(/^(un)?sat$|^unknown$/gm) ?? [];
    });
    expect(answers).not.toContain("sat");
    expect(answers.filter((it) => it === "unsat").length).toBeGreaterThan(answers.length / 2);
  },
);
