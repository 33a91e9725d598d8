/**
 * The long search for runs in which a faulty kernel harms users. With `QUORATE_REWRITE=1`, it
 * renews the seeds that `harms.release.test.ts` replays.
 */
import { writeFileSync } from "node:fs";
import { afterAll, expect, it } from "vitest";
import { BUGS, faultyKernel, harmfulRuns, OF_ANSWERS, SEEDS } from "./bugs.ts";
import { falsePropertyIn } from "./statement.ts";

const found: Record<string, number> = {};

afterAll(() => {
  if (process.env["QUORATE_REWRITE"]) writeFileSync(SEEDS, `${JSON.stringify(found, null, 2)}\n`);
});

it.each(BUGS)("if $name harms users, a property is false", async (bug) => {
  const kernel = await faultyKernel(bug);
  const runs = harmfulRuns(kernel, "harms" in bug && bug.harms !== "safety" ? 200 : 3000);
  for (const [seed, run] of runs) {
    found[bug.name] ??= seed;
    if (OF_ANSWERS.includes(run.harm!.kind)) continue;
    expect(falsePropertyIn(kernel, run), `seed ${seed}: ${run.harm}`).not.toBeNull();
  }
});
