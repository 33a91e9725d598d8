/** One random walk. Every state and step that it generates is checked as a search checks it. */
import type { TlaState } from "../evaluator/machine.ts";
import { run } from "../standard/index.ts";
import type { Value } from "../values/index.ts";
import { isSameValue } from "../values/index.ts";
import type { TlaViolation } from "./explore.ts";
import type { TlaAction, TlaModel } from "./model.ts";
import { SwarmOrder } from "./swarm.ts";
import type { TraceStep } from "./trail.ts";
import { WitnessTracker } from "./witnesses.ts";

export class Walk {
  /** The behaviour so far. After a violation or an error, it ends in the offending state. */
  readonly trace: TraceStep[];
  readonly witnesses: WitnessTracker;
  violation: TlaViolation | null = null;
  private readonly model: TlaModel;
  private readonly order: SwarmOrder;

  constructor(model: TlaModel, initial: TlaState, random: () => number) {
    this.model = model;
    this.order = new SwarmOrder(random);
    this.witnesses = new WitnessTracker(model.witnesses);
    this.trace = [{ action: null, state: initial }];
  }

  /** Checks the initial state. False if the walk cannot go on from there. */
  begin(): boolean {
    const { state } = this.trace[0] as TraceStep;
    run.level = 1;
    const broken = this.model.initialGoals.find(({ holds }) => !holds(state, null));
    return broken === undefined ? this.admits(null, state) : this.fail("property", broken.name);
  }

  /** Takes a step that changes the state, within the constraints. Null if the walk is over. */
  step(): TlaAction | null {
    const { model, trace, order } = this;
    const { state } = trace.at(-1) as TraceStep;
    let isStuck = true;
    run.level = trace.length;
    for (const action of order.disjuncts(model.actions)) {
      const take = (after: TlaState): boolean => {
        isStuck = false;
        run.level = trace.push({ action, state: after });
        const isTaken = this.admits(state, after) && !isStuttering(state, after);
        if (isTaken || this.violation !== null) return true;
        trace.pop();
        run.level = trace.length;
        return false;
      };
      if (action.successors(state, take, order)) return this.violation === null ? action : null;
    }
    if (isStuck && model.checksDeadlock) this.fail("deadlock", "deadlock");
    return null;
  }

  /** Whether `after` violates nothing and is within the constraints. */
  private admits(before: TlaState | null, after: TlaState): boolean {
    const { model } = this;
    const isInside = model.isInside(before, after);
    const invariant = model.invariants.find(({ holds }) => !holds(after, before));
    if (invariant) return this.fail("invariant", invariant.name);
    const property = before && model.stepGoals.find(({ holds }) => !holds(before, after));
    if (property) return this.fail("property", property.name);
    if (isInside) this.witnesses.observe(before, after);
    return isInside;
  }

  private fail(kind: TlaViolation["kind"], name: string): false {
    this.violation = { kind, name, trace: this.trace, error: null };
    return false;
  }
}

function isStuttering(before: TlaState, after: TlaState): boolean {
  return before.every((value, i) => isSameValue(value, after[i] as Value));
}
