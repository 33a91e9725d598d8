/** A small sample of what `npm run mutants` does. */
import { expect, it } from "vitest";
import { kernelSources } from "../../model-checker/raft/catalog/bugs/load.ts";
import { sampled } from "../tools/seed.ts";
import { allMutations, diffOf } from "./mutations.ts";
import { testAll } from "./run.ts";

/**
 * The quick trials notice more than two mutants in three. The seed is fixed, so a kernel always gets
 * the same sample. A changed kernel gets another, so the threshold leaves over three standard
 * deviations.
 */
const SAMPLE = { size: 60, seed: 1, threshold: 30 };

it("the quick trials detect at least half of the mutants drawn at random", async () => {
  const sources = kernelSources();
  const drawn = sampled(allMutations(sources), SAMPLE.size, SAMPLE.seed);
  const killed = new Set<unknown>();
  await testAll(drawn, { processes: 1, isThorough: false }, ({ mutation, answer }) => {
    if (answer?.killedBy) killed.add(mutation);
  });
  const diffs = drawn.filter((it) => !killed.has(it)).map((it) => diffOf(sources, it));
  expect(killed.size, diffs.join("\n")).toBeGreaterThanOrEqual(SAMPLE.threshold);
});
