/**
 * Makes a counterexample shorter. The engine finds the fewest steps within the bounds, but these
 * allow few messages in flight: many steps only deliver a message to make room. What matters shows
 * better without them.
 */
import { FAIR_PROGRESS, PROGRESS } from "../../../spec/index.ts";
import { scheduleOf, violationAfter } from "../adversary/simulate.ts";
import { CONFORMANCE, type Conformance, firstNonconformance } from "../conformance/contract.ts";
import { KERNEL_INVARIANTS } from "../model/evaluate.ts";
import { type Kernel, realKernel } from "../model/kernel.ts";
import { selectedKernel, selectedProperties } from "../model/property-selection.ts";
import { type Action, initialWorld, perform, type World, type WorldStep } from "../model/world.ts";
import { parseAction } from "./schedule.ts";
import type { Counterexample } from "./trace.ts";

/** The actions that were possible of those given, or null where they lead elsewhere. */
export type Rerun = (actions: readonly Action[]) => readonly Action[] | null;

/**
 * The same violation without the actions that it does not need. Its bounds allow as many messages
 * in flight as there are then. A violation of Progress stays as it is: each try would search anew.
 */
export function shrink(
  counterexample: Counterexample,
  given: Kernel = realKernel,
  conformance: Conformance | null = null,
): Counterexample {
  const { property, properties, schedule } = counterexample;
  const kernel = selectedKernel(given, properties);
  if (property === PROGRESS || property === FAIR_PROGRESS) return counterexample;
  const bounds = { ...counterexample.bounds, messages: Number.POSITIVE_INFINITY };
  const start = initialWorld(bounds, kernel);
  const rerun: Rerun = (actions) => {
    const done = happening(start, actions, (before, outcome) =>
      violationIn(before, outcome, counterexample, conformance),
    );
    return done.violation === property ? done.actions : null;
  };
  const { actions, ignored } = actionsOf(start, schedule);
  // First without single messages that nobody minded: what they led to goes with them.
  const heeded = ignored.reduceRight(
    (best, action) => rerun(best.filter((it) => it !== action)) ?? best,
    actions,
  );
  const best = minimised(heeded, rerun);
  const { mostInFlight } = happening(start, best, () => null);
  return {
    ...counterexample,
    bounds: { ...bounds, messages: Math.max(counterexample.bounds.messages, mostInFlight) },
    schedule: scheduleOf(bounds, best, kernel),
  };
}

interface Happening {
  readonly actions: readonly Action[];
  readonly violation: string | null;
  readonly mostInFlight: number;
}

/** Lets those of `actions` happen that are possible, up to the first violation. */
function happening(
  start: World,
  actions: readonly Action[],
  verdictOn: (before: World, outcome: WorldStep) => string | null,
): Happening {
  const done: Action[] = [];
  let [world, mostInFlight] = [start, 0];
  for (const action of actions) {
    const outcome = perform(world, action);
    if ("refused" in outcome) continue;
    done.push(action);
    mostInFlight = Math.max(mostInFlight, outcome.world.network.messages.length);
    const violation = verdictOn(world, outcome);
    if (violation !== null) return { actions: done, violation, mostInFlight };
    world = outcome.world;
  }
  return { actions: done, violation: null, mostInFlight };
}

/** What the step violates: `wanted` if that is among it. */
function violationIn(
  before: World,
  outcome: WorldStep,
  { property: wanted, properties }: Counterexample,
  conformance: Conformance | null,
): string | null {
  const strays = firstNonconformance(conformance, outcome.serverSteps) !== null;
  if (strays && wanted === CONFORMANCE) return CONFORMANCE;
  try {
    const selected = selectedProperties(properties);
    const first = violationAfter(before, outcome, selected);
    if (first === null) return strays ? CONFORMANCE : null;
    const named = selected.filter(({ name }) => name === wanted);
    return violationAfter(before, outcome, named) ?? first;
  } catch {
    // A state that a property cannot even read is no state of a correct kernel.
    return KERNEL_INVARIANTS;
  }
}

/** The actions of a schedule that was performed before, and the messages that changed nothing. */
function actionsOf(
  start: World,
  schedule: readonly string[],
): { readonly actions: readonly Action[]; readonly ignored: readonly Action[] } {
  const actions: Action[] = [];
  const ignored: Action[] = [];
  let world = start;
  for (const line of schedule) {
    const action = parseAction(world, line);
    if ("fault" in action) throw new Error(`${line}: ${action.fault}`);
    const outcome = perform(world, action);
    if ("refused" in outcome) throw new Error(`${line}: ${outcome.refused}`);
    actions.push(action);
    const effects = outcome.steps.flatMap((step) => step.effects);
    if (effects.some(({ kind }) => kind === "ignored")) ignored.push(action);
    world = outcome.world;
  }
  return { actions, ignored };
}

/**
 * Fewer actions to the same end, by leaving out ever shorter pieces. Stops early at `deadline` (a
 * `performance.now()`).
 */
export function minimised(
  actions: readonly Action[],
  rerun: Rerun,
  deadline = Number.POSITIVE_INFINITY,
): readonly Action[] {
  let best = actions;
  let size = best.length;
  while (size > 0) {
    const before = best.length;
    for (let from = 0; from < best.length; ) {
      if (performance.now() > deadline) return best;
      const shorter = rerun(best.toSpliced(from, size));
      if (shorter !== null && shorter.length < best.length) best = shorter;
      else from += size;
    }
    // One by one until that changes nothing: what is left out may make more superfluous.
    if (size > 1 || best.length === before) size = size >> 1;
  }
  return best;
}
