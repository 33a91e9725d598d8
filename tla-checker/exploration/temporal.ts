/**
 * Splits a temporal formula into its safety and liveness parts. Specifying Systems §8.1. A finite
 * behaviour can violate the safety part, so the search checks it. The liveness part (`<>`, `~>`,
 * fairness) is listed, so that it is not mistaken for checked.
 */

import { ACTION, dependence, TEMPORAL } from "../scopes/dependence.ts";
import { LET, type Linker } from "../scopes/linker.ts";
import { type Apply, type Argument, resolve } from "../scopes/resolve.ts";
import { type Meaning, Scope } from "../scopes/scope.ts";
import type { Expression, Quantifier, Span } from "../syntax/tree.ts";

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

type Formula = SafetyFormula<Condition, Condition>;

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
  /** Formulas that need a safety monitor: `P => []Q`. */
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
  const splitter = new FormulaSplitter(reader);
  const part = {
    initial: [] as Condition[],
    always: [] as Condition[],
    steps: [] as Condition[],
    monitored: [] as Formula[],
  };
  const sort = (demand: Formula): void => {
    if (demand.kind === "and") demand.parts.forEach(sort);
    else if (demand.kind === "state") part.initial.push(demand.condition);
    else if (demand.kind === "steps") part.steps.push(demand.condition);
    else if (demand.kind === "always" && demand.demand.kind === "state") {
      part.always.push(demand.demand.condition);
    } else part.monitored.push(demand);
  };
  sort(splitter.demand(goal, true));
  const { liveness, unsupported } = splitter;
  return { ...part, liveness: [...liveness.values()], unsupported: [...unsupported.values()] };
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
  return demand.kind === "state" || demand.kind === "or" ? { kind: "always", demand } : demand;
}

/**
 * Splits one formula. Each unchecked subformula is listed once, however often it is instantiated.
 */
class FormulaSplitter {
  readonly liveness = new Map<Span, UncheckedFormula>();
  readonly unsupported = new Map<Span, UncheckedFormula>();
  private readonly reader: FormulaContext;

  constructor(reader: FormulaContext) {
    this.reader = reader;
  }

  /** The safety part of `goal`, or of its negation if `polarity` is false. */
  demand(goal: Goal, polarity: boolean): Formula {
    const { expression: e, scope } = goal;
    if ((dependence(e, scope) & TEMPORAL) === 0) {
      return { kind: "state", condition: { ...goal, polarity } };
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
        return this.demand(this.bodyOf(e, scope), polarity);
      case "always":
      case "eventually":
        if ((e.kind === "always") !== polarity) return this.future(e);
        return this.henceforth({ expression: e.operand, scope }, polarity);
      case "leads-to":
      case "fairness":
        return this.future(e);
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
    if ((level & TEMPORAL) !== 0 || (level & ACTION) === 0) {
      return always(this.demand(goal, polarity));
    }
    if (e.kind === "and" && polarity) {
      const parts = e.operands.map((expression) => this.henceforth({ expression, scope }, true));
      return joined("and", parts);
    }
    const named = e.kind === "let" ? this.bodyOf(e, scope) : definedBy(goal);
    if (named !== null) return this.henceforth(named, polarity);
    return { kind: "steps", condition: { ...goal, polarity } };
  }

  private bodyOf(e: Extract<Expression, { kind: "let" }>, scope: Scope): Goal {
    const inner = new Scope(scope);
    this.reader.linker.readUnits(e.definitions, inner, LET, null);
    return { expression: e.body, scope: inner };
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
  const meaning = resolve(e, scope);
  if (meaning?.kind === "lazy" || meaning?.kind === "alias") {
    return { expression: meaning.expression, scope: meaning.scope };
  }
  if (meaning?.kind !== "definition" || meaning.definition.isRecursive) return null;
  const { parameters, body, scope: home } = meaning.definition;
  const given: readonly Argument[] = e.arguments.map((expression) => ({ expression, scope }));
  const names = parameters.map(({ name, arity }, i): readonly [string, Meaning] => {
    const argument = given[i] as Argument;
    if (arity > 0) return [name, { kind: "alias", ...argument }];
    return [name, { kind: "lazy", ...argument, primed: false, memo: null }];
  });
  return { expression: body, scope: names.length === 0 ? home : home.with(names) };
}

/** The name of a liveness operator, for messages. */
function nameOf(e: Expression): string {
  if (e.kind === "fairness") return `${e.strength}_`;
  if (e.kind === "always") return "[] that need not hold";
  return e.kind === "eventually" ? "<>" : "~>";
}
