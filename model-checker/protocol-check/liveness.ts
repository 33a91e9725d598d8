/**
 * Decides `eventually` under strong fairness. It keeps the whole state graph, without reductions,
 * so it is for small bounds.
 */

import { randomIntegers } from "../../lib/tables/random-numbers.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { ARRIVES, LOSS, NONE, WIDTH } from "../engine/layout.ts";
import { Loop, type Step } from "../engine/loop.ts";
import { actionsOf, planOf, replayed } from "../engine/plan.ts";
import { firstRecord, packetsIn, processesIn, type Task, violationIn } from "../engine/task.ts";
import type { ProtocolState } from "../protocol/evaluate-properties.ts";
import { usesNetwork, withOptionalDuplicates } from "../protocol/fair-network.ts";
import type { ProtocolAction, ProtocolBounds } from "../protocol/protocol.ts";
import { budgetOf, countOf, referenceModel } from "../protocol/reference-model.ts";
import { encode } from "../search/canonical.ts";
import {
  type FairStep,
  type Livelock,
  LivelockSearch,
  type LivelockStep,
} from "../search/livelocks.ts";

/** More states than these take too much memory. */
const MAX_STATES = 1_000_000;

/** After so many slices, of 256 states each, a search pauses for `probe`. */
const SLICES_BEFORE_PROBES = 200;
const PROBES = { count: 100, mostSteps: 100, mostStates: 200 };

/** A lasso: a fair run that never reaches the goal `property`. */
export interface LivenessViolation {
  readonly property: string;
  readonly steps: readonly {
    readonly action: ProtocolAction<unknown, unknown>;
    readonly state: ProtocolState<unknown, unknown, unknown>;
  }[];
  /** The index at which the cycle begins. If it equals the number of steps, the run ends. */
  readonly again: number;
}

/** The first violation, and the goals whose state graph exceeded the limit. */
export interface LivenessResult {
  readonly lasso: LivenessViolation | null;
  readonly undecided: readonly string[];
  /** Goals that are missed only by fair runs that a bound cuts off. */
  readonly cutOff: readonly string[];
}

/** Decides each `eventually` of `protocol`, up to the first violation. */
export function* checkLiveness(
  given: AnyProtocol,
  givenBounds: ProtocolBounds,
  maxStates = MAX_STATES,
): Generator<void, LivenessResult> {
  const [protocol, bounds] = withOptionalDuplicates(given, givenBounds);
  const names = Object.keys(protocol.processes).filter((it) => !bounds.byzantine?.includes(it));
  const [undecided, cutOff]: [string[], string[]] = [[], []];
  for (const [property, rule] of Object.entries(protocol.eventually ?? {})) {
    const decideGoal = (goal: Goal): Generator<void, Decision> => {
      const withGoal = { ...protocol, always: { [property]: goal }, sometimes: {} };
      return decide(property, new FairSteps(withGoal, bounds), maxStates);
    };
    // The conjunction implies each instance, so one search is usually enough.
    const together = yield* decideGoal(rule);
    const isOpen = together !== "holds" && together !== "too large";
    const instances = isOpen ? instancesOf(rule, names) : null;
    const decisions: Decision[] = instances === null ? [together] : [];
    for (const goal of instances ?? []) decisions.push(yield* decideGoal(goal));
    const lasso = decisions.find((it) => typeof it === "object");
    if (lasso !== undefined) return { lasso, undecided, cutOff };
    if (decisions.includes("too large")) undecided.push(property);
    else if (decisions.includes("cut off")) cutOff.push(property);
  }
  return { lasso: null, undecided, cutOff };
}

type Goal = AnyProtocol["always"][string];
type Decision = "holds" | "too large" | "cut off" | LivenessViolation;

/** A goal for each process or pair, which may reach it in turn. Null: `goal` is about all. */
export function instancesOf(goal: Goal, names: readonly string[]): readonly Goal[] | null {
  switch (goal.over) {
    case "process":
      return names.map(
        (own): Goal => ({
          over: "process",
          holds: (process, name) => name !== own || goal.holds(process, name),
        }),
      );
    case "process-history":
      return names.map(
        (own): Goal => ({
          over: "all",
          holds: (views, history) => goal.holds(views[own], history),
        }),
      );
    case "pair":
      return names.flatMap((one, i) =>
        names.toSpliced(i, 1).map(
          (other): Goal => ({
            over: "all",
            holds: (views) => goal.holds(views[one], views[other]),
          }),
        ),
      );
    default:
      return null;
  }
}

function* decide(property: string, steps: FairSteps, maxStates: number): Generator<void, Decision> {
  const search = new LivelockSearch(steps, maxStates);
  const livelock = yield* withProbes(search.inSlicesFrom(steps.first), steps);
  if (livelock !== null) return lassoOf(property, steps, livelock);
  if (search.isFull) return "too large";
  if (!steps.isCut) return "holds";
  // Runs were ignored because they leave the bounds. Does the verdict rest on that?
  steps.ignoresCutRuns = false;
  const cut = yield* new LivelockSearch(steps, maxStates).inSlicesFrom(steps.first);
  return cut === null ? "holds" : "cut off";
}

type LassoSearch = Generator<void, Livelock<Int32Array, Move> | null>;

/** A search finds no lasso until it has the whole graph, which losses can make too large. */
function* withProbes(search: LassoSearch, steps: FairSteps): LassoSearch {
  for (let slices = 0; ; slices++) {
    const slice = search.next();
    if (slice.done === true) return slice.value;
    const found = slices === SLICES_BEFORE_PROBES ? yield* probe(steps) : null;
    if (found !== null) return found;
    yield;
  }
}

