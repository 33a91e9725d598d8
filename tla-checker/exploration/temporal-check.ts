/**
 * Checks the properties that no single state or step decides, on the graph that a search records.
 * A state that is not expanded yet can only stutter there. ENABLED does not depend on the graph,
 * so a fair behaviour of a part of it is one of the specification.
 */
import type { TlaState } from "../evaluator/machine.ts";
import { run } from "../standard/index.ts";
import { TlaError } from "../syntax/tree.ts";
import { FormulaTooLarge } from "../temporal/automaton.ts";
import { type CompiledFormula, type Ltl, NormalForms, partsOf } from "../temporal/formula.ts";
import { holdsOn } from "../temporal/lasso-check.ts";
import { BehaviourSearch, type StepLasso } from "../temporal/search.ts";
import { StateGraph } from "../temporal/state-graph.ts";
import { isSameValue, type Value } from "../values/index.ts";
import type { TlaAction, TlaModel } from "./model.ts";
import { stepsFrom, type TraceStep } from "./trail.ts";

/** How an infinite counterexample goes on after the last state of its trace. */
export interface TlaLoop {
  /** The number of the state that comes next, from 1. */
  readonly backTo: number;
  /** Null: the behaviour stutters in its last state for ever. */
  readonly action: TlaAction | null;
  /** Whether that step leads to a state that only the VIEW takes for the earlier one. */
  readonly isUpToView: boolean;
}

/** What a verdict on temporal properties rests on. */
export interface LivenessResult {
  /** False: the properties hold vacuously. Null: none of them rests on fairness. */
  readonly hasFairBehaviour: boolean | null;
  /** States with a step that a constraint excludes. Behaviours that take it were not checked. */
  readonly cutOff: number;
}

export interface TemporalViolation {
  readonly name: string;
  readonly trace: readonly TraceStep[];
  /** Absent if the trace violates the property, whatever follows. */
  readonly loop?: TlaLoop;
  readonly mayBeUnfair?: true;
}

interface TemporalGoal {
  readonly name: string;
  readonly demand: CompiledFormula;
  readonly isSafety: boolean;
}

/** A cycle is first looked for after so many states, and again whenever they have multiplied. */
const FIRST_CHECK = 1 << 14;
const GROWTH = 8;
/** Under fairness, a violation of a safety property is first looked for after so many states. */
const FIRST_PREFIX = 1 << 10;
const TRUE: CompiledFormula = { kind: "and", parts: [] };

export class TemporalCheck {
  readonly graph: StateGraph;
  private readonly model: TlaModel;
  private readonly goals: readonly TemporalGoal[];
  private readonly forms = new NormalForms();
  private readonly search: BehaviourSearch;
  private readonly fairness: Ltl;
  private readonly isFair: boolean;
  private due = 1;
  /** Whether a property holds only by the fairness of the specification, if it holds. */
  private restsOnFairness: boolean;

  /** Null if the model has no such property. */
  static of(model: TlaModel): TemporalCheck | null {
    const goals = [
      ...model.lastingGoals.map((goal) => ({ ...goal, isSafety: true })),
      ...(model.livenessGoals ?? []).map((goal) => ({ ...goal, isSafety: false })),
    ];
    return goals.length === 0 ? null : new TemporalCheck(model, goals);
  }

  private constructor(model: TlaModel, goals: readonly TemporalGoal[]) {
    this.model = model;
    this.goals = goals;
    this.restsOnFairness = goals.some(({ isSafety }) => !isSafety);
    this.graph = new StateGraph((model.reductions ?? []).length > 0);
    this.search = new BehaviourSearch(this.graph, this.forms);
    this.fairness = this.forms.of(model.fairness ?? TRUE, true);
    this.isFair = partsOf(this.fairness, "and").length > 0;
  }

  get isDue(): boolean {
    return this.graph.expanded >= this.due;
  }

  /** A violation in the graph so far, or null. `isLast`: the search ends here. */
  *violation(isLast: boolean): Generator<void, TemporalViolation | null> {
    const { expanded } = this.graph;
    this.due = expanded * (expanded < FIRST_CHECK ? 2 : GROWTH);
    for (const goal of this.goals) {
      const first = goal.isSafety ? (this.isFair ? FIRST_PREFIX : 0) : FIRST_CHECK;
      if (!isLast && expanded < first) continue;
      const found = yield* sliced(`property ${goal.name}`, this.violationOf(goal, isLast));
      if (found !== null) return found;
    }
    return null;
  }

  *result(): Generator<void, LivenessResult> {
    const hasFairBehaviour = this.restsOnFairness
      ? yield* sliced("the specification", this.search.isSatisfiable(this.fairness))
      : null;
    return { hasFairBehaviour, cutOff: this.graph.cutOff.length };
  }

