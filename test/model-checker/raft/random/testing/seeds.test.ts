/** The synchronous checks, such as `fuzzKernel`, draw what fast-check's own runner draws. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { checked } from "../../../../../model-checker/raft/random/testing/moves.ts";

it.each([0, 1, -7, 20140522, 2 ** 31, 2 ** 40 + 3])(
  "the seed %i gives the same runs as in fc.assert",
  async (seed) => {
    const drawn: unknown[] = [];
    const property = fc.property(fc.array(fc.integer()), (it) => void drawn.push(it));
    await fc.assert(property, { seed, numRuns: 30 });
    const expected = drawn.splice(0);
    expect(checked(property, { seed, runs: 30 }, Error)).toBeNull();
    expect(drawn).toEqual(expected);
  },
);
