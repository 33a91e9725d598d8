/** Name resolution, through instances and parameters. */
import { type Expression, type Parameter, type Span, TlaError } from "../syntax/tree.ts";
import { dependenceOfDefinition, ENABLED } from "./dependence.ts";
import type { Lazy, Meaning, Scope } from "./scope.ts";

/** An argument, in the scope where it was written. */
export interface Argument {
  readonly expression: Expression;
  readonly scope: Scope;
}

export type Apply = Extract<Expression, { kind: "apply" }>;

/** The meaning of `I!J(x)!Op`, or of a plain name; undefined where nothing is so named. */
export function resolve(e: Apply, scope: Scope, primed = false): Meaning | undefined {
  const meaning = follow(e, scope, primed, (it) => it);
  if (meaning?.kind !== "definition" || meaning.copy === undefined) return meaning;
  const { definition } = meaning;
  if (definition.parameters.length === 0 || definition.isRecursive) return meaning;
  if ((dependenceOfDefinition(definition) & ENABLED) === 0) return meaning;
  // The ENABLED in `I!Fair(I!Inc)` binds the variables of its module, but not those of an
  // argument: they are already substituted (§17.8). So the operator gets variables of its own.
  return follow(e, scope, primed, (it) => (it !== undefined && "copy" in it ? it.copy?.() : it));
}

function follow(
  e: Apply,
  scope: Scope,
  primed: boolean,
  take: (meaning: Meaning | undefined) => Meaning | undefined,
): Meaning | undefined {
  let inside = scope;
  for (const step of e.instance) {
    const meaning = take(inside.lookup(step.name));
    if (meaning?.kind !== "instance") {
      throw new TlaError(`${step.name} is not an instance of a module`, step.at);
    }
    const { parameters } = meaning;
    checkArity(step.name, parameters.length, step.arguments.length, step.at);
    const bound = step.arguments.map((expression, i): readonly [string, Meaning] => {
      const parameter = parameters[i] as Parameter;
      const given = argumentMeaning(parameter, { expression, scope }, primed, null);
      return [parameter.name, given];
    });
    inside = meaning.instantiate(meaning.scope.with(bound));
  }
  return take(inside.lookup(e.name));
}

/** The variable that an expression is another name for, or null. */
export function variableOf(e: Expression, scope: Scope): number | null {
  if (e.kind !== "apply" || e.arguments.length > 0) return null;
  const meaning = resolve(e, scope);
  if (meaning?.kind === "variable") return meaning.index;
  if (meaning?.kind === "lazy") return variableOf(meaning.expression, meaning.scope);
  if (meaning?.kind !== "definition" || meaning.definition.parameters.length > 0) return null;
  return variableOf(meaning.definition.body, meaning.definition.scope);
}

/** The variables of `e`, if it is a variable, a tuple of them, or a name for either. Else null. */
export function variablesOf(e: Expression, scope: Scope): readonly number[] | null {
  const variable = variableOf(e, scope);
  if (variable !== null) return [variable];
  if (e.kind === "tuple") {
    const parts = e.elements.map((element) => variablesOf(element, scope));
    return parts.every((part) => part !== null) ? parts.flat() : null;
  }
  if (e.kind !== "apply" || e.arguments.length > 0) return null;
  const meaning = resolve(e, scope);
  if (meaning?.kind === "lazy") return variablesOf(meaning.expression, meaning.scope);
  if (meaning?.kind !== "definition" || meaning.definition.parameters.length > 0) return null;
  return variablesOf(meaning.definition.body, meaning.definition.scope);
}

export function checkArity(name: string, needed: number, given: number, at: Span): void {
  if (needed === given) return;
  throw new TlaError(`${name} takes ${needed} arguments, but ${given} were given`, at);
}

export function argumentMeaning(
  parameter: Parameter,
  { expression, scope }: Argument,
  primed: boolean,
  memo: Lazy["memo"],
): Meaning {
  if (parameter.arity > 0) return { kind: "alias", expression, scope };
  return { kind: "lazy", expression, scope, primed, memo };
}
