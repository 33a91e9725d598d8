/**
 * Splits an action into cases, each with its guards and the next values of the variables. Initial
 * predicates are split in the same way, on unprimed variables, and so is the operand of ENABLED.
 */

import { ACTION, dependence } from "../scopes/dependence.ts";
import { type Apply, resolve, variableOf, variablesOf } from "../scopes/resolve.ts";
import type { Definition, Scope } from "../scopes/scope.ts";
import { type Expression, type Span, TlaError } from "../syntax/tree.ts";
import { arbitrary, belongs } from "./arbitrary.ts";
import type { Formula } from "./conjuncts.ts";
import type { Env, State } from "./environment.ts";
import { coerce } from "./operations.ts";
import { located, OutsideSubset } from "./outside-subset.ts";
import type { Shape, Symbolic } from "./symbolic.ts";
import { not, type Term, type Variable } from "./term.ts";
import type { GroundTerm, Translator } from "./translate.ts";
import { uninterpretedValue } from "./uninterpreted.ts";

/** One way to take a step. */
export interface Case {
  /** The operator that contains the case, and its arguments. */
  readonly action: string;
  readonly given: readonly Symbolic[];
  readonly at: Span;
  readonly parameters: readonly Variable[];
  readonly guards: readonly Term[];
  /** The variables afterwards. */
  readonly next: State;
  /** Ground terms for quantifier instantiation; set once the whole action is read. */
  readonly groundTerms: readonly GroundTerm[];
  /** For an action `A`, the lemma `ALemma` with the same arguments, if the module defines it. */
  readonly lemma: Formula | null;
  /** The operators entered on the way to this case, outermost first. Each is true of the step. */
  readonly calls: readonly Call[];
}

/** An operator with its arguments, in the scope where they were written. */
export interface Call {
  readonly definition: Definition;
  readonly arguments: readonly Expression[];
  readonly scope: Scope;
}

/** A case while its conjuncts are read. */
interface Draft extends Case {
  /** True inside a conjunction, where an operator is a part of the action and does not name it. */
  readonly isInside: boolean;
}

/** What is split: an initial predicate, a next-state relation, or the operand of ENABLED. */
type Purpose = "initial" | "step" | "enabled";

/** The shape of each variable, by index. */
export type Shapes = readonly Shape[];

/** An expression that a step evaluates, with the guards that precede it. */
export interface Evaluation {
  readonly expression: Expression;
  readonly env: Env;
  readonly before: Case;
}

export class Cases {
  /** Each of these needs a definedness condition. */
  readonly evaluations: Evaluation[] = [];
  private readonly translator: Translator;
  private readonly shapes: Shapes;
  private readonly isInitial: boolean;
  /** Under ENABLED a quantifier binds the parameters, and a next value may have any shape. */
  private readonly isEnabled: boolean;
  private chosen = 0;

  constructor(translator: Translator, shapes: Shapes, purpose: Purpose) {
    this.translator = translator;
    this.shapes = shapes;
    this.isInitial = purpose === "initial";
    this.isEnabled = purpose === "enabled";
  }

  /**
   * All cases of a formula, given the state before. @throws TlaError for an unassigned variable.
   */
  of({ expression, scope }: Formula, now: State, name: string): readonly Case[] {
    const start: Draft = {
      action: name,
      given: [],
      at: expression.at,
      parameters: [],
      guards: [],
      next: new Map(),
      groundTerms: [],
      lemma: null,
      calls: [],
      isInside: this.isEnabled,
    };
    const cases = this.split(expression, { scope, now, next: null }, start);
    if (this.isEnabled) return cases;
    for (const { next, action, at } of cases) {
      const missing = this.translator.linker.variables.find((_, i) => !next.has(i));
      if (missing === undefined) continue;
      const verb = this.isInitial ? "is at first" : "becomes";
      throw new TlaError(`${action} does not say what ${missing} ${verb}`, at);
    }
    return cases;
  }

