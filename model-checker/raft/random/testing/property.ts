/** Random schedules as a property of fast-check, and as one call. */

import * as fc from "fast-check";
import { goalsOf, type Kernel, realKernel } from "../../model/kernel.ts";
import { type PropertySelection, propertySelections } from "../../model/property-selection.ts";
import type { Action, World } from "../../model/world.ts";
import { type Plan, simulate } from "../adversary/adversary.ts";
import { type Coverage, CoverageCounter } from "./coverage.ts";
import { Gaps } from "./gaps.ts";
import { checked, type PropertyOf, randomOf } from "./moves.ts";
import { refuseUnknown, requireKernel } from "./options.ts";
import { printedAs } from "./printed.ts";
import { type ScheduleOptions, schedules } from "./schedules.ts";
import { shrinkRun } from "./shrink-run.ts";
import { KernelViolation } from "./violation.ts";

export interface KernelPropertyOptions extends ScheduleOptions {
  /** Whether to shrink a counterexample. Default: true. */
  readonly shrink?: boolean;
  /**
   * `end-to-end` is for a kernel that you have changed on purpose. It omits the rules of single
   * steps, and keeps the safety that clients see, and Liveness. `own` checks only the
   * invariants of `withProperties`. Default: `all`.
   */
  readonly properties?: PropertySelection;
}

/** A property for `fc.assert`, which also tells what its runs reached. */
export type KernelProperty = PropertyOf<Plan> & { coverage(): Coverage };

/**
 * The property that `kernel` keeps every safety property after every step of a random schedule, and
 * that the cluster converges once faults stop. A failing run throws a shrunk `KernelViolation`.
 * It checks the invariants of `withProperties` too, and `coverage` says which goals it reached.
 * While the runs have given one of those nothing to judge, the property adds runs of its own, and
 * fails if 300 do not help.
 * @throws RangeError for an impossible option, and TypeError for an incomplete kernel.
 * @example
 * ```ts
 * import * as fc from "fast-check";
 * import { kernelProperty, realKernel } from "quorate/testing";
 *
 * const property = kernelProperty(realKernel); // or { ...realKernel, step: yourStep }
 * await fc.assert(property, { numRuns: 20 });
 * console.log(property.coverage().summary);
 * ```
 */
export function kernelProperty(
  kernel: Kernel,
  options: KernelPropertyOptions = {},
): KernelProperty {
  requireKernel(kernel);
  refuseUnknown(options, ["servers", "tactics", "shrink", "properties"]);
  const { shrink = true, properties = "all", ...size } = options;
  if (!propertySelections.includes(properties)) {
    throw new RangeError(
      `properties must be ${propertySelections.join(" or ")}, not ${properties}`,
    );
  }
  if (properties === "own" && !kernel.own?.length) {
    throw new RangeError('properties: "own" needs withProperties');
  }
  const counter = new CoverageCounter(goalsOf(kernel));
  const gaps = new Gaps(kernel, properties, counter);
  // Removing actions gives shorter counterexamples than shrinking the numbers that chose them.
  const plans = fc
    .noShrink(schedules(size))
    .map((plan) => printedAs(plan, `a schedule of ${plan.bounds.servers} voters`));
  const test = (plan: Plan): void => {
    const run = simulate(plan, counter.reached, gaps.kernel, properties);
    counter.count(run);
    if (run.violation !== null) throw new KernelViolation(shrink ? shrinkRun(plan, run) : run);
  };
  const property = fc.property(plans, (plan) => {
    test(plan);
    const random = randomOf(plan.choices.flat().reduce((sum, it) => sum + it, 0));
    gaps.close(() => test(plans.generate(random, undefined).value));
  });
  return Object.assign(property, { coverage: () => counter.coverage });
}

export interface FuzzOptions extends KernelPropertyOptions {
  readonly runs: number;
  readonly seed: number;
}

/** The coverage up to the violation, or of all runs. */
export interface FuzzResult extends Coverage {
  readonly violation: KernelViolation | null;
}

/** Checks `kernelProperty`, and returns a violation instead of throwing it. */
export function fuzzKernel(kernel: Kernel, { runs, seed, ...options }: FuzzOptions): FuzzResult {
  const property = kernelProperty(kernel, options);
  const violation = checked(property, { runs, seed }, KernelViolation);
  return { ...property.coverage(), violation };
}

/** One run of a plan. */
export interface ScheduleRun {
  /** Not shrunk. Null if every property held, and the cluster converged. */
  readonly violation: KernelViolation | null;
  /** All actions. `perform` of `quorate/model-checker` gives the state after each. */
  readonly actions: readonly Action[];
  /** The cluster at the end. */
  readonly world: World;
  readonly reached: ReadonlySet<string>;
}

/** Runs a plan of `schedules`, for a property of your own. */
export function runSchedule(plan: Plan, kernel: Kernel = realKernel): ScheduleRun {
  requireKernel(kernel);
  const run = simulate(plan, undefined, kernel);
  const { actions, world, reached } = run;
  const violation = run.violation === null ? null : new KernelViolation(run);
  return { violation, actions, world, reached };
}
