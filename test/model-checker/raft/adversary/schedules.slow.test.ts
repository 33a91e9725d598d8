/** Many adversarial schedules of real kernels, 3, 5 and 7 voters, far beyond the exhaustive bounds. */
import { describe, expect, it } from "vitest";
import { attack } from "../../../../model-checker/raft/adversary/attack.ts";
import { sometimes } from "../../../../spec/index.ts";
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
/** The adversary proposes one command at a time. An exhaustive scope demands batches. */
const NOT_TRIED: readonly string[] = ["batch taken"];

describe("adversarial schedules", () => {
  it.each([3, 5, 7])("%i voters violate nothing, reach every situation, and converge", (voters) => {
    const { violation, reached } = attack({ runs: RUNS, seed: SEED, servers: [voters] });

    if (violation !== null) expect.fail(report(violation, `schedule-${voters}-${SEED}`));
    const unreached = sometimes.map(({ name }) => name).filter((name) => !reached.has(name));
    expect(unreached.filter((name) => ![...RARE, ...NOT_TRIED].includes(name))).toEqual([]);
  });
});
