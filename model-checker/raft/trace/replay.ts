/**
 * Replays a trace. It replays exactly if every action is enabled and leads to the recorded state,
 * and if the only violation is the one that the trace names, at its last action. The states of
 * another kernel revision may differ: `notCovered` reports that.
 */
import { KERNEL_REVISION } from "../../../kernel/index.ts";
import { counted } from "../../../lib/text/format.ts";
import { FAIR_PROGRESS, type Invariant, PROGRESS } from "../../../spec/index.ts";
import { CONFORMANCE, type Conformance, firstNonconformance } from "../conformance/contract.ts";
import { missingGoals } from "../liveness/progress.ts";
import { KERNEL_INVARIANTS, violationOf } from "../model/evaluate.ts";
import {
  askingOnly,
  type OwnKind,
  type OwnProperty,
  realKernel,
  seeking,
} from "../model/kernel.ts";
import { PropertyError } from "../model/own-properties.ts";
import { selectedKernel, selectedProperties } from "../model/property-selection.ts";
import {
  type Action,
  enabledActions,
  environmentStep,
  initialWorld,
  perform,
  type World,
  type WorldStep,
  withLaxHosts,
} from "../model/world.ts";
import { type Explanation, explain } from "./explain.ts";
import { type Lasso, lassoFrom } from "./lasso.ts";
import { changesOf } from "./render/changes.ts";
import { formatAction, parseAction } from "./schedule.ts";
import { digestOfWorld, type Schedule, type Trace, type TraceAction, traceOf } from "./trace.ts";

/** One action that was run again. */
export interface ReplayStep {
  /** Its line in the trace file. */
  readonly line: number;
  readonly text: string;
  readonly action: Action;
  readonly before: World;
  readonly outcome: WorldStep;
  readonly digest: string;
  /** Its state diff. */
  readonly changes: readonly string[];
}

/**
 * A trace that replays exactly. `violation` is the property that its last action violates, or the
 * goal that it reaches.
 */
export interface Replayed {
  readonly ok: true;
  readonly steps: readonly ReplayStep[];
  readonly violation: string | null;
  /** Null without a violation. */
  readonly explanation: Explanation | null;
  /** The lasso that follows, if the violation is one of liveness. */
  readonly lasso: Lasso | null;
  /** For each goal of `withProperties`: the number of actions that first reach it, or null. */
  readonly goals?: readonly { readonly name: string; readonly reachedAfter: number | null }[];
  /** The invariants of `withProperties` that the run violates on its way to `violation`. */
  readonly alsoViolated?: readonly string[];
}

/** A trace that does not replay exactly. */
export interface NotReplayed {
  readonly ok: false;
  /** The steps before the mismatch. */
  readonly steps: readonly ReplayStep[];
  /** The line of the trace at which it first differs. */
  readonly line: number;
  readonly why: string;
  /** If the action was not enabled: the actions that were, in the schedule syntax. */
  readonly possible: readonly string[];
}

/**
 * Replays a trace, or a counterexample of `check`, with `kernel`. A mismatch is returned, not
 * thrown. With `conformance`, a step that the specification does not allow is a violation too.
 */
export function replay(
  given: Trace | Schedule,
  kernel = realKernel,
  conformance: Conformance | null = null,
): Replayed | NotReplayed {
  const trace = "schedule" in given ? traceOf(given) : given;
  const steps: ReplayStep[] = [];
  const code = selectedKernel(kernel, trace.properties);
  // The answer to one question may pass a state that answers another.
  const selected = trace.property === null ? seeking(code, []) : askingOnly(code, trace.property);
  // A saved trace may have an event that nothing has caused, and must replay all the same.
  let world = withLaxHosts(initialWorld(trace.bounds, selected));
  const fail = (line: number, why: string, possible: readonly string[] = []): NotReplayed => {
    return { ok: false, steps, line, why, possible };
  };
  const hasIt = kernel.own?.some((it) => it.name === trace.property && it.own === trace.own);
  if (trace.own !== undefined && !hasIt) {
    return fail(2, `the trace is about your ${trace.own} "${trace.property}", which is not given`);
  }
  const start = environmentStep(world);
  const first = verdictMismatch(trace, 0, start, conformance);
  if (first !== null) return fail(lineAfter(trace, 0), first);
  for (const [i, recorded] of trace.actions.entries()) {
    const step = replayStep(world, recorded);
    if ("why" in step) return fail(recorded.line, step.why, possibleIn(world));
    const expected = trace.kernel === KERNEL_REVISION ? recorded.digest : null;
    if (expected !== null && expected !== step.digest) {
      return fail(recorded.line, digestMismatch(expected, step.digest));
    }
    steps.push(step);
    world = step.outcome.world;
    const mismatch = verdictMismatch(trace, i + 1, step.outcome, conformance, step.before);
    if (mismatch !== null) return fail(recorded.line, mismatch);
  }
  const { property } = trace;
  const run = steps.length === 0 ? [environmentStep(world)] : steps.map(({ outcome }) => outcome);
  const explanation = property === null ? null : explain(property, run, conformance);
  const lasso = property === FAIR_PROGRESS ? lassoFrom(world) : null;
  const end = { violation: property, explanation, lasso };
  const outcomes = [start, ...steps.map(({ outcome }) => outcome)];
  return { ok: true, steps, ...end, ...otherAnswers(trace, kernel.own ?? [], outcomes) };
}

