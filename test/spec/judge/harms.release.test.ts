/**
 * A statement that called a real harm fine would be easy to prove. So a judge that knows only what
 * users see watches faulty kernels. In each run that harms its users, a property must be false.
 */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { realKernel } from "../../../model-checker/raft/model/kernel.ts";
import { BUGS, faultyKernel, OF_ANSWERS, PLANTED, SEEDS } from "./bugs.ts";
import { randomRun } from "./schedule.ts";
import { falsePropertyIn } from "./statement.ts";

const seeds: Record<string, number> = JSON.parse(readFileSync(SEEDS, "utf8"));

it("the real kernel harms nobody, and keeps every property", () => {
  for (let seed = 0; seed < 300; seed++) {
    const run = randomRun(realKernel, seed);
    expect([seed, run.harm, run.hasThrown]).toEqual([seed, null, false]);
    if (seed < 8) expect(falsePropertyIn(realKernel, run)).toBeNull();
  }
});

it("each recorded seed is of a known bug, and each planted fault has one", () => {
  expect(Object.keys(seeds).filter((name) => !BUGS.some((it) => it.name === name))).toEqual([]);
  expect(PLANTED.filter(({ name }) => !(name in seeds))).toEqual([]);
});

it.each(BUGS.filter(({ name }) => name in seeds))(
  "$name makes a property false, or harms only by an answer",
  async (bug) => {
    const kernel = await faultyKernel(bug);
    const run = randomRun(kernel, seeds[bug.name]!);
    if (run.harm === null) expect.fail("no harm any more: renew with harms.experiment.test.ts");
    const seen = PLANTED.find((it) => it === bug)?.property ?? expect.any(String);
    const expected = OF_ANSWERS.includes(run.harm.kind) ? null : seen;
    expect(falsePropertyIn(kernel, run), `${run.harm}`).toEqual(expected);
  },
);
