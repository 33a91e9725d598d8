/** The local fixed point: all that one process can do within its phase, and the moves out of it. */
import { Tuples } from "../../tables/tuples.ts";
import { EMPTY_SET, IMPOSSIBLE, NO_CHANGE } from "../engine/layout.ts";
import type { Inboxes, MonotonicModel } from "./monotonic-model.ts";
import type { Partition } from "./partitioning.ts";

/** The set of local states that some moves lead to, and all that they send. */
export interface Targets {
  readonly states: number;
  readonly sent: Inboxes;
}

/** The moves with one change of the auxiliary state into one phase, merged. */
export interface Exit extends Targets {
  readonly change: number;
  readonly phase: number;
  /** The same moves, merged only where they send the same. */
  bySent(): readonly Targets[];
}

/** A set of local states that is closed under the moves which keep phase and auxiliary state. */
export interface Closure {
  readonly states: number;
  readonly sent: Inboxes;
  readonly exits: readonly Exit[];
  /** Sets of the evaluator: the step properties that some move violates or witnesses. */
  readonly findings: readonly number[];
  /** What each change did. Any auxiliary state on which all do the same has this closure. */
  readonly effects: readonly (readonly [change: number, effect: Effect])[];
}

/** The arguments of a closure. `states`, `inbox` and `signatures` are sets. */
export interface ClosureInput {
  readonly auxiliary: number;
  readonly phase: number;
  readonly states: number;
  readonly inbox: number;
  readonly signatures: number;
}

type Effect = "impossible" | "idle" | "effective";

/** Local states between two yields: a phase may be infinite. */
const SLICE = 256;

/** Computes closures, and remembers them: most boxes differ in the other processes. */
export class PhaseClosures {
  private readonly model: MonotonicModel;
  private readonly partition: Partition;
  private readonly inputs = new Tuples();
  private readonly memo: Closure[][] = [];

  constructor(model: MonotonicModel, partition: Partition) {
    this.model = model;
    this.partition = partition;
  }

  known(input: ClosureInput): Closure | undefined {
    return this.closuresOf(input).find(({ effects }) =>
      effects.every(([change, effect]) => this.effectOf(input.auxiliary, change) === effect),
    );
  }

  /** It stops at a move or local state that violates a property: what follows may be infinite. */
  *compute(input: ClosureInput): Generator<void, Closure> {
    const { model, partition } = this;
    const { sets, transitions } = model;
    const { auxiliary, phase, inbox, signatures } = input;
    const states = new Set(sets.membersOf(input.states));
    const sent = new Set<number>();
    const leaving: number[] = [];
    const effects = new Map<number, Effect>();
    const findings = new Set<number>();
    let isViolated = false;
    const follow = (slot: number): void => {
      const change = model.changeOf(slot);
      const effect = change === NO_CHANGE ? "idle" : this.effectOf(auxiliary, change);
      if (change !== NO_CHANGE) effects.set(change, effect);
      if (effect === "impossible") return;
      const found = model.findingsOf(slot);
      if (found !== EMPTY_SET) findings.add(found);
      isViolated ||= transitions.evaluator.violations[found] !== null;
      const target = model.targetOf(slot);
      if (effect === "effective" || partition.phaseOf(target) !== phase) leaving.push(slot);
      else {
        states.add(target);
        if (model.sends(slot)) for (const it of transitions.moves.sentBy(slot)) sent.add(it);
      }
    };
    let count = 0;
    for (const state of states) {
      model.forEachMove(state, inbox, signatures, follow);
      const own = transitions.evaluator.setOf.data[state] as number;
      if (transitions.evaluator.violations[own] !== null) {
        findings.add(own);
        break;
      }
      if (isViolated) break;
      if (++count % SLICE === 0) yield;
    }
    const closure = {
      states: sets.intern(states),
      sent: model.inboxesOf(sent),
      exits: this.exitsOf(leaving, effects),
      findings: [...findings],
      effects: [...effects],
    };
    this.closuresOf(input).push(closure);
    const closed = { ...input, states: closure.states };
    if (closed.states !== input.states) this.closuresOf(closed).push(closure);
    return closure;
  }

  private exitsOf(slots: readonly number[], effects: ReadonlyMap<number, Effect>): readonly Exit[] {
    const { model, partition } = this;
    const changeOf = (slot: number): number =>
      effects.get(model.changeOf(slot)) === "effective" ? model.changeOf(slot) : NO_CHANGE;
    const phaseOf = (slot: number): number => partition.phaseOf(model.targetOf(slot));
    const merged = (some: readonly number[]): Targets => ({
      states: model.sets.intern(some.map((slot) => model.targetOf(slot))),
      sent: some.map((slot) => model.sentBy(slot)).reduce((a, b) => model.sets.unionEach(a, b)),
    });
    const groups = Map.groupBy(slots, (slot) => changeOf(slot) * 2 ** 26 + phaseOf(slot));
    return Array.from(groups.values(), (group): Exit => {
      let split: readonly Targets[] | undefined;
      const bySent = (): readonly Targets[] => {
        split ??= Array.from(Map.groupBy(group, (it) => model.sentBy(it).join()).values(), merged);
        return split;
      };
      const [first = 0] = group;
      return { change: changeOf(first), phase: phaseOf(first), ...merged(group), bySent };
    });
  }

  private closuresOf({ phase, states, inbox, signatures }: ClosureInput): Closure[] {
    const id = this.inputs.intern([phase, states, inbox, signatures]);
    this.memo[id] ??= [];
    return this.memo[id];
  }

  private effectOf(auxiliary: number, change: number): Effect {
    const after = this.model.transitions.auxiliary.after(auxiliary, change);
    return after === IMPOSSIBLE ? "impossible" : after === auxiliary ? "idle" : "effective";
  }
}
