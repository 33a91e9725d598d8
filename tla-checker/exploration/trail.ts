/**
 * The trail: a fingerprint and a parent pointer for each visited state. A counterexample is
 * reconstructed by replaying the steps.
 */
import { Int32List } from "../../lib/tables/growable.ts";
import type { TlaState } from "../evaluator/machine.ts";
import { run } from "../standard/index.ts";
import type { Fingerprint } from "./fingerprint.ts";
import type { TlaAction, TlaModel } from "./model.ts";

/** A state of a behaviour; `action` led to it, and is null for the initial state. */
export interface TraceStep {
  readonly action: TlaAction | null;
  readonly state: TlaState;
}

export class Trail {
  /** The number of the state whose steps are being taken; -1 while there is none. */
  parent = -1;
  /** The state that is being checked, if it is another one. */
  checked: TraceStep | null = null;

  private readonly model: TlaModel;
  private readonly fingerprint: (state: TlaState) => Fingerprint;
  private readonly lows = new Int32List();
  private readonly highs = new Int32List();
  private readonly parents = new Int32List();

  constructor(model: TlaModel, fingerprint = model.fingerprint) {
    this.model = model;
    this.fingerprint = fingerprint;
  }

  /** Numbers a state that was reached from `parent`, in ascending order from 0. */
  add({ low, high }: Fingerprint): void {
    this.lows.push(low);
    this.highs.push(high);
    this.parents.push(this.parent);
  }

  /** The behaviour up to the state that is being checked. */
  soFar(): readonly TraceStep[] {
    const ids: number[] = [];
    for (let at = this.parent; at !== -1; at = this.parents.data[at] as number) ids.unshift(at);
    const steps: TraceStep[] = [];
    const { checked } = this;
    for (const at of ids) {
      const last = steps.at(-1);
      const level = steps.length;
      const isIt = (state: TlaState): boolean => {
        run.level = level + 1;
        const { low, high } = this.fingerprint(state);
        return low === this.lows.data[at] && high === this.highs.data[at];
      };
      run.level = level;
      steps.push(
        last === undefined ? this.findInitial(isIt) : this.findSuccessor(last, level, isIt),
      );
    }
    return checked === null ? steps : [...steps, checked];
  }

  private findInitial(isIt: (state: TlaState) => boolean): TraceStep {
    return { action: null, state: allInitial(this.model).find(isIt) as TlaState };
  }

  private findSuccessor(
    { state }: TraceStep,
    level: number,
    isIt: (state: TlaState) => boolean,
  ): TraceStep {
    for (const step of stepsFrom(this.model, state, level)) if (isIt(step.state)) return step;
    throw new Error("a visited state is not where it was found");
  }
}

/** The steps from a state at `level`. While one is looked at, the level is one more. */
export function* stepsFrom(model: TlaModel, before: TlaState, level: number): Generator<TraceStep> {
  for (const action of model.actions) {
    const steps: TraceStep[] = [];
    run.level = level;
    action.successors(before, (state) => steps.push({ action, state }) < 0);
    run.level = level + 1;
    yield* steps;
  }
}

/** Collected first, because evaluating properties would disturb the enumeration. */
export function allInitial(model: TlaModel): readonly TlaState[] {
  const states: TlaState[] = [];
  if (model.variables.length === 0) return states;
  model.initialStates((state) => {
    states.push(state);
    return false;
  });
  return states;
}
