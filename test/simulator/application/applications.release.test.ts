/** The default faults find the bugs of three applications, and a seed repeats each run. */
import { setImmediate } from "node:timers/promises";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { applicationProperty } from "../../../simulator/fast-check.ts";
import { SEED } from "../../tools/seed.ts";
import * as applications from "./applications.ts";
import { underNodeTest, underVitest } from "./runners.ts";

describe.for(Object.entries(applications))("%s", ([, { machine, test, bugs }]) => {
  const propertyOf = (bug?: string) => applicationProperty(machine as never, test(bug) as never);

  it("passes without a bug", async () => {
    await fc.assert(propertyOf(), { seed: SEED, numRuns: 100 });
  });

  it.for(bugs)("fails in a short run with the bug: %s", async (bug) => {
    const error = await fc.assert(propertyOf(bug), { seed: SEED, numRuns: 300 }).catch((it) => it);
    const [, operations] = /This run has (\d+) operation/.exec(error?.cause?.message) ?? [];
    expect(Number(operations)).toBeLessThanOrEqual(10);
  });
});

it("a loop that is busy for ever ends with a report", async () => {
  const { machine } = applications.outbox;
  const property = applicationProperty(machine, async () => {
    for (;;) await setImmediate();
  });
  const error = await fc.assert(property).catch((it) => it);
  expect(error.cause.report).toContain("Progress: the code is busy without a pause");
});

it("200 seeds give the same messages at the same times under Vitest and node:test", async () => {
  const here = (path: string): string => JSON.stringify(import.meta.resolve(path));
  const program = (runner: string, order: string): string => `
    import { hash } from "node:crypto";
    import { test } from "${runner}";
    import * as applications from ${here("./applications.ts")};
    import { applicationSettingsOf, drawApplicationPlan } from ${here("../../../simulator/application/plan.ts")};
    import { runApplication } from ${here("../../../simulator/application/run.ts")};

    test("runs", { timeout: 3_000_000 }, async () => {
      const settings = applicationSettingsOf({});
      for (const seed of Array.from({ length: 200 }, (_, at) => at)${order}) {
        const { machine, test } = Object.values(applications)[seed % 3];
        const plan = drawApplicationPlan(settings, seed + ${SEED} * 200);
        const run = await runApplication({ machine, test: test(), settings, conditions: new Set() }, plan);
        console.log("seed", seed, run.hash, hash("sha1", JSON.stringify(run.lines)));
      }
    });`;
  // In the other order, no run can depend on those before it.
  const outputs = [
    await underVitest({ "runs.test.mjs": program("vitest", "") }),
    await underNodeTest({ "runs.test.mjs": program("node:test", ".reverse()") }),
  ];
  const [one = [], other] = outputs.map((it) => it.match(/^seed \d+ .*/gm)?.sort());
  expect(new Set(one.map((it) => it.split(" ")[2])).size).toBe(200);
  expect(other).toEqual(one);
});
