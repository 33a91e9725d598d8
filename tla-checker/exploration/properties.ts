/** The invariants and properties of a configuration, as goals. Unknown forms are refused. */
import { withLocation } from "../evaluator/context.ts";
import { dependence, STATE } from "../scopes/dependence.ts";
import type { Scope } from "../scopes/scope.ts";
import type { ConfigName, ModelConfig } from "../syntax/config.ts";
import { type Quantifier, TlaError } from "../syntax/tree.ts";
import {
  type GoalCompiler,
  isEvaluationError,
  type LivenessGoal,
  type MonitoredGoal,
  type StateGoal,
  type StepGoal,
} from "./goals.ts";
import { choicesIn, choicesOf } from "./split.ts";
import {
  type Condition,
  type Formula,
  type FormulaContext,
  type Goal,
  isAction,
  type SafetyPart,
  safetyPart,
  type UncheckedFormula,
  wholeFormula,
} from "./temporal.ts";

/** What `withoutLiveness` left out of a property. */
export interface LeftOut {
  readonly name: string;
  readonly what: readonly string[];
}

/** The invariants and properties of a model, by how they are checked. */
export interface TlaProperties {
  readonly invariants: readonly StateGoal[];
  /** The parts of properties that constrain initial states. */
  readonly initialGoals: readonly StateGoal[];
  /** The parts of properties that constrain every step. */
  readonly stepGoals: readonly StepGoal[];
  /** The parts of properties that depend on the path to a state, such as `P => []Q`. */
  readonly lastingGoals: readonly MonitoredGoal[];
  /** The parts of properties that need a search for fair cycles. */
  readonly livenessGoals?: readonly LivenessGoal[];
  /** What the specification says besides `Init` and `[][Next]_v`, if a property depends on it. */
  readonly fairness?: LivenessGoal["demand"];
  /** Properties whose liveness part was skipped, with its operators. */
  readonly leftOut: readonly LeftOut[];
}

export function propertiesOf(
  config: ModelConfig,
  goalOf: (named: ConfigName) => Goal,
  goals: GoalCompiler,
  withoutLiveness: boolean,
): TlaProperties {
  const context = formulaContext(goals);
  const properties = config.properties.map((named) => {
    const { name } = named;
    const goal = goalOf(named);
    return { name, goal, part: checkedSafetyPart(name, goal, context) };
  });
  const parts = <T>(pick: (part: SafetyPart) => readonly T[]) =>
    properties.flatMap(({ name, part }) => pick(part).map((goal) => ({ name, goal })));
  const state = ({ name, goal }: { name: string; goal: Condition }) =>
    goals.invariant(name, goal, goal.polarity);
  const lively = properties.filter(({ part }) => part.liveness.length > 0);
  const livenessGoals = (withoutLiveness ? [] : lively).flatMap(({ name, goal }) => {
    const { live, unsupported } = wholeFormula(goal, context);
    refuseUnsupported(`property ${name} cannot be checked`, unsupported);
    return live.length === 0 ? [] : [{ name, demand: goals.formula(name, all(live)) }];
  });
  const lastingGoals = parts(({ monitored }) => monitored).map(({ name, goal }) => {
    return { name, demand: goals.formula(name, goal) as MonitoredGoal["demand"] };
  });
  const { specification, symmetry } = config;
  const [live] = livenessGoals;
  if (live !== undefined && symmetry !== null) {
    const why = "a cycle modulo SYMMETRY need not be a cycle. Remove it, or use --without-liveness";
    throw new TlaError(`property ${live.name} cannot be checked: ${why}`, symmetry.at);
  }
  const needsFairness = !withoutLiveness && livenessGoals.length + lastingGoals.length > 0;
  return {
    invariants: [
      ...config.invariants.map((named) => goals.invariant(named.name, goalOf(named))),
      ...parts(({ always }) => always).map(state),
    ],
    initialGoals: parts(({ initial }) => initial).map(state),
    stepGoals: parts(({ steps }) => steps).map(({ name, goal }) =>
      goals.actionProperty(name, goal, goal.polarity),
    ),
    lastingGoals,
    livenessGoals,
    ...(needsFairness && specification !== null
      ? fairnessOf(specification.name, goalOf(specification), goals, live !== undefined)
      : {}),
    leftOut: (withoutLiveness ? lively : []).map(({ name, part }) => {
      return { name, what: part.liveness.map(({ what }) => what) };
    }),
  };
}

/** The conjuncts of the specification that the search for states does not obey. */
function fairnessOf(
  name: string,
  specification: Goal,
  goals: GoalCompiler,
  isStrict: boolean,
): Pick<TlaProperties, "fairness"> {
  const context = formulaContext(goals);
  const { live, unsupported } = wholeFormula(specification, context);
  if (isStrict) refuseUnsupported(`liveness cannot be checked under ${name}`, unsupported);
  const conjuncts = [...safetyPart(specification, context).monitored, ...live];
  return conjuncts.length === 0 ? {} : { fairness: goals.formula(name, all(conjuncts)) };
}

function all(parts: readonly Formula[]): Formula {
  return { kind: "and", parts };
}

function checkedSafetyPart(name: string, goal: Goal, context: FormulaContext): SafetyPart {
  const part = safetyPart(goal, context);
  refuseUnsupported(`property ${name} cannot be checked`, part.unsupported);
  const action = part.initial.find((it) => isAction(it, context.linker));
  if (action === undefined) return part;
  const message = `property ${name} speaks of one step: write [][...]_v to check every step`;
  throw new TlaError(message, action.expression.at);
}

function refuseUnsupported(subject: string, [first]: readonly UncheckedFormula[]): void {
  if (first !== undefined) throw new TlaError(`${subject}: it has ${first.what}`, first.at);
}

export function formulaContext(goals: GoalCompiler): FormulaContext {
  const instances: FormulaContext["instances"] = (quantifier, scope) => {
    try {
      const choices =
        choicesOf(quantifier, goals.context(scope)) ??
        choicesWithoutState(quantifier, scope, goals);
      return choices?.map((c) => c.scope) ?? null;
    } catch (error) {
      throw withLocation(error, quantifier.at);
    }
  };
  return { linker: goals.linker, instances };
}

/** A RECURSIVE operator counts as reading the state. Whether it does shows when there is none. */
function choicesWithoutState(
  quantifier: Quantifier,
  scope: Scope,
  goals: GoalCompiler,
): ReturnType<typeof choicesOf> {
  if (quantifier.bounds.some(({ set }) => (dependence(set, scope) & ~STATE) !== 0)) return null;
  goals.machine.current = goals.machine.variables.map(() => undefined);
  try {
    return choicesIn(quantifier, goals.context(scope, { initial: true }));
  } catch (error) {
    if (isEvaluationError(error)) return null;
    throw error;
  }
}
