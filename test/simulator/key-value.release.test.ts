/** What `quorate simulate` does, bounded by runs: a slow machine checks as much as a fast one. */
import { expect, it } from "vitest";
import { simulateInParallel } from "../../cli/simulate/parallel-simulation.ts";
import { SEED } from "../tools/seed.ts";

/** Each has four runs, of which one is on whole servers. */
const BLOCKS = 100;

it("400 simulated runs of the key-value machine find nothing", async ({ signal }) => {
  let begun = 1;
  let runs = 0;
  const found = await simulateInParallel({
    // Two, because some blocks must come to the same hash in two processes.
    workers: 2,
    seed: SEED,
    bug: null,
    signal,
    isOver: () => begun++ >= BLOCKS,
    onBlock: (block) => {
      runs += block.runs;
    },
  });
  if (found?.kind === "failure") {
    const { story, replay } = found.block.failure!;
    expect.fail(`${story}\n\nSee it again: npm run quorate -- simulate --replay ${replay}`);
  }
  expect({ found, runs }).toEqual({ found: null, runs: 400 });
});
