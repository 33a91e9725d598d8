/** Runs random schedules on a library's servers, and shrinks the first that violates a property. */
import { randomIntegers, randomNumbers } from "../../../tables/random-numbers.ts";
import { type Limits, Run } from "../../search/run-search.ts";
import { type AdapterBounds, boundsFor, setupOf } from "./bounds.ts";
import { Chance } from "./chance.ts";
import { drawBounds, drawnBoundsOf } from "./drawn-bounds.ts";
import { endRun } from "./ending.ts";
import { refusingImpossibleViews } from "./impossible-views.ts";
import { LiveCluster } from "./live-cluster.ts";
import { takeRandomSteps } from "./random-schedule.ts";
import { assertReproducible } from "./replay.ts";
import { type AdapterResult, checkedProperties, coverageOf, type Sample } from "./result.ts";
import { shrunk } from "./shrinking.ts";
import { tryAdapter } from "./trial-run.ts";
import type { Adapter } from "./wire.ts";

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

export const DEFAULT_RUNS = 500;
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
  const usual = { bounds, setup: setupOf(bounds, greeting, isStrict) };
  const hasEnding = options.hasEnding !== false && bounds.heartbeats;
  tryAdapter(adapter, usual.setup, false);
  const draw = randomIntegers(seed);
  const situations = new Set<string>();
  const samples: Sample[] = [];
  const figures = { runs: 0, steps: 0, seed };

  function* runAll(): Generator<void, LiveCluster | null> {
    while (figures.runs < options.runs) {
      if (figures.runs > 0) yield;
      const chance = new Chance(randomNumbers(draw(2 ** 32)));
      const drawn = drawBounds(greeting, given, chance);
      const cluster = new LiveCluster(adapter, setupOf(drawn, greeting, isStrict));
      samples.push({ bounds: drawn, setup: cluster.setup });
      takeRandomSteps(cluster, drawn, chance, options.steps);
      if (hasEnding && cluster.violation === null) endRun(cluster);
      for (const name of cluster.situations) situations.add(name);
      figures.steps += cluster.steps.length;
      const isRepeated = figures.runs++ % REPEAT_ONE_IN === 0 || cluster.violation !== null;
      if (isRepeated) assertReproducible(adapter, cluster.run);
      if (cluster.violation !== null) return cluster;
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
  const failed = "value" in outcome ? (outcome.value?.run ?? null) : null;
  const stoppedBy = "stoppedBy" in outcome ? outcome.stoppedBy : null;
  const isLate = (): boolean => run.seconds > (options.maxSeconds ?? Number.POSITIVE_INFINITY);
  return {
    verdict: failed !== null ? "violated" : stoppedBy === null ? "sampled" : "limit",
    stoppedBy,
    counterexample: failed !== null && shrinks ? shrunk(adapter, failed, isLate) : failed,
    bounds: (failed && samples.at(-1)?.bounds) ?? bounds,
    drawn: failed === null ? drawnBoundsOf(greeting, given) : [],
    properties: checkedProperties(samples, hasEnding),
    ...coverageOf(samples, (name) => situations.has(name)),
    gaps: [],
    seconds: run.seconds,
    figures,
  };
}
