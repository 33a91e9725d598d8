/**
 * Reads a temporal formula, and splits it by how each part is checked. Specifying Systems §8.1.
 * Its safety part is what a finite behaviour can violate: the formula with TRUE for each `<>`.
 */

import { ACTION, dependence, TEMPORAL, withPlaceholders } from "../scopes/dependence.ts";
import { LET, type Linker } from "../scopes/linker.ts";
import { type Apply, type Argument, argumentMeaning, resolve } from "../scopes/resolve.ts";
import { type Meaning, Scope } from "../scopes/scope.ts";
import { partsOf } from "../syntax/parts.ts";
import type { Expression, ExpressionOf, Parameter, Quantifier, Span } from "../syntax/tree.ts";
import type { TemporalFormula } from "../temporal/formula.ts";

/** A formula with the scope it is written in. */
export interface Goal {
  readonly expression: Expression;
  readonly scope: Scope;
}

/** A safety formula. `State` and `Step` are the types of its state predicates and actions. */
export type SafetyFormula<State, Step> =
  /** Holds in the first state. */
  | { readonly kind: "state"; readonly condition: State }
  /** Holds for every step. */
  | { readonly kind: "steps"; readonly condition: Step }
  /** Holds for every suffix of the behaviour. */
  | { readonly kind: "always"; readonly demand: SafetyFormula<State, Step> }
  | { readonly kind: "and" | "or"; readonly parts: readonly SafetyFormula<State, Step>[] };

/** A condition, which is negated if `polarity` is false. */
export interface Condition extends Goal {
  readonly polarity: boolean;
}

export type Formula = TemporalFormula<Condition, Condition>;

/** An unchecked subformula: its description and location. */
export interface UncheckedFormula {
  readonly what: string;
  readonly at: Span;
}

/** A temporal formula, split by how each part is checked. */
export interface SafetyPart {
  /** True of the first state. */
  readonly initial: Condition[];
  /** True of every state. */
  readonly always: Condition[];
  /** `[A]_v` of every step: the expression is the square action. */
  readonly steps: Condition[];
  /** Formulas that depend on the path to a state: `P => []Q`. */
  readonly monitored: Formula[];
  /** Subformulas that no finite behaviour can violate. */
  readonly liveness: readonly UncheckedFormula[];
  /** Safety subformulas that the checker does not support. */
  readonly unsupported: readonly UncheckedFormula[];
}

export interface FormulaContext {
  readonly linker: Linker;
  /**
   * The scope for each way to choose values for the bound names of a quantifier. Null where its
   * sets depend on the state or are infinite.
   */
  readonly instances: (quantifier: Quantifier, scope: Scope) => readonly Scope[] | null;
}

export function safetyPart(goal: Goal, reader: FormulaContext): SafetyPart {
  const splitter = new FormulaReader(reader, false);
  const part = {
    initial: [] as Condition[],
    always: [] as Condition[],
    steps: [] as Condition[],
    monitored: [] as Formula[],
  };
  const sort = (demand: Formula): void => {
    if (demand.kind === "and") demand.parts.forEach(sort);
    else if (demand.kind === "state") part.initial.push(demand.condition);
    else if (demand.kind === "steps" && allowsStuttering(demand.condition))
      part.steps.push(demand.condition);
    else if (demand.kind === "always" && demand.demand.kind === "state") {
      part.always.push(demand.demand.condition);
    } else part.monitored.push(demand);
  };
  sort(splitter.demand(goal, true));
  const { liveness, unsupported } = splitter;
  return { ...part, liveness: [...liveness.values()], unsupported: [...unsupported.values()] };
}

/** `[A]_v` or `~<<A>>_v`. Any other action must be evaluated on stuttering steps too. */
function allowsStuttering({ expression, polarity }: Condition): boolean {
  return expression.kind === (polarity ? "square-action" : "angle-action");
}

/** Whether a formula reads the next state. `dependence` also counts what only ENABLED gets. */
export function isAction(goal: Goal, linker: Linker): boolean {
  const { expression: e, scope } = goal;
  if ((dependence(e, scope) & ACTION) === 0) return false;
  const named = e.kind === "let" ? bodyOf(e, scope, linker) : definedBy(goal);
  if (named !== null) return isAction(named, linker);
  if (["prime", "unchanged", "square-action", "angle-action"].includes(e.kind)) return true;
  if (e.kind === "apply" && (e.name === "\\cdot" || resolve(e, scope)?.kind === "definition")) {
    return true;
  }
  return partsOf(e).some(({ expression, bound }) =>
    isAction({ expression, scope: withPlaceholders(scope, bound) }, linker),
  );
}

