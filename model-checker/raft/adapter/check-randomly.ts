/** Runs random schedules on a library's servers, and shrinks the first that violates a property. */

import { Chance } from "../../../lib/tables/chance.ts";
import { randomIntegers, randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { type Limits, Run } from "../../search/run-search.ts";
import { type AdapterBounds, boundsFor, setupOf } from "./bounds.ts";
import { drawBounds, drawnBoundsOf } from "./drawn-bounds.ts";
import { endRun } from "./ending.ts";
import { refusingImpossibleViews } from "./impossible-views.ts";
import { LiveCluster } from "./live-cluster.ts";
import { takeRandomSteps } from "./random-schedule.ts";
import { assertReproducible } from "./replay.ts";
import { type AdapterResult, checkedProperties, coverageOf, type Sample } from "./result.ts";
import { type RandomRun, shortestFailure } from "./shrinking.ts";
import { tryAdapter, withTrial } from "./trial-run.ts";
import { type Adapter, AdapterEnded } from "./wire.ts";

export interface RandomOptions extends Limits {
  readonly runs: number;
  /** Of each run, before its ending. */
  readonly steps: number;
  readonly seed: number;
  /** Whether warnings count as violations. */
  readonly isStrict?: boolean;
  /** Whether a run ends without faults, and must then recover. That needs heartbeats. */
  readonly hasEnding?: boolean;
  readonly shrinks?: boolean;
}

export const DEFAULT_RUNS = 600;
export const DEFAULT_STEPS = 200;

/** One run in so many is made twice, as a test of determinism. */
const REPEAT_ONE_IN = 16;

/**
 * Each run draws the bounds that `given` leaves open.
 * @throws AdapterError in place of any verdict, if the adapter misbehaves.
 */
export async function checkRandomly(
  unchecked: Adapter,
  given: Partial<AdapterBounds>,
  options: RandomOptions,
): Promise<AdapterResult> {
  const adapter = refusingImpossibleViews(unchecked);
  const { greeting } = adapter;
  const { seed, isStrict = false, shrinks = true } = options;
  const bounds = boundsFor(greeting, given, true);
  const hasEnding = options.hasEnding !== false && bounds.heartbeats;
  const trial = tryAdapter(adapter, setupOf(bounds, greeting, isStrict), false);
  const draw = randomIntegers(seed);
  const situations = new Set<string>();
  const samples: Sample[] = [];
  const figures = { runs: 0, steps: 0, seed };

  const runOf = (steps: number): RandomRun & Pick<LiveCluster, "situations"> => {
    const chance = new Chance(randomNumbers(draw(2 ** 32)));
    const drawn = drawBounds(greeting, given, chance);
    const cluster = new LiveCluster(adapter, setupOf(drawn, greeting, isStrict));
    takeRandomSteps(cluster, drawn, chance, steps);
    if (hasEnding && cluster.violation === null) endRun(cluster);
    return { bounds: drawn, run: cluster.run, situations: cluster.situations };
  };

  function* runAll(): Generator<void, RandomRun | null> {
    while (figures.runs < options.runs) {
      if (figures.runs > 0) yield;
      const made = runOf(options.steps);
      const { setup, steps, violation } = made.run;
      samples.push({ bounds: made.bounds, setup });
      for (const name of made.situations) situations.add(name);
      figures.steps += steps.length;
      const isRepeated = figures.runs++ % REPEAT_ONE_IN === 0 || violation !== null;
      if (isRepeated) assertReproducible(adapter, made.run);
      if (violation !== null) return made;
    }
    return null;
  }

  const run = new Run(options);
  const outcome = await run.finish(runAll(), {
    get distinct(): number {
      return figures.runs;
    },
    ...{ generated: 0, depth: 0, queue: 0 },
  });
  const failed = "value" in outcome ? outcome.value : null;
  const stoppedBy = "stoppedBy" in outcome ? outcome.stoppedBy : null;
  const isLate = (): boolean => run.seconds > (options.maxSeconds ?? Number.POSITIVE_INFINITY);
  const again = (steps: number): RandomRun => runOf(Math.min(steps, options.steps));
  const { shown = failed, gaps = [] } =
    failed && shrinks ? unlessEnded(() => shortestFailure(adapter, failed, again, isLate)) : {};
  const result: AdapterResult = {
    verdict: failed !== null ? "violated" : stoppedBy === null ? "sampled" : "limit",
    stoppedBy,
    counterexample: shown?.run ?? null,
    bounds: shown?.bounds ?? bounds,
    drawn: failed === null ? drawnBoundsOf(greeting, given) : [],
    properties: checkedProperties(samples, hasEnding),
    ...coverageOf(samples, (name) => situations.has(name)),
    gaps,
    seconds: run.seconds,
    figures,
  };
  return withTrial(result, adapter, trial);
}

/** A faulty library may crash or hang in a shorter run. The repeated violation stays. */
function unlessEnded(shrink: () => RandomRun): { shown?: RandomRun; gaps?: readonly string[] } {
  try {
    return { shown: shrink() };
  } catch (error) {
    if (!(error instanceof AdapterEnded)) throw error;
    return { gaps: ["the run is not shrunk, because the adapter exited or hung in another"] };
  }
}
