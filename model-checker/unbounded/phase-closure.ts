/** The local fixed point: all that one process can do within its phase, and the moves out of it. */
import { Tuples } from "../../lib/tables/tuples.ts";
import { EMPTY_SET, IMPOSSIBLE, NO_CHANGE } from "../engine/layout.ts";
import type { Inboxes, MonotonicModel } from "./monotonic-model.ts";
import { type Outcome, Outcomes, SAME } from "./outcomes.ts";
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
  private readonly outcomes: Outcomes;
  private readonly inputs = new Tuples();
  private readonly memo: Closure[][] = [];

  constructor(model: MonotonicModel, partition: Partition) {
    this.model = model;
    this.partition = partition;
    this.outcomes = new Outcomes(model);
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
    const leaving: Outcome[] = [];
    const effects = new Map<number, Effect>();
    const findings = new Set<number>();
    let isViolated = false;
    const follow = (outcome: Outcome): void => {
      const { target, change, findings: found } = outcome;
      const effect = change === NO_CHANGE ? "idle" : this.effectOf(auxiliary, change);
      if (change !== NO_CHANGE) effects.set(change, effect);
      if (effect === "impossible") return;
      if (found !== EMPTY_SET) findings.add(found);
      isViolated ||= transitions.evaluator.violations[found] !== null;
      if (effect === "effective" || (target !== SAME && partition.phaseOf(target) !== phase)) {
        leaving.push(outcome);
        return;
      }
      if (target !== SAME) states.add(target);
      sent.add(outcome.packets);
    };
    this.outcomes.beginRound();
    let count = 0;
    for (const state of states) {
      this.outcomes.forEach(state, inbox, signatures, follow);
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
      sent: this.sentBy(sent),
      exits: this.exitsOf(leaving, effects),
      findings: [...findings],
      effects: [...effects],
    };
    this.closuresOf(input).push(closure);
    const closed = { ...input, states: closure.states };
    if (closed.states !== input.states) this.closuresOf(closed).push(closure);
    return closure;
  }

  private exitsOf(all: readonly Outcome[], effects: ReadonlyMap<number, Effect>): readonly Exit[] {
    const { model, partition } = this;
    const changeOf = ({ change }: Outcome): number =>
      effects.get(change) === "effective" ? change : NO_CHANGE;
    const phaseOf = ({ target }: Outcome): number => partition.phaseOf(target);
    const merged = (some: readonly Outcome[]): Targets => ({
      states: model.sets.intern(some.map(({ target }) => target)),
      sent: this.sentBy(some.map(({ packets }) => packets)),
    });
    const groups = Map.groupBy(all, (it) => changeOf(it) * 2 ** 26 + phaseOf(it));
    return Array.from(groups.values(), (group): Exit => {
      let split: readonly Targets[] | undefined;
      const bySent = (): readonly Targets[] => {
        split ??= Array.from(Map.groupBy(group, ({ packets }) => packets).values(), merged);
        return split;
      };
      const first = group[0] as Outcome;
      return { change: changeOf(first), phase: phaseOf(first), ...merged(group), bySent };
    });
  }

  /** The union of some sets of packets, by receiver. */
  private sentBy(sets: Iterable<number>): Inboxes {
    return this.model.sortedByReceiver(this.model.sets.unionOf(sets));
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