function bodyOf(e: ExpressionOf<"let">, scope: Scope, linker: Linker): Goal {
  const inner = new Scope(scope);
  linker.readUnits(e.definitions, inner, LET, null);
  return { expression: e.body, scope: inner };
}

/** A formula with its liveness. */
export interface WholeFormula {
  /** The conjuncts that have a `<>` in them. */
  readonly live: readonly Formula[];
  readonly unsupported: readonly UncheckedFormula[];
}

export function wholeFormula(goal: Goal, context: FormulaContext): WholeFormula {
  const reader = new FormulaReader(context, true);
  const live = conjunctsOf(reader.demand(goal, true)).filter(hasEventually);
  return { live, unsupported: [...reader.unsupported.values()] };
}

function conjunctsOf(formula: Formula): readonly Formula[] {
  return formula.kind === "and" ? formula.parts.flatMap(conjunctsOf) : [formula];
}

function hasEventually(formula: Formula): boolean {
  if (formula.kind === "always") return hasEventually(formula.demand);
  return formula.kind === "eventually" || ("parts" in formula && formula.parts.some(hasEventually));
}

/** TRUE, as the empty conjunction. */
const TRUE: Formula = { kind: "and", parts: [] };

function joined(kind: "and" | "or", parts: readonly Formula[]): Formula {
  if (kind === "or" && parts.some((part) => part === TRUE)) return TRUE;
  const left = kind === "and" ? parts.filter((part) => part !== TRUE) : parts;
  if (left.length === 0 && kind === "and") return TRUE;
  return left.length === 1 ? (left[0] as Formula) : { kind, parts: left };
}

/** `[]` distributes over a conjunction. */
function always(demand: Formula): Formula {
  if (demand.kind === "and") return joined("and", demand.parts.map(always));
  return demand.kind === "always" || demand.kind === "steps" ? demand : { kind: "always", demand };
}

function eventually(demand: Formula): Formula {
  return { kind: "eventually", demand };
}

/**
 * WF_v(A) is `[]<>(~ENABLED <<A>>_v \/ <<A>>_v)`, and SF_v(A) is
 * `<>[]~ENABLED <<A>>_v \/ []<><<A>>_v`. Specifying Systems §8.4 and §8.6.
 */
function fairness(e: ExpressionOf<"fairness">, scope: Scope, polarity: boolean): Formula {
  const { action, subscript, at } = e;
  const angle: Expression = { kind: "angle-action", action, subscript, at };
  const enabled: Expression = { kind: "enabled", operand: angle, at };
  const taken: Formula = { kind: "step", condition: { expression: angle, scope, polarity } };
  const condition = { expression: enabled, scope, polarity: !polarity };
  const disabled: Formula = { kind: "state", condition };
  const [outer, inner] = polarity ? [always, eventually] : [eventually, always];
  const junction = polarity ? "or" : "and";
  if (e.strength === "WF") return outer(inner(joined(junction, [taken, disabled])));
  return joined(junction, [inner(outer(disabled)), outer(inner(taken))]);
}

/** Reads one formula. An unchecked subformula is listed once, however often it is instantiated. */
class FormulaReader {
  readonly liveness = new Map<Span, UncheckedFormula>();
  readonly unsupported = new Map<Span, UncheckedFormula>();
  private readonly reader: FormulaContext;
  /** Otherwise only the safety part is read. */
  private readonly isWhole: boolean;

  constructor(reader: FormulaContext, isWhole: boolean) {
    this.reader = reader;
    this.isWhole = isWhole;
  }

  /** `goal`, or its negation if `polarity` is false. */
  demand(goal: Goal, polarity: boolean): Formula {
    const { expression: e, scope } = goal;
    const level = dependence(e, scope);
    if ((level & TEMPORAL) === 0) {
      const kind = this.isWhole && isAction(goal, this.reader.linker) ? "step" : "state";
      return { kind, condition: { ...goal, polarity } };
    }
    const inside = (expression: Expression, innerPolarity = polarity): Formula =>
      this.demand({ expression, scope }, innerPolarity);
    switch (e.kind) {
      case "and":
      case "or": {
        const parts = e.operands.map((operand) => inside(operand));
        return joined((e.kind === "and") === polarity ? "and" : "or", parts);
      }
      case "if":
        return joined("and", [
          joined("or", [inside(e.condition, false), inside(e.then)]),
          joined("or", [inside(e.condition, true), inside(e.else)]),
        ]);
      case "forall":
      case "exists":
        return this.quantified(e, scope, polarity);
      case "let":
        return this.demand(bodyOf(e, scope, this.reader.linker), polarity);
      case "always":
      case "eventually":
        if ((e.kind === "always") === polarity) {
          return this.henceforth({ expression: e.operand, scope }, polarity);
        }
        return this.isWhole ? eventually(inside(e.operand)) : this.future(e);
      case "leads-to": {
        if (!this.isWhole) return this.future(e);
        const [left, right] = [inside(e.left, !polarity), inside(e.right)];
        if (polarity) return always(joined("or", [left, eventually(right)]));
        return eventually(joined("and", [left, always(right)]));
      }
      case "fairness":
        return this.isWhole ? fairness(e, scope, polarity) : this.future(e);
      case "apply":
        return this.applied(e, scope, polarity);
      default:
        return this.beyond(e, `a ${e.kind} formula`);
    }
  }

