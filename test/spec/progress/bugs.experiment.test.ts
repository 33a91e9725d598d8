/**
 * The long search for runs in which a faulty kernel makes a clause false. With `QUORATE_REWRITE=1`,
 * it renews the runs that `bugs.release.test.ts` replays.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { faultyKernel } from "../judge/bugs.ts";
import { ALL_SCENARIOS, BLIND, falseClauseIn, RUNS, type RunName, SEEDED, SEEDS } from "./bugs.ts";

it("finds the recorded runs, and none for the other bugs", async () => {
  const runs = [...Object.keys(ALL_SCENARIOS), ...Array(SEEDS).keys()];
  const found: Record<string, RunName> = {};
  for (const bug of [...SEEDED, ...BLIND]) {
    const kernel = await faultyKernel(bug);
    const run = runs.find((it) => falseClauseIn(kernel, it) !== null);
    if (run !== undefined) found[bug.name] = run;
  }
  if (process.env["QUORATE_REWRITE"]) writeFileSync(RUNS, `${JSON.stringify(found, null, 2)}\n`);
  expect(found).toEqual(JSON.parse(readFileSync(RUNS, "utf8")));
});
