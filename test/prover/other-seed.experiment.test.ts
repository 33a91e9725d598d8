/** The proof does not depend on the solver's luck. */
import { expect, it } from "vitest";
import { STEPS } from "../../cli/prove/run-prove.ts";
import { quorateProcess } from "../cli/run.ts";

it("the proof holds under another seed, with a third of the steps", async () => {
  const flags = ["--json", "--seed=1", `--steps=${Math.floor(STEPS / 3)}`];
  const { code, stdout, stderr } = await quorateProcess(["prove", ...flags]);
  expect(stdout, stderr).not.toBe("");
  expect([code, JSON.parse(stdout).summary]).toEqual([0, expect.stringMatching(/^Proved: /)]);
});