  /** The environment of a subformula, with the variables that are assigned so far. */
  private envIn(env: Env, { next }: Draft): Env {
    return this.isInitial ? { ...env, now: next } : { ...env, next };
  }

  private split(e: Expression, env: Env, known: Draft): readonly Draft[] {
    return located(e.at, () => this.read(e, env, known));
  }

  private evaluates(expression: Expression, env: Env, before: Draft): void {
    this.evaluations.push({ expression, env, before });
  }

  private read(e: Expression, env: Env, known: Draft): readonly Draft[] {
    const here = this.envIn(env, known);
    switch (e.kind) {
      case "and":
        return e.operands.reduce<readonly Draft[]>(
          (cases, operand) => cases.flatMap((each) => this.split(operand, env, each)),
          [{ ...known, isInside: known.isInside || !keepsNames(e, known) }],
        );
      case "unchanged": {
        const variables = variablesOf(e.operand, env.scope);
        if (variables === null || this.isInitial) return this.guarded(e, here, known);
        return this.keep(variables, here, e, known);
      }
    }
    if (!this.determines(e, env)) return this.guarded(e, here, known);
    switch (e.kind) {
      case "or":
        return e.operands.flatMap((operand) => this.split(operand, env, known));
      case "exists": {
        for (const { set } of e.bounds) this.evaluates(set, here, known);
        const made = this.translator.parameters(e.bounds, here, !this.isEnabled);
        const { env: inner, variables, guard } = made;
        const parameters = [...known.parameters, ...variables];
        const scope = { ...env, scope: inner.scope };
        return this.split(e.body, scope, withGuard({ ...known, parameters }, guard));
      }
      case "if": {
        this.evaluates(e.condition, here, known);
        const condition = this.translator.truth(e.condition, here);
        return [
          ...this.split(e.then, env, withGuard(known, condition)),
          ...this.split(e.else, env, withGuard(known, not(condition))),
        ];
      }
      case "let":
        return this.split(e.body, this.translator.opened(e, env), known);
      case "apply":
        return this.applied(e, env, known);
      default:
        return this.guarded(e, here, known);
    }
  }

  /** Whether a formula mentions the variables that are being assigned. */
  private determines(e: Expression, { scope }: Env): boolean {
    return this.isInitial || (dependence(e, scope) & ACTION) !== 0;
  }

  private guarded(e: Expression, env: Env, known: Draft): readonly Draft[] {
    this.evaluates(e, env, known);
    return [withGuard(known, this.translator.truth(e, env))];
  }

  private keep(
    variables: readonly number[],
    env: Env,
    e: Expression,
    known: Draft,
  ): readonly Draft[] {
    const kept = variables.map((i) => [i, env.now.get(i) as Symbolic] as const);
    const draft = { ...known, next: new Map([...kept, ...known.next]) };
    // If a variable already has a next value, UNCHANGED compares it and so acts as a guard.
    const isGuard = variables.some((i) => known.next.has(i) || !env.now.has(i));
    return isGuard ? this.guarded(e, this.envIn(env, draft), draft) : [draft];
  }

  private applied(e: Apply, env: Env, known: Draft): readonly Draft[] {
    const here = this.envIn(env, known);
    const variable = this.assigned(e, env);
    const [, right] = e.arguments;
    if (variable !== null && right !== undefined && !known.next.has(variable)) {
      return [this.assign(variable, e.name === "=", right, here, known)];
    }
    const meaning = resolve(e, env.scope);
    if (meaning?.kind === "lazy") {
      return this.split(meaning.expression, { ...env, scope: meaning.scope }, known);
    }
    if (meaning?.kind !== "definition") return this.guarded(e, here, known);
    const { definition } = meaning;
    const inner = this.translator.entered(definition, e, env);
    const calls = [...known.calls, { definition, arguments: e.arguments, scope: env.scope }];
    if (known.isInside || definition.parameters.some(({ arity }) => arity > 0)) {
      return this.split(definition.body, inner, { ...known, calls });
    }
    const given = e.arguments.map((argument) => this.translator.evaluate(argument, here));
    const lemma = lemmaOf(definition, e, env, this.translator);
    const { name: action, at } = definition;
    return this.split(definition.body, inner, { ...known, action, at, given, lemma, calls });
  }

