/**
 * A few adversarial schedules of real kernels, drawn by the seed of the run. `QUORATE_RUNS` makes
 * them more.
 */

import { fuzzKernel, realKernel } from "quorate/testing";
import { expect, it } from "vitest";
import { RUNS_IN_CI } from "../../../../tools/methods.ts";
import { SEED } from "../../../../tools/seed.ts";
import { report } from "./report.ts";

const RUNS = Number(process.env["QUORATE_RUNS"] ?? RUNS_IN_CI.schedules);

it.each([3, 5, 7])("%i voters violate nothing and converge", (voters) => {
  const { violation } = fuzzKernel(realKernel, { runs: RUNS, seed: SEED, servers: [voters] });
  if (violation !== null) expect.fail(report(violation, `schedule-${voters}-${SEED}`));
});
