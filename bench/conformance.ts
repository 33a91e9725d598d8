/** The cost of checking that a server's step refines the specification. */

import { loadConformance } from "../model-checker/raft/conformance/conformance.ts";
import { defaultBounds } from "../model-checker/raft/model/bounds.ts";
import type { ServerStep } from "../model-checker/raft/model/step-process.ts";
import { enabledActions, initialWorld, perform } from "../model-checker/raft/model/world.ts";
import { lehmer, median } from "./measure.ts";

/** Steps of a cluster of three, in random order. */
const STEPS = 20_000;
const bounds = { ...defaultBounds, terms: 9, log: 9, messages: 40, crashes: 99, proposals: 9 };

export interface ConformanceFigures {
  readonly steps: number;
  readonly stepsPerSecond: number;
  /** The same steps made once, by the kernel and the world around it. */
  readonly worldStepsPerSecond: number;
  /** The time to check a step, divided by the time to take it. */
  readonly ratio: number;
}

function randomWalk(): readonly ServerStep[] {
  const pick = lehmer();
  const steps: ServerStep[] = [];
  while (steps.length < STEPS) {
    let world = initialWorld(bounds);
    for (let i = 0; i < 150; i++) {
      const actions = enabledActions(world);
      const action = actions[pick(actions.length)];
      if (action === undefined) break;
      const outcome = perform(world, action);
      if ("refused" in outcome) continue;
      steps.push(...outcome.serverSteps);
      world = outcome.world;
    }
  }
  return steps;
}

/** Checks the steps of random runs, several times; the abstraction is made again each time. */
export async function conformanceFigures(): Promise<ConformanceFigures> {
  const made: number[] = [];
  const checked: number[] = [];
  let count = 0;
  for (let round = 0; round < 5; round++) {
    const started = performance.now();
    const steps = randomWalk();
    made.push(performance.now() - started);
    const conformance = await loadConformance(bounds);
    const before = performance.now();
    if (steps.some((step) => conformance.check(step) !== null)) {
      throw new Error("a step does not conform");
    }
    checked.push(performance.now() - before);
    count = steps.length;
  }
  const ratio = median(checked) / median(made);
  return {
    steps: count,
    stepsPerSecond: (count / median(checked)) * 1000,
    worldStepsPerSecond: (count / median(made)) * 1000,
    ratio,
  };
}