/** The shortest lasso among the ends of some random runs, from which few states are reachable. */
function* probe(steps: FairSteps): LassoSearch {
  const draw = randomIntegers(1);
  const lassos: Livelock<Int32Array, Move>[] = [];
  for (let i = 0; i < PROBES.count; i++) {
    const stem: LivelockStep<Int32Array, Move>[] = [];
    let state = steps.first;
    const met = new Set([steps.encode(state)]);
    for (let left = draw(PROBES.mostSteps); left > 0; left--) {
      const fresh = [...steps.steps(state)].filter(
        ({ next }) => next && !met.has(steps.encode(next)),
      );
      const step = fresh[draw(fresh.length)];
      if (!step?.next) break;
      state = step.next;
      met.add(steps.encode(state));
      stem.push({ action: step.action, state });
    }
    const found = new LivelockSearch(steps, PROBES.mostStates).from(state);
    if (found !== null) lassos.push({ ...found, stem: [...stem, ...found.stem] });
    yield;
  }
  return lassos.sort((a, b) => a.stem.length - b.stem.length)[0] ?? null;
}

function lassoOf(
  property: string,
  steps: FairSteps,
  { stem, cycle }: Livelock<Int32Array, Move>,
): LivenessViolation {
  let record = steps.first;
  const path = [...stem, ...cycle].map(({ action, state }) => {
    const packets = [...packetsIn(steps.task, record)];
    record = state;
    return { ...action, packets };
  });
  const plan = actionsOf(steps.task, path);
  const model = referenceModel(steps.protocol, steps.bounds, false, true);
  return {
    property,
    steps: plan.length === 0 ? [] : replayed(model, plan).steps,
    again: stem.length,
  };
}

type Move = Omit<Step, "next">;

/** The fair graph of a protocol with one property, which is the goal. */
class FairSteps {
  readonly isRecurrent = true;
  readonly task: Task;
  readonly first: Int32Array;
  readonly protocol: AnyProtocol;
  /** Whether a bound has withheld a step that fairness demands. */
  isCut = false;
  /** Whether a run that needs such a step is ignored. */
  ignoresCutRuns = true;
  readonly bounds: ProtocolBounds;
  private readonly loop: Loop;
  /** By process: the fairness constraints of its inputs. */
  private readonly inputs: (readonly string[] | undefined)[] = [];
  /** By move. */
  private readonly usesNetwork: (boolean | undefined)[] = [];

  constructor(protocol: AnyProtocol, bounds: ProtocolBounds) {
    this.protocol = protocol;
    this.bounds = bounds;
    this.task = planOf(protocol, bounds, { symmetry: false });
    this.loop = new Loop(this.task);
    this.first = firstRecord(this.task);
  }

  encode(record: Int32Array): string {
    return String(this.loop.keyOf(record));
  }

  isReached(record: Int32Array): boolean {
    return violationIn(this.task, record) === null;
  }

  *steps(record: Int32Array): Iterable<FairStep<Int32Array, Move>> {
    const taken = new Set<string>();
    for (const { slot, removed, next } of this.loop.stepsOf(record)) {
      const constraint = this.constraintOf(slot);
      if (constraint !== null) taken.add(constraint);
      yield { action: { slot, removed }, constraint, next };
    }
    // Steps that the protocol enables and the bounds cut off.
    for (const constraint of this.enabledWithoutBounds(record)) {
      if (taken.has(constraint)) continue;
      this.isCut = true;
      if (this.ignoresCutRuns)
        yield { action: { slot: LOSS, removed: NONE }, constraint, next: null };
    }
  }

  countsAsTaken(record: Int32Array, { slot, removed }: Move): boolean {
    const { actions, processes } = this.task.transitions;
    const action = actions[slot];
    if (!action) return removed !== NONE;
    const processOf = (name: string): unknown =>
      [...processesIn(this.task, record)]
        .map((id) => processes.valueOf(id))
        .find((it) => it.name === name)?.process;
    this.usesNetwork[slot] ??= usesNetwork(this.protocol, action, processOf);
    return this.usesNetwork[slot];
  }

  /** The constraint that a step meets. Losses, crashes, lies and limited inputs meet none. */
  private constraintOf(slot: number): string | null {
    if (slot === LOSS) return null;
    const action = this.task.transitions.actions[slot] ?? null;
    if (action?.kind === "input") return this.inputConstraint(action.name, action.input);
    if (action !== null) return null;
    // Also if it stays in flight: else fairness would demand that the duplicates end.
    return arrival(this.task.moves.cells[slot * WIDTH + ARRIVES] as number);
  }

  private inputConstraint(name: string, input: unknown): string | null {
    const limit = countOf(this.bounds.inputs, budgetOf(this.bounds, input));
    return limit === undefined ? encode([name, input]) : null;
  }

  /** The constraints of the steps that would be enabled without bounds. */
  private *enabledWithoutBounds(record: Int32Array): Iterable<string> {
    const { network } = this.task.transitions;
    for (const packet of packetsIn(this.task, record)) {
      const isNext = !this.task.rules.isFifo || network.ranks.data[packet] === 0;
      if (isNext && network.receivers.data[packet] !== -1) yield arrival(packet);
    }
    for (const process of processesIn(this.task, record)) {
      this.inputs[process] ??= this.inputsOf(process);
      yield* this.inputs[process];
    }
  }

  private inputsOf(id: number): readonly string[] {
    const { name, process } = this.task.transitions.processes.valueOf(id);
    const inputs = this.protocol.inputs?.(name, process) ?? [];
    return inputs.flatMap((input) => this.inputConstraint(name, input) ?? []);
  }
}

function arrival(packet: number): string {
  return `arrives ${packet}`;
}
