/**
 * What every fair run of a protocol must come to. The engine tells the steps of each state, and
 * leaves nothing out. All states and steps are kept, so this is for small scopes.
 */

import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { ARRIVES, LOSS, NONE, WIDTH } from "../engine/layout.ts";
import { Loop, type Step } from "../engine/loop.ts";
import { faultIn, firstRecord, packetsIn, processesIn, type Task } from "../engine/task.ts";
import type { ProtocolState } from "../protocol/evaluate-properties.ts";
import type { ProtocolAction, ProtocolBounds } from "../protocol/protocol.ts";
import { countOf, kindOf, referenceModel } from "../protocol/reference-model.ts";
import { encode } from "../search/canonical.ts";
import { type FairStep, type Livelock, LivelockSearch } from "../search/fair-cycles.ts";
import { actionsOf, planOf, replayed } from "./plan.ts";

/** More states than these take too much memory. */
const MAX_STATES = 1_000_000;

/** A run that never comes to what `property` demands. */
export interface Endless {
  readonly property: string;
  readonly steps: readonly {
    readonly action: ProtocolAction<unknown, unknown>;
    readonly state: ProtocolState<unknown, unknown, unknown>;
  }[];
  /** The steps from this one on happen for ever. If there is none, nothing more happens. */
  readonly again: number;
}

/** What was found, and the names of what could not be decided for lack of room. */
export interface LivenessResult {
  readonly endless: Endless | null;
  readonly undecided: readonly string[];
  /** Goals that a run misses which is fair as far as the bounds let it go. */
  readonly cutOff: readonly string[];
}

/** Decides all that `protocol` says of every fair run, up to the first that is not so. */
export function* checkLiveness(
  protocol: AnyProtocol,
  bounds: ProtocolBounds,
  maxStates = MAX_STATES,
): Generator<void, LivenessResult> {
  const names = Object.keys(protocol.processes).filter((it) => !bounds.liars?.includes(it));
  const [undecided, cutOff]: [string[], string[]] = [[], []];
  for (const [property, rule] of Object.entries(protocol.eventually ?? {})) {
    const decideGoal = (goal: Goal): Generator<void, Decision> => {
      const asked = { ...protocol, always: { [property]: goal }, sometimes: {} };
      return decide(property, new FairSteps(asked, bounds), maxStates);
    };
    // What all reach together, each reaches: mostly one search is enough.
    const together = yield* decideGoal(rule);
    const isOpen = together !== "holds" && together !== "too large";
    const instances = isOpen ? instancesOf(rule, names) : null;
    const decisions: Decision[] = instances === null ? [together] : [];
    for (const goal of instances ?? []) decisions.push(yield* decideGoal(goal));
    const endless = decisions.find((it) => typeof it === "object");
    if (endless !== undefined) return { endless, undecided, cutOff };
    if (decisions.includes("too large")) undecided.push(property);
    else if (decisions.includes("cut off")) cutOff.push(property);
  }
  return { endless: null, undecided, cutOff };
}

type Goal = AnyProtocol["always"][string];
type Decision = "holds" | "too large" | "cut off" | Endless;

/** A goal for each process or pair, which may reach it in turn. Null: `goal` is about all. */
function instancesOf(goal: Goal, names: readonly string[]): readonly Goal[] | null {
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
  const livelock = yield* search.inSlicesFrom(steps.first);
  if (livelock !== null) return lassoOf(property, steps, livelock);
  if (search.isFull) return "too large";
  if (!steps.isCut) return "holds";
  // Runs were excused because they leave the bounds. Does the verdict rest on that?
  steps.excusesCutRuns = false;
  const cut = yield* new LivelockSearch(steps, maxStates).inSlicesFrom(steps.first);
  return cut === null ? "holds" : "cut off";
}

function lassoOf(
  property: string,
  steps: FairSteps,
  { before, again }: Livelock<Int32Array, Move>,
): Endless {
  let record = steps.first;
  const path = [...before, ...again].map(({ action, state }) => {
    const packets = [...packetsIn(steps.task, record)];
    record = state;
    return { ...action, packets };
  });
  const plan = actionsOf(steps.task, path);
  const model = referenceModel(steps.protocol, steps.bounds, false);
  return {
    property,
    steps: plan.length === 0 ? [] : replayed(model, plan).steps,
    again: before.length,
  };
}

type Move = Omit<Step, "next">;

/** The steps of a protocol with one rule: where that holds, the goal is reached. */
class FairSteps {
  readonly isRecurrent = true;
  readonly task: Task;
  readonly first: Int32Array;
  readonly protocol: AnyProtocol;
  /** Whether a bound has withheld a step that fairness demands. */
  isCut = false;
  /** Whether a run that needs such a step is excused. */
  excusesCutRuns = true;
  readonly bounds: ProtocolBounds;
  private readonly loop: Loop;
  /** By process: what it may do by itself, as duties. */
  private readonly inputs: (readonly string[] | undefined)[] = [];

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
    return faultIn(this.task, record) === null;
  }

  *steps(record: Int32Array): Iterable<FairStep<Int32Array, Move>> {
    const taken = new Set<string>();
    for (const { slot, removed, next } of this.loop.stepsOf(record)) {
      const duty = this.dutyOf(slot, removed);
      if (duty !== null) taken.add(duty);
      yield { action: { slot, removed }, duty, next };
    }
    // What the protocol offers and the bounds do not allow.
    for (const duty of this.offered(record)) {
      if (taken.has(duty)) continue;
      this.isCut = true;
      if (this.excusesCutRuns) yield { action: { slot: LOSS, removed: NONE }, duty, next: null };
    }
  }

  /** What must happen if it can happen again and again: no fault, no lie, and nothing limited. */
  private dutyOf(slot: number, removed: number): string | null {
    if (slot === LOSS) return null;
    const action = this.task.behaviour.actions[slot] ?? null;
    if (action?.kind === "input") return this.inputDuty(action.name, action.input);
    // What arrives and stays in flight was repeated, unless all does.
    if (action !== null || (removed === NONE && !this.task.rules.isKept)) return null;
    return arrival(this.task.moves.cells[slot * WIDTH + ARRIVES] as number);
  }

  private inputDuty(name: string, input: unknown): string | null {
    return countOf(this.bounds.inputs, kindOf(input)) === undefined ? encode([name, input]) : null;
  }

  /** What would have to happen without bounds. */
  private *offered(record: Int32Array): Iterable<string> {
    const { network } = this.task.behaviour;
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
    const { name, process } = this.task.behaviour.processes.valueOf(id);
    const inputs = this.protocol.inputs?.(name, process) ?? [];
    return inputs.flatMap((input) => this.inputDuty(name, input) ?? []);
  }
}

function arrival(packet: number): string {
  return `arrives ${packet}`;
}