/** What the run, of which `outcomes` has the start and each step, says of the user's properties. */
function otherAnswers(
  trace: Trace,
  own: readonly OwnProperty[],
  outcomes: readonly WorldStep[],
): Pick<Replayed, "goals" | "alsoViolated"> {
  const ofKind = (kind: OwnKind): readonly OwnProperty[] => own.filter((it) => it.own === kind);
  const firstAnswer = (property: OwnProperty): number =>
    outcomes.findIndex(
      (it, count) =>
        isJudged(property, trace, count) && violationOf(it, [property]) === property.name,
    );
  const goals = ofKind("goal").map((goal) => {
    const at = firstAnswer(goal);
    return { name: goal.name, reachedAfter: at < 0 ? null : at };
  });
  const alsoViolated = ofKind("invariant")
    .filter((it) => it.name !== trace.property && firstAnswer(it) >= 0)
    .map(({ name }) => name);
  return { ...(goals.length > 0 && { goals }), ...(alsoViolated.length > 0 && { alsoViolated }) };
}

/** Of the user's schedule, a goal sees only the last state, and not the step into that state. */
function isJudged(property: Invariant, { prefix = 0 }: Trace, count: number): boolean {
  if (!("own" in property) || property.own !== "goal" || count > prefix) return true;
  return count === prefix && property.over !== "step" && property.over !== "restart";
}

/** The checks that a replay left out, in sentences. */
export function notCovered(
  { kernel, actions }: Trace,
  steps: readonly ReplayStep[],
): readonly string[] {
  const first = steps.find((step, at) => {
    const recorded = actions[at]?.digest ?? null;
    return recorded !== null && recorded !== step.digest;
  });
  if (first === undefined) return [];
  const origin =
    kernel === undefined ? "does not name its kernel" : `is of kernel revision ${kernel}`;
  return [
    `The recorded states were not checked: they differ from line ${first.line} on, and the trace ` +
      `${origin}. Actions and properties were checked with revision ${KERNEL_REVISION}.`,
  ];
}

/** The line of the last of the first `count` actions; of the first where there is none. */
function lineAfter({ actions }: Trace, count: number): number {
  return actions[Math.max(0, count - 1)]?.line ?? 1;
}

function replayStep(before: World, { line, text }: TraceAction): ReplayStep | { why: string } {
  const action = parseAction(before, text);
  if ("fault" in action) return { why: action.fault };
  const outcome = perform(before, action);
  if ("refused" in outcome) {
    const limit = outcome.outOfBounds ? " (out of the trace's bounds)" : "";
    return { why: `${text} is not possible here: ${outcome.refused}${limit}` };
  }
  let digest: string | undefined;
  let changes: readonly string[] | undefined;
  // Both read the whole state, and most callers of a long replay need neither.
  return {
    ...{ line, text, action, before, outcome },
    get digest(): string {
      digest ??= digestOfWorld(outcome.world);
      return digest;
    },
    get changes(): readonly string[] {
      changes ??= changesOf(before, action, outcome);
      return changes;
    },
  };
}

function digestMismatch(recorded: string, found: string): string {
  return (
    `the state after this action has the digest ${found}, not ${recorded}: ` +
    "the kernel behaves differently from when the trace was saved, or the trace was edited"
  );
}

/** The enabled actions, in the schedule syntax. */
function possibleIn(world: World): readonly string[] {
  const possible = enabledActions(world).filter((action) => !("refused" in perform(world, action)));
  return possible.map((action) => formatAction(world, action));
}

/** How the verdict after `count` actions contradicts the trace, or null. */
function verdictMismatch(
  trace: Trace,
  count: number,
  outcome: WorldStep,
  conformance: Conformance | null,
  before?: World,
): string | null {
  const { property, actions, prefix = 0 } = trace;
  const selected = selectedProperties(trace.properties, outcome.world.kernel).filter((it) =>
    isJudged(it, trace, count),
  );
  const isLast = count === actions.length;
  const isNonconforming = firstNonconformance(conformance, outcome.serverSteps) !== null;
  if (isLast && property === CONFORMANCE && isNonconforming) return null;
  if (isLast && property === PROGRESS && missingGoals(outcome.world) !== null) return null;
  if (isLast && property === FAIR_PROGRESS && lassoFrom(outcome.world) !== null) return null;
  if (isLast && property !== null && violates(outcome, property, selected)) return null;
  // A goal was not judged in the states before the end of the prefix.
  const passed = count > prefix ? before : undefined;
  const violated =
    firstViolation(outcome, selected, passed) ?? (isNonconforming ? CONFORMANCE : null);
  if (violated === null) {
    return isLast && property !== null
      ? trace.own === "goal"
        ? `the trace says that its end reaches ${property}, but it does not`
        : `the trace says that its end violates ${property}, but nothing is violated`
      : null;
  }
  if (property === null) return `this violates ${violated}, but the trace says "property none"`;
  if (violated !== property) return `this violates ${violated}, not ${property}`;
  const more = counted(actions.length - count, "more action follows", "more actions follow");
  return `this violates ${violated} already, but ${more}`;
}

/** Whether the outcome violates this very property, whatever else it violates. */
function violates(outcome: WorldStep, property: string, selected: readonly Invariant[]): boolean {
  if (firstViolation(outcome, selected) === property) return true;
  const only = selected.filter(({ name }) => name === property);
  // One that throws on this state does not hold either.
  return outcome.broken === null && firstViolation(outcome, only) !== null;
}

/**
 * As `violationOf`, but a state on which one of our properties throws violates the
 * kernel's invariants.
 * @throws ProtocolError if a property of the user's fails in itself.
 */
export function firstViolation(
  outcome: WorldStep,
  properties?: readonly Invariant[],
  passed?: World,
): string | null {
  try {
    return violationOf(outcome, properties, passed);
  } catch (error) {
    if (error instanceof PropertyError) throw error;
    return KERNEL_INVARIANTS;
  }
}
