import { expect, it } from "vitest";
import { IS_SAMPLE } from "../../tools/ci-sample.ts";
import { compareWithOracle } from "./differential.ts";

// In CI, the fewer runs of `protocols.test.ts` stand for these.
it.skipIf(IS_SAMPLE)(
  "the unbounded search agrees with the reference search on many random protocols",
  async () => {
    const { exhausted, violated } = await compareWithOracle(600, 600);
    expect(Math.min(exhausted, violated)).toBeGreaterThan(60);
  },
);
