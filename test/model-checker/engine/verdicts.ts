/** The violations that engine and oracle find in a kernel with a bug, for comparison. */

import { check } from "../../../model-checker/raft/check/check.ts";
import type { Bounds } from "../../../model-checker/raft/model/bounds.ts";
import { violationOf } from "../../../model-checker/raft/model/evaluate.ts";
import type { Kernel } from "../../../model-checker/raft/model/kernel.ts";
import { initialWorld, perform } from "../../../model-checker/raft/model/world.ts";
import { replay } from "../../../model-checker/raft/trace/replay.ts";
import { parseAction } from "../../../model-checker/raft/trace/schedule.ts";
import { type Counterexample, traceOf } from "../../../model-checker/raft/trace/trace.ts";
import { explore } from "../../../model-checker/search/reference-search.ts";
import { always, PROGRESS } from "../../../spec/index.ts";
import { decideByReference } from "../raft/liveness/progress-oracle.ts";
import { clusterModel } from "../raft/model/cluster-model.ts";

/** A violation as one of them sees it. */
export interface Verdicts {
  readonly route: string;
  readonly property: string | null;
  /** Actions to the violation. */
  readonly length: number | null;
  /** Whether in the plain world the same schedule ends with that violation, and has none before. */
  readonly isReplayed: boolean;
}

function isReplayed(kernel: Kernel, { bounds, schedule, property }: Counterexample): boolean {
  const named = always.filter(({ name }) => name === property);
  let world = initialWorld(bounds, kernel);
  for (const [position, line] of schedule.entries()) {
    const action = parseAction(world, line);
    if ("fault" in action) return false;
    const outcome = perform(world, action);
    if ("refused" in outcome) return false;
    if (position === schedule.length - 1) return violationOf(outcome, named) === property;
    if (violationOf(outcome) !== null) return false;
    world = outcome.world;
  }
  return false;
}

/** The first violation that the engine finds, in each of its modes. */
async function engineVerdicts(
  kernel: Kernel,
  bounds: Bounds,
  progress: false | "only",
  isRight: (trace: Counterexample) => boolean,
): Promise<readonly Verdicts[]> {
  const result: Verdicts[] = [];
  // Asynchronous storage has too many local transitions to precompute.
  const reduce = bounds.storage === "asynchronous" ? true : ("at once" as const);
  const switches = [false, true].flatMap((symmetry) =>
    [false, true].flatMap((exact) => [
      { symmetry, exact, reduce: false },
      ...(progress === false ? [{ symmetry, exact, reduce }] : []),
    ]),
  );
  for (const options of switches) {
    const { trace } = await check({ bounds, kernel, progress, ...options });
    result.push({
      route: `engine, ${JSON.stringify(options)}`,
      property: trace?.property ?? null,
      length: trace?.schedule.length ?? null,
      isReplayed: trace !== null && isRight(trace),
    });
  }
  return result;
}

/** On safety: two verdicts of the oracle, then eight of the engine. */
export async function verdictsOn(kernel: Kernel, bounds: Bounds): Promise<readonly Verdicts[]> {
  const oracle = [false, true].map((symmetry): Verdicts => {
    const { violation } = explore(clusterModel(bounds, symmetry, initialWorld(bounds, kernel)));
    const property = violation?.property ?? null;
    const length = violation?.steps.length ?? null;
    return { route: `oracle, symmetry ${symmetry}`, property, length, isReplayed: true };
  });
  const isRight = (trace: Counterexample): boolean => isReplayed(kernel, trace);
  return [...oracle, ...(await engineVerdicts(kernel, bounds, false, isRight))];
}

/** On Progress: one of the oracle, if it is asked, then four of the engine. */
export async function progressVerdictsOn(
  kernel: Kernel,
  bounds: Bounds,
  isOracleAsked = true,
): Promise<readonly Verdicts[]> {
  const oracle: Verdicts[] = [];
  if (isOracleAsked) {
    const { length } = decideByReference(bounds, "is lost", kernel);
    const property = length === null ? null : PROGRESS;
    oracle.push({ route: "oracle", property, length, isReplayed: true });
  }
  const isRight = (trace: Counterexample): boolean => replay(traceOf(trace), kernel).ok;
  return [...oracle, ...(await engineVerdicts(kernel, bounds, "only", isRight))];
}
