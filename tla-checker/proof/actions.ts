/**
 * Actions as the cases that they consist of: in each, what it demands of the state and what the
 * variables are afterwards. Initial predicates are read alike, on unprimed variables.
 */

import { ACTION, dependence } from "../scopes/dependence.ts";
import { type Apply, resolve, variableOf, variablesOf } from "../scopes/resolve.ts";
import type { Definition } from "../scopes/scope.ts";
import { type Expression, type Span, TlaError } from "../syntax/tree.ts";
import type { Formula } from "./conjuncts.ts";
import { fit } from "./operations.ts";
import { located, OutsideSubset } from "./outside-subset.ts";
import type { Place, State } from "./place.ts";
import type { Shape, Symbolic } from "./symbolic.ts";
import { not, type Term, type Variable } from "./term.ts";
import type { Mention, Translator } from "./translate.ts";
import { unknownValue } from "./unknown.ts";

/** One way to take a step. */
export interface Case {
  /** The operator that it is written in, and what that is given. */
  readonly action: string;
  readonly given: readonly Symbolic[];
  readonly at: Span;
  readonly parameters: readonly Variable[];
  readonly guards: readonly Term[];
  /** The variables afterwards. */
  readonly next: State;
  /** Terms that the step is about; set once the whole action is read. */
  readonly mentions: readonly Mention[];
  /** What `ActionLemma` says for the same arguments, if the module defines it. */
  readonly lemma: Formula | null;
}

/** A case while its conjuncts are read. */
interface Draft extends Case {
  /** Conjuncts are being read: an operator inside them is a part of the action, not its name. */
  readonly isInside: boolean;
}

/** What a variable holds, for variables by index. */
export type Shapes = readonly Shape[];

/** An expression that a step evaluates, with what the step has demanded before. */
export interface Evaluation {
  readonly expression: Expression;
  readonly place: Place;
  readonly before: Case;
}

export class Cases {
  /** Each of these must have a value. */
  readonly evaluations: Evaluation[] = [];
  private readonly translator: Translator;
  private readonly shapes: Shapes;
  private readonly isInitial: boolean;
  private chosen = 0;

  /** `isInitial`: the formula speaks of unprimed variables. */
  constructor(translator: Translator, shapes: Shapes, isInitial: boolean) {
    this.translator = translator;
    this.shapes = shapes;
    this.isInitial = isInitial;
  }

  /** All cases of a formula, given the state before. @throws TlaError for what is left open. */
  of({ expression, scope }: Formula, now: State, name: string): readonly Case[] {
    const start: Draft = {
      action: name,
      given: [],
      at: expression.at,
      parameters: [],
      guards: [],
      next: new Map(),
      mentions: [],
      lemma: null,
      isInside: false,
    };
    const cases = this.split(expression, { scope, now, next: null }, start);
    for (const { next, action, at } of cases) {
      const missing = this.translator.linker.variables.find((_, i) => !next.has(i));
      if (missing === undefined) continue;
      const verb = this.isInitial ? "is at first" : "becomes";
      throw new TlaError(`${action} does not say what ${missing} ${verb}`, at);
    }
    return cases;
  }

  /** The place of a part, once `known` is determined. */
  private placeIn(place: Place, { next }: Draft): Place {
    return this.isInitial ? { ...place, now: next } : { ...place, next };
  }

  private split(e: Expression, place: Place, known: Draft): readonly Draft[] {
    return located(e.at, () => this.read(e, place, known));
  }

  private evaluates(expression: Expression, place: Place, before: Draft): void {
    this.evaluations.push({ expression, place, before });
  }

  private read(e: Expression, place: Place, known: Draft): readonly Draft[] {
    const here = this.placeIn(place, known);
    switch (e.kind) {
      case "and":
        return e.operands.reduce<readonly Draft[]>(
          (cases, operand) => cases.flatMap((each) => this.split(operand, place, each)),
          [{ ...known, isInside: true }],
        );
      case "unchanged": {
        const variables = variablesOf(e.operand, place.scope);
        if (variables === null || this.isInitial) return this.guarded(e, here, known);
        return this.keep(variables, here, e, known);
      }
    }
    if (!this.determines(e, place)) return this.guarded(e, here, known);
    switch (e.kind) {
      case "or":
        return e.operands.flatMap((operand) => this.split(operand, place, known));
      case "exists": {
        for (const { set } of e.bounds) this.evaluates(set, here, known);
        const { place: inner, variables, guard } = this.translator.parameters(e.bounds, here);
        const parameters = [...known.parameters, ...variables];
        const scope = { ...place, scope: inner.scope };
        return this.split(e.body, scope, withGuard({ ...known, parameters }, guard));
      }
      case "if": {
        this.evaluates(e.condition, here, known);
        const condition = this.translator.truth(e.condition, here);
        return [
          ...this.split(e.then, place, withGuard(known, condition)),
          ...this.split(e.else, place, withGuard(known, not(condition))),
        ];
      }
      case "let":
        return this.split(e.body, this.translator.opened(e, place), known);
      case "apply":
        return this.applied(e, place, known);
      default:
        return this.guarded(e, here, known);
    }
  }

