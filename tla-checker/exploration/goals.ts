/** Compiles invariants and properties into predicates on states and steps. */
import { newContext } from "../evaluator/compiler.ts";
import { type Context, compile } from "../evaluator/context.ts";
import type { Machine, TlaState } from "../evaluator/machine.ts";
import { dependence } from "../scopes/dependence.ts";
import type { Linker } from "../scopes/linker.ts";
import type { Scope } from "../scopes/scope.ts";
import { run } from "../standard/index.ts";
import { type Expression, TlaError } from "../syntax/tree.ts";
import type { TemporalFormula } from "../temporal/formula.ts";
import { EvaluationError, truth, type Value } from "../values/index.ts";
import { GoalCache } from "./memoise.ts";
import { soleVariableOf } from "./read-set.ts";
import { compileRecheck } from "./recheck.ts";
import type { Condition, Formula, Goal, SafetyFormula } from "./temporal.ts";

/** A state predicate to check. */
export interface StateGoal {
  readonly name: string;
  /** `before` is a state where it is known to hold, ideally a similar one, or null. */
  readonly holds: (state: TlaState, before: TlaState | null) => boolean;
}

/** An action property to check. */
export interface StepGoal {
  readonly name: string;
  readonly holds: (before: TlaState, after: TlaState) => boolean;
}

/** A safety property that no single state or step decides, such as `P => []Q`. */
export interface MonitoredGoal {
  readonly name: string;
  readonly demand: SafetyFormula<StateGoal, StepGoal>;
}

/** A property that only an infinite behaviour may violate. */
export interface LivenessGoal {
  readonly name: string;
  readonly demand: TemporalFormula<StateGoal, StepGoal>;
}

export function isEvaluationError(error: unknown): boolean {
  return error instanceof EvaluationError || error instanceof RangeError;
}

export class GoalCompiler {
  readonly machine: Machine;
  readonly linker: Linker;

  constructor(machine: Machine, linker: Linker) {
    this.machine = machine;
    this.linker = linker;
  }

  context(scope: Scope, mode: Partial<Context> = {}): Context {
    return newContext(this.machine, this.linker, scope, mode);
  }

  /** A closure that evaluates `goal`. After an error it evaluates it again, to locate the error. */
  evaluator({ expression, scope }: Goal, mode: Partial<Context> = {}): () => Value {
    const c = this.context(scope, mode);
    const evaluate = compile(expression, c);
    const frame = c.routine.frame(null);
    return () => {
      try {
        return evaluate(frame);
      } catch (error) {
        if (!isEvaluationError(error)) throw error;
        const traced = this.context(scope, { ...mode, traced: true });
        compile(expression, traced)(traced.routine.frame(null));
        throw error;
      }
    };
  }

  test(goal: Goal, what: string, mode: Partial<Context> = {}): () => boolean {
    const evaluate = this.evaluator(goal, mode);
    return () => {
      const value = evaluate();
      if (typeof value === "boolean") return value;
      try {
        return truth(value, what);
      } catch (error) {
        throw new TlaError((error as Error).message, goal.expression.at);
      }
    };
  }

  state(name: string, goal: Goal, polarity = true): StateGoal {
    const test = this.test(goal, name);
    const { machine } = this;
    const c = this.context(goal.scope);
    const recheck = polarity ? compileRecheck(goal.expression, c) : test;
    const frame = c.routine.frame(null);
    const holds = (state: TlaState, before: TlaState | null): boolean => {
      machine.current = state as Value[];
      if (before === null) return test() === polarity;
      machine.before = before;
      try {
        return recheck(frame) === polarity;
      } catch (error) {
        if (!isEvaluationError(error)) throw error;
        return test() === polarity;
      }
    };
    return { name, holds };
  }

  step(name: string, goal: Goal, polarity = true): StepGoal {
    const test = this.test(goal, name);
    const { machine } = this;
    const holds = (before: TlaState, after: TlaState): boolean => {
      machine.current = before as Value[];
      machine.next = after as Value[];
      machine.unassigned = 0;
      // A step belongs to the state before it.
      run.level -= 1;
      const result = test() === polarity;
      run.level += 1;
      return result;
    };
    return { name, holds };
  }

  /** As `state`, memoised where that saves time. */
  invariant(name: string, goal: Goal, polarity = true): StateGoal {
    const { holds } = this.state(name, goal, polarity);
    const cache = this.cacheFor(goal);
    if (cache === null) return { name, holds };
    return {
      name,
      holds: (state, before) => cache.holds(state, state, () => holds(state, before)),
    };
  }

  /** As `step`, memoised where that saves time. */
  actionProperty(name: string, goal: Goal, polarity: boolean): StepGoal {
    const { holds } = this.step(name, goal, polarity);
    const cache = this.cacheFor(goal);
    if (cache === null) return { name, holds };
    return {
      name,
      holds: (before, after) => cache.holds(before, after, () => holds(before, after)),
    };
  }

  private cacheFor({ expression, scope }: Goal): GoalCache | null {
    if (this.machine.variables.length < 2) return null;
    const variable = soleVariableOf(expression, this.context(scope));
    return variable === null ? null : new GoalCache(variable);
  }

  /** Compiles the conditions of a temporal formula. */
  formula(name: string, formula: Formula): LivenessGoal["demand"] {
    switch (formula.kind) {
      case "state":
        return this.stateFormula(name, formula.condition);
      case "step":
      case "steps": {
        const { expression, scope, polarity } = formula.condition;
        const condition = this.step(
          name,
          { expression: subscriptFirst(expression), scope },
          polarity,
        );
        return { kind: formula.kind, condition };
      }
      case "always":
      case "eventually":
        return { kind: formula.kind, demand: this.formula(name, formula.demand) };
      default:
        return { kind: formula.kind, parts: formula.parts.map((it) => this.formula(name, it)) };
    }
  }

  /** A constant is decided at once: `i # 1 => SF_v(A(i))` is then plain fairness, or TRUE. */
  private stateFormula(name: string, condition: Condition): LivenessGoal["demand"] {
    const { expression, scope, polarity } = condition;
    const test = this.test(condition, name);
    try {
      if (dependence(expression, scope) === 0) {
        return { kind: test() === polarity ? "and" : "or", parts: [] };
      }
    } catch (error) {
      // It is an error only if the search asks for its value.
      if (!(error instanceof TlaError)) throw error;
    }
    const holds = (state: TlaState): boolean => {
      this.machine.current = state as Value[];
      return test() === polarity;
    };
    return { kind: "state", condition: { name, holds } };
  }
}

/** `[A]_v` or `<<A>>_v`, so that A is not evaluated on a step that leaves v unchanged. */
function subscriptFirst(e: Expression): Expression {
  if (e.kind !== "square-action" && e.kind !== "angle-action") return e;
  const { action, at } = e;
  const same: Expression = { kind: "unchanged", operand: e.subscript, at };
  if (e.kind === "square-action") return { kind: "or", operands: [same, action], at };
  const changed: Expression = { kind: "apply", instance: [], name: "~", arguments: [same], at };
  return { kind: "and", operands: [changed, action], at };
}
