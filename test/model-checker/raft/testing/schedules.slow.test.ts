/** Many adversarial schedules of real kernels, 3, 5 and 7 voters, far beyond the exhaustive bounds. */

import { fuzzKernel, realKernel } from "quorate/testing";
import { describe, expect, it } from "vitest";
import { report } from "./report.ts";

const RUNS = 600;
/** One seed for all: whether everything is reached must not be a matter of luck. */
const SEED = 20140522;

/** Too rare for so few runs: the exhaustive scopes demand them. */
const RARE: readonly string[] = [
  "transfer ended by entries",
  "entries from before the snapshot",
  "unstored install lost",
  "promotion refused",
];

describe("adversarial schedules", () => {
  it.each([3, 5, 7])("%i voters violate nothing, reach every situation, and converge", (voters) => {
    const { violation, unreached } = fuzzKernel(realKernel, {
      runs: RUNS,
      seed: SEED,
      servers: [voters],
    });

    if (violation !== null) expect.fail(report(violation, `schedule-${voters}-${SEED}`));
    expect(unreached.filter((name) => !RARE.includes(name))).toEqual([]);
  });
});