  /** Whether a formula says something of the variables that are being determined. */
  private determines(e: Expression, { scope }: Place): boolean {
    return this.isInitial || (dependence(e, scope) & ACTION) !== 0;
  }

  private guarded(e: Expression, place: Place, known: Draft): readonly Draft[] {
    this.evaluates(e, place, known);
    return [withGuard(known, this.translator.truth(e, place))];
  }

  private keep(
    variables: readonly number[],
    { now }: Place,
    e: Expression,
    known: Draft,
  ): readonly Draft[] {
    const kept = variables.map((i) => [i, now.get(i) as Symbolic] as const);
    const twice = variables.find((i) => known.next.has(i));
    if (twice !== undefined) throw this.twice(twice, e);
    return [{ ...known, next: new Map([...known.next, ...kept]) }];
  }

  private twice(variable: number, { at }: Expression): TlaError {
    const name = this.translator.linker.variables[variable];
    return new TlaError(`the prover does not take a second value for ${name}'`, at);
  }

  private applied(e: Apply, place: Place, known: Draft): readonly Draft[] {
    const here = this.placeIn(place, known);
    const variable = this.assigned(e, place);
    const [, right] = e.arguments;
    if (variable !== null && right !== undefined && !known.next.has(variable)) {
      return [this.assign(variable, e.name === "=", right, here, known)];
    }
    const meaning = resolve(e, place.scope);
    if (meaning?.kind === "lazy") {
      return this.split(meaning.expression, { ...place, scope: meaning.scope }, known);
    }
    if (meaning?.kind !== "definition") return this.guarded(e, here, known);
    const { definition } = meaning;
    const inner = this.translator.entered(definition, e, place);
    if (known.isInside || definition.parameters.some(({ arity }) => arity > 0)) {
      return this.split(definition.body, inner, known);
    }
    const given = e.arguments.map((argument) => this.translator.evaluate(argument, here));
    const lemma = this.lemmaOf(definition, e, place);
    const { name: action, at } = definition;
    return this.split(definition.body, inner, { ...known, action, at, given, lemma });
  }

  private lemmaOf({ name, scope, parameters }: Definition, e: Apply, place: Place): Formula | null {
    const found = scope.lookup(`${name}Lemma`);
    if (found?.kind !== "definition") return null;
    const { definition } = found;
    if (definition.parameters.length !== parameters.length) return null;
    const inside = this.translator.entered(definition, e, place);
    return { expression: definition.body, scope: inside.scope };
  }

  /** The variable of `x' = e` or `x' \in S`. */
  private assigned(e: Apply, { scope }: Place): number | null {
    const [left] = e.arguments;
    if ((e.name !== "=" && e.name !== "\\in") || left === undefined) return null;
    if (this.isInitial) return variableOf(left, scope);
    return left.kind === "prime" ? variableOf(left.operand, scope) : null;
  }

  private assign(
    variable: number,
    isEqual: boolean,
    right: Expression,
    place: Place,
    known: Draft,
  ): Draft {
    const { c, linker } = this.translator;
    const shape = this.shapes[variable] as Shape;
    const name = linker.variables[variable];
    this.evaluates(right, place, known);
    try {
      if (isEqual) {
        const value = fit(shape, this.translator.evaluate(right, place), c);
        return { ...known, next: new Map([...known.next, [variable, value]]) };
      }
      this.chosen += 1;
      const set = this.translator.set(right, place);
      // The set gives the shape: that its elements satisfy TypeOK is yet to be proved.
      const symbol = `${this.isInitial ? "initial" : "chosen"}:${this.chosen}`;
      const chosen = unknownValue(set.element ?? shape, symbol, c);
      const [value, guard] = [fit(shape, chosen, c), set.has(chosen)];
      return withGuard({ ...known, next: new Map([...known.next, [variable, value]]) }, guard);
    } catch (error) {
      if (!(error instanceof OutsideSubset)) throw error;
      throw new TlaError(`${name} gets ${error.message}`, right.at);
    }
  }
}

function withGuard(known: Draft, guard: Term): Draft {
  return { ...known, guards: [...known.guards, guard] };
}