  /** The variable of `x' = e` or `x' \in S`. */
  private assigned(e: Apply, { scope }: Env): number | null {
    const [left] = e.arguments;
    if ((e.name !== "=" && e.name !== "\\in") || left === undefined) return null;
    if (this.isInitial) return variableOf(left, scope);
    return left.kind === "prime" ? variableOf(left.operand, scope) : null;
  }

  private assign(
    variable: number,
    isEqual: boolean,
    right: Expression,
    env: Env,
    known: Draft,
  ): Draft {
    const { c, linker } = this.translator;
    const shape = this.shapes[variable] as Shape;
    const name = linker.variables[variable];
    this.evaluates(right, env, known);
    if (this.isEnabled) return this.assignBound(variable, isEqual, right, env, known);
    try {
      if (isEqual) {
        const value = coerce(shape, this.translator.evaluate(right, env), c);
        return { ...known, next: new Map([...known.next, [variable, value]]) };
      }
      this.chosen += 1;
      const set = this.translator.set(right, env);
      // Take the shape from the set, because its elements are not yet proved to satisfy TypeOK.
      const symbol = `${this.isInitial ? "initial" : "chosen"}:${this.chosen}`;
      const chosen = uninterpretedValue(set.element ?? shape, symbol, c);
      const [value, guard] = [coerce(shape, chosen, c), set.has(chosen)];
      return withGuard({ ...known, next: new Map([...known.next, [variable, value]]) }, guard);
    } catch (error) {
      if (!(error instanceof OutsideSubset)) throw error;
      throw new TlaError(`${name} gets ${error.message}`, right.at);
    }
  }

  /** Under ENABLED, the element that `x' \in S` takes is one more parameter. */
  private assignBound(
    variable: number,
    isEqual: boolean,
    right: Expression,
    env: Env,
    known: Draft,
  ): Draft {
    const { translator } = this;
    const having = (value: Symbolic) => new Map([...known.next, [variable, value]]);
    if (isEqual) return { ...known, next: having(translator.evaluate(right, env)) };
    const set = translator.set(right, env);
    const { value, variables } = arbitrary(set, "next", translator.c);
    const parameters = [...known.parameters, ...variables];
    const guard = belongs(value, set, translator.c);
    return withGuard({ ...known, parameters, next: having(value) }, guard);
  }
}

/** For an action `A`, the lemma `ALemma` with the arguments of `e`. Null if there is none. */
export function lemmaOf(
  { name, scope, parameters }: Definition,
  e: Apply,
  env: Env,
  translator: Translator,
): Formula | null {
  const found = scope.lookup(`${name}Lemma`);
  if (found?.kind !== "definition") return null;
  const { definition } = found;
  if (definition.parameters.length !== parameters.length) return null;
  return { expression: definition.body, scope: translator.entered(definition, e, env).scope };
}

/**
 * Whether the cases of `A /\ UNCHANGED v` are named after the actions inside A. They keep the name
 * of the enclosing action if this conjunction is its whole body, or if it has arguments or a lemma.
 */
function keepsNames(
  e: Extract<Expression, { kind: "and" | "or" }>,
  { calls, given, lemma }: Draft,
): boolean {
  const isDefinition = calls.length > 1 && calls.at(-1)?.definition.body === e;
  if (isDefinition || given.length > 0 || lemma !== null) return false;
  return e.operands.filter(({ kind }) => kind !== "unchanged").length === 1;
}

function withGuard(known: Draft, guard: Term): Draft {
  return { ...known, guards: [...known.guards, guard] };
}
