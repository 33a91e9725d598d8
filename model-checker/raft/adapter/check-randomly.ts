/** Runs random schedules on a library's servers, and shrinks the first that violates a property. */
import { randomIntegers, randomNumbers } from "../../../tables/random-numbers.ts";
import { minimised } from "../../search/delta-debugging.ts";
import { type Limits, Run } from "../../search/run-search.ts";
import type { Action } from "./actions.ts";
import type { AdapterBounds, Setup } from "./bounds.ts";
import { refusingImpossibleViews } from "./impossible-views.ts";
import { actionsOf, assertReproducible, LiveCluster, play } from "./live-cluster.ts";
import type { LiveRun } from "./live-run.ts";
import { RandomSchedule } from "./random-schedule.ts";
import { type AdapterResult, coverageOf } from "./result.ts";
import { tryAdapter } from "./trial-run.ts";
import type { Adapter } from "./wire.ts";

export interface RandomOptions extends Limits {
  readonly runs: number;
  /** Of each run. */
  readonly steps: number;
  readonly seed: number;
}

/** One run in so many is made twice, as a test of determinism. */
const REPEAT_ONE_IN = 16;
/** Shrinking is quadratic. It ends after so many steps in all. */
const MAX_SHRINKING_STEPS = 200_000;

/** @throws AdapterError in place of any verdict, if the adapter misbehaves. */
export async function checkRandomly(
  given: Adapter,
  setup: Setup,
  bounds: AdapterBounds,
  options: RandomOptions,
): Promise<AdapterResult> {
  const adapter = refusingImpossibleViews(given);
  tryAdapter(adapter, setup, false);
  const { seed } = options;
  const draw = randomIntegers(seed);
  const situations = new Set<string>();
  const figures = { runs: 0, steps: 0, seed };

  function* runAll(): Generator<void, LiveRun | null> {
    while (figures.runs < options.runs) {
      if (figures.runs > 0) yield;
      const cluster = new LiveCluster(adapter, setup);
      const schedule = new RandomSchedule(cluster, setup, bounds, randomNumbers(draw(2 ** 32)));
      for (let step = 0; step < options.steps && cluster.violation === null; step++) {
        const action = schedule.next();
        if (action !== null) cluster.take(action);
      }
      for (const name of cluster.situations) situations.add(name);
      figures.steps += cluster.steps.length;
      const isRepeated = figures.runs++ % REPEAT_ONE_IN === 0 || cluster.violation !== null;
      if (isRepeated) assertReproducible(adapter, cluster.run);
      if (cluster.violation !== null) return cluster.run;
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
  return {
    verdict: failed !== null ? "violated" : stoppedBy === null ? "sampled" : "limit",
    stoppedBy,
    counterexample: failed && shrunk(adapter, failed, isLate),
    ...coverageOf(bounds, setup, (name) => situations.has(name)),
    gaps: [],
    seconds: run.seconds,
    figures,
  };
}

function shrunk(adapter: Adapter, failed: LiveRun, isLate: () => boolean): LiveRun {
  let [best, effort] = [failed, 0];
  const rerun = (actions: readonly Action[]): readonly Action[] | null => {
    const tried = play(adapter, failed.setup, actions, "similar");
    effort += tried.steps.length;
    if (tried.violation?.property !== failed.violation?.property) return null;
    if (tried.steps.length < best.steps.length) best = tried;
    return actionsOf(tried);
  };
  minimised(actionsOf(failed), rerun, () => effort > MAX_SHRINKING_STEPS || isLate());
  assertReproducible(adapter, best);
  return best;
}
