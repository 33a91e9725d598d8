/** The checker agrees with the brute-force oracle for every model, and respects its limits. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { checkLinearizability, type Data, type History } from "../../linearizability/index.ts";
import { anyHistory, atomicHistory, type Sample, samples } from "./histories.ts";
import { isLinearizable, validateOrder } from "./oracle.ts";

const RUNS = 1500;

/** The verdict, after what comes with it was held against the definition. */
function verdictOf<State, Input>(
  { model }: Sample<State, Input>,
  history: History<Input, Data>,
): string {
  const result = checkLinearizability(model, history);
  // The definition knows no vacuous history: each one with an order is linearizable.
  if (!("linearizations" in result)) return result.verdict;
  for (const { partition, order } of result.linearizations) {
    const part = history.filter(({ input }) => model.partition?.(input) === partition);
    expect(validateOrder(model, part, order)).toBeNull();
  }
  return "linearizable";
}

describe.each(samples)("%s", (_, withSample) => {
  it("gets the verdict of the brute-force oracle", async () => {
    await withSample(async (sample) => {
      const seen = { linearizable: 0, violated: 0 };
      await fc.assert(
        fc.property(anyHistory(sample, 6), (history) => {
          const expected = isLinearizable(sample.model, history) ? "linearizable" : "violated";
          seen[expected]++;
          expect(verdictOf(sample, history)).toBe(expected);
        }),
        { numRuns: RUNS },
      );
      expect(Math.min(seen.linearizable, seen.violated)).toBeGreaterThan(RUNS / 50);
    });
  });

  it("is accepted where an object did each operation at one moment", async () => {
    await withSample(async (sample) => {
      await fc.assert(
        fc.property(atomicHistory(sample, 14), (history) => {
          expect(verdictOf(sample, history)).toBe("linearizable");
        }),
        { numRuns: RUNS / 5 },
      );
    });
  });

  it("gets the verdict of the brute-force oracle after one answer is changed", async () => {
    await withSample(async (sample) => {
      const changes = fc.record({ at: fc.nat(), output: sample.outputs });
      await fc.assert(
        fc.property(atomicHistory(sample, 7), changes, (atomic, { at, output }) => {
          const history = atomic.map((it, place) => {
            if (it.response === null || place !== at % atomic.length) return it;
            return { ...it, response: { ...it.response, output } };
          });
          const expected = isLinearizable(sample.model, history) ? "linearizable" : "violated";
          expect(verdictOf(sample, history)).toBe(expected);
        }),
        { numRuns: RUNS / 3 },
      );
    });
  });
});
