/** Many adversarial schedules of real kernels, far beyond the exhaustive bounds. */

import { fuzzKernel, realKernel } from "quorate/testing";
import { expect, it } from "vitest";
import { sometimes } from "../../../../../spec/index.ts";
import { report } from "./report.ts";

const RUNS = 600;
/** Further batches of runs follow until every situation is reached, so that it takes no luck. */
const BATCH = 100;
const MAX_BATCHES = 30;
const SEED = 20140522;

/** Too rare for so few runs: the exhaustive scopes demand them. */
const RARE: readonly string[] = [
  "transfer ended by entries",
  "entries from before the snapshot",
  "unstored install lost",
  "promotion refused",
];

/** A test for each number of voters. */
export function testSchedules(sizes: readonly number[]): void {
  it.each(sizes)("%i voters violate nothing, reach every situation, and converge", (voters) => {
    let missing = sometimes.map(({ name }) => name).filter((name) => !RARE.includes(name));
    for (let batch = 0; batch < MAX_BATCHES && missing.length > 0; batch++) {
      const [runs, seed] = [batch === 0 ? RUNS : BATCH, SEED + batch];
      const { violation, unreached } = fuzzKernel(realKernel, { runs, seed, servers: [voters] });
      if (violation !== null) expect.fail(report(violation, `schedule-${voters}-${seed}`));
      missing = missing.filter((name) => unreached.includes(name));
    }
    expect(missing).toEqual([]);
  });
}