  /** `[]goal`, or `[]~goal` if `polarity` is false. */
  private henceforth(goal: Goal, polarity: boolean): Formula {
    const { expression: e, scope } = goal;
    const level = dependence(e, scope);
    if ((level & TEMPORAL) !== 0 || !isAction(goal, this.reader.linker)) {
      return always(this.demand(goal, polarity));
    }
    if (e.kind === "and" && polarity) {
      const parts = e.operands.map((expression) => this.henceforth({ expression, scope }, true));
      return joined("and", parts);
    }
    const named = e.kind === "let" ? bodyOf(e, scope, this.reader.linker) : definedBy(goal);
    if (named !== null) return this.henceforth(named, polarity);
    return { kind: "steps", condition: { ...goal, polarity } };
  }

  private quantified(e: Quantifier, scope: Scope, polarity: boolean): Formula {
    const instances = this.reader.instances(e, scope);
    if (instances === null) {
      return this.beyond(e, "a quantifier over a set that is infinite or depends on the state");
    }
    const parts = instances.map((each) =>
      this.demand({ expression: e.body, scope: each }, polarity),
    );
    return joined((e.kind === "forall") === polarity ? "and" : "or", parts);
  }

  private applied(e: Apply, scope: Scope, polarity: boolean): Formula {
    const named = definedBy({ expression: e, scope });
    if (named !== null) return this.demand(named, polarity);
    const operand = (i: number, innerPolarity: boolean): Formula =>
      this.demand({ expression: e.arguments[i] as Expression, scope }, innerPolarity);
    switch (e.name) {
      case "~":
        return operand(0, !polarity);
      case "=>":
        return joined(polarity ? "or" : "and", [operand(0, !polarity), operand(1, polarity)]);
      case "<=>":
        return joined("and", [
          joined("or", [operand(0, false), operand(1, polarity)]),
          joined("or", [operand(0, true), operand(1, !polarity)]),
        ]);
      default:
        return this.beyond(e, `${e.name} of temporal formulas`);
    }
  }

  private future(e: Expression): Formula {
    this.liveness.set(e.at, { what: nameOf(e), at: e.at });
    return TRUE;
  }

  private beyond(e: Expression, what: string): Formula {
    this.unsupported.set(e.at, { what, at: e.at });
    return TRUE;
  }
}

/** The definition of the name `goal`, with its parameters bound; null if it is not a name. */
function definedBy({ expression: e, scope }: Goal): Goal | null {
  if (e.kind !== "apply") return null;
  const given = e.arguments.map((expression) => ({ expression, scope }));
  return appliedTo(resolve(e, scope), given);
}

function appliedTo(meaning: Meaning | undefined, given: readonly Argument[]): Goal | null {
  if (meaning?.kind === "definition") {
    const { parameters, body, scope, isRecursive } = meaning.definition;
    return isRecursive ? null : withArguments({ expression: body, scope }, parameters, given);
  }
  if (meaning?.kind !== "lazy" && meaning?.kind !== "alias") return null;
  const { expression, scope } = meaning;
  if (given.length === 0) return { expression, scope };
  if (expression.kind === "apply") return appliedTo(resolve(expression, scope), given);
  if (expression.kind !== "lambda") return null;
  const parameters = expression.parameters.map((name) => ({ name, arity: 0 }));
  return withArguments({ expression: expression.body, scope }, parameters, given);
}

function withArguments(
  { expression, scope }: Goal,
  parameters: readonly Parameter[],
  given: readonly Argument[],
): Goal {
  const names = parameters.map((parameter, i): readonly [string, Meaning] => [
    parameter.name,
    argumentMeaning(parameter, given[i] as Argument, false, null),
  ]);
  return { expression, scope: names.length === 0 ? scope : scope.with(names) };
}

/** The name of a liveness operator, for messages. */
function nameOf(e: Expression): string {
  if (e.kind === "fairness") return `${e.strength}_`;
  if (e.kind === "always") return "[] that need not hold";
  return e.kind === "eventually" ? "<>" : "~>";
}
