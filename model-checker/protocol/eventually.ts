/**
 * What every fair run of a protocol must come to. The engine tells the steps of each state, and
 * leaves nothing out. All states and steps are kept, so this is for small scopes.
 */
import { encode } from "../basics/canonical.ts";
import { type FairStep, LivelockSearch } from "../basics/livelock.ts";
import { ARRIVES, LOSS, NONE, WIDTH } from "../engine/layout.ts";
import { Loop, type Step } from "../engine/loop.ts";
import type { AnyProtocol } from "../engine/surroundings.ts";
import { faultIn, firstRecord, packetsIn, processesIn, type Task } from "../engine/task.ts";
import type { ProtocolState } from "./judge.ts";
import { kindOf, plainModel } from "./plain.ts";
import { actionsOf, planOf, replayed } from "./plan.ts";
import type { ProtocolAction, ProtocolBounds } from "./protocol.ts";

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
export interface Fate {
  readonly endless: Endless | null;
  readonly undecided: readonly string[];
}

/** Decides all that `protocol` says of every fair run, up to the first that is not so. */
export function fateOf(
  protocol: AnyProtocol,
  bounds: ProtocolBounds,
  maxStates = MAX_STATES,
): Fate {
  const undecided: string[] = [];
  for (const [property, rule] of Object.entries(protocol.eventually ?? {})) {
    const asked = { ...protocol, always: { [property]: rule }, sometimes: {} };
    const steps = new FairSteps(asked, bounds);
    const search = new LivelockSearch(steps, maxStates);
    const livelock = search.from(steps.first);
    if (search.isFull) undecided.push(property);
    if (livelock === null) continue;
    const { before, again } = livelock;
    let record = steps.first;
    const path = [...before, ...again].map(({ action, state }) => {
      const packets = [...packetsIn(steps.task, record)];
      record = state;
      return { ...action, packets };
    });
    const plan = actionsOf(steps.task, path);
    const told = plan.length === 0 ? [] : replayed(plainModel(asked, bounds, false), plan).steps;
    return { endless: { property, steps: told, again: before.length }, undecided };
  }
  return { endless: null, undecided };
}

type Move = Omit<Step, "next">;

/** The steps of a protocol with one rule: where that holds, the goal is reached. */
class FairSteps {
  readonly isRecurrent = true;
  readonly task: Task;
  readonly first: Int32Array;
  private readonly protocol: AnyProtocol;
  private readonly bounds: ProtocolBounds;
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
      if (!taken.has(duty)) yield { action: { slot: LOSS, removed: NONE }, duty, next: null };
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
    return kindOf(input) in (this.bounds.inputs ?? {}) ? null : encode([name, input]);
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