  /** The step, or the stuttering step of the state, on which an evaluation failed; or null. */
  failedStep(): { readonly source: number; readonly step: TraceStep | null } | null {
    const { graph } = this;
    const step = graph.evaluating;
    if (step === null) return null;
    const source = graph.sourceOf(step);
    return {
      source,
      step: step < 0 ? null : this.replayed(graph.states[source] as TlaState, step),
    };
  }

  private *violationOf(
    goal: TemporalGoal,
    isLast: boolean,
  ): Generator<void, TemporalViolation | null> {
    const { graph, search } = this;
    const negation = this.forms.of(goal.demand, false);
    const prefix = goal.isSafety ? yield* search.prefix(negation) : null;
    if (goal.isSafety && prefix === null) return null;
    // Fairness that is not machine closed may exclude every behaviour with this prefix.
    const isClosed = prefix !== null && (yield* search.isMachineClosed(this.fairness));
    if (isClosed && (!this.isFair || graph.isWhole)) return this.confirmed(goal, prefix, false);
    this.restsOnFairness = true;
    const lasso = yield* this.fairLasso(negation);
    if (lasso !== null) return this.confirmed(goal, isClosed ? prefix : lasso, !isClosed);
    if (prefix === null || graph.isWhole) return null;
    if (!isLast && !(isClosed && graph.expanded >= FIRST_CHECK)) return null;
    return { ...this.confirmed(goal, prefix, false), mayBeUnfair: true };
  }

  /** A fair behaviour that satisfies `formula`, or null. */
  private *fairLasso(formula: Ltl): Generator<void, StepLasso | null> {
    for (const branch of partsOf(formula, "or")) {
      const lasso = yield* this.search.lasso(this.forms.joined("and", [branch, this.fairness]));
      if (lasso !== null) return lasso;
    }
    return null;
  }

  /** Takes the steps again from the initial state, and evaluates the formulas on them. */
  private confirmed(
    { name, demand }: TemporalGoal,
    { root, stem, cycle }: StepLasso,
    isInfinite: boolean,
  ): TemporalViolation {
    const trace: TraceStep[] = [{ action: null, state: this.graph.states[root] as TlaState }];
    const last = (): TlaState => (trace.at(-1) as TraceStep).state;
    for (const step of [...stem, ...cycle]) {
      trace.push(this.replayed(last(), step, trace.length) ?? this.unconfirmed(name));
    }
    if (cycle.length === 0) trace.push({ action: null, state: last() });
    const lasso = { states: trace.map(({ state }) => state), loop: stem.length };
    const isFair = !isInfinite || holdsOn(this.model.fairness ?? TRUE, lasso);
    if (!isFair || holdsOn(demand, lasso)) this.unconfirmed(name);
    const { action, state } = trace.pop() as TraceStep;
    if (!isInfinite) return { name, trace };
    const isUpToView = !isSameState(state, lasso.states[lasso.loop] as TlaState);
    return { name, trace, loop: { backTo: stem.length + 1, action, isUpToView } };
  }

  /** A step of the specification from `before` that does what `step` of the graph does, or null. */
  private replayed(before: TlaState, step: number, level = 1): TraceStep | null {
    const { model } = this;
    const wanted = this.graph.successorOf(step);
    const candidates = [...stepsFrom(model, before, level)];
    const { low, high } = model.fingerprint(wanted);
    const found =
      candidates.find(({ state }) => isSameState(state, wanted)) ??
      candidates.find(({ state }) => {
        const other = model.fingerprint(state);
        return other.low === low && other.high === high;
      });
    run.level = Number.NaN;
    return found ?? null;
  }

  private unconfirmed(name: string): never {
    const [reduction] = this.model.reductions ?? [];
    if (reduction === undefined) throw new Error(`the counterexample to ${name} does not hold up`);
    const why = `${reduction} merges states that the specification or the property tells apart`;
    throw new TlaError(`property ${name} cannot be checked: ${why}`, null);
  }
}

/** A path of the product is not the shortest to its state, so `TLCGet("level")` has no value. */
function* sliced<T>(subject: string, work: Generator<void, T>): Generator<void, T> {
  try {
    for (;;) {
      run.level = Number.NaN;
      const slice = work.next();
      if (slice.done === true) return slice.value;
      yield;
    }
  } catch (error) {
    if (!(error instanceof FormulaTooLarge)) throw error;
    throw new TlaError(`${subject} is too large to check: ${error.message}`, null);
  }
}

function isSameState(a: TlaState, b: TlaState): boolean {
  return a.every((value, i) => isSameValue(value, b[i] as Value));
}
