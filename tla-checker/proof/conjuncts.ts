/** Splits formulas into named conjuncts, and recognises type invariants. */

import { type Apply, argumentMeaning, resolve, variableOf } from "../scopes/resolve.ts";
import type { Meaning, Scope } from "../scopes/scope.ts";
import type { Expression, Span } from "../syntax/tree.ts";

export interface Formula {
  readonly expression: Expression;
  readonly scope: Scope;
}

/** A conjunct, named by its definition or its position. */
export interface Conjunct extends Formula {
  readonly name: string;
  readonly at: Span;
}

/** Expands a formula that applies a non-recursive definition. Returns any other as it is. */
export function opened({ expression, scope }: Formula): Formula & { readonly name: string | null } {
  if (expression.kind !== "apply") return { expression, scope, name: null };
  const meaning = resolve(expression, scope);
  if (meaning?.kind !== "definition" || meaning.definition.isRecursive) {
    return { expression, scope, name: null };
  }
  const { name, body, parameters, scope: home } = meaning.definition;
  const given = parameters.map((parameter, i): readonly [string, Meaning] => {
    const argument = { expression: (expression as Apply).arguments[i] as Expression, scope };
    return [parameter.name, argumentMeaning(parameter, argument, false, null)];
  });
  return { expression: body, scope: given.length === 0 ? home : home.with(given), name };
}

/**
 * The conjuncts of a formula. A named conjunct stays whole, unless it is a list of names or a type
 * invariant: `TypeOK` becomes a conjunct for each variable.
 */
export function conjunctsOf(formula: Formula, owner: string): readonly Conjunct[] {
  const { expression, scope, name } = opened(formula);
  const known = name ?? owner;
  if (expression.kind !== "and") {
    const inner = opened({ expression, scope });
    if (inner.name !== null) return conjunctsOf({ expression, scope }, known);
    return [{ expression, scope, name: nameOf(expression, scope, known, null), at: expression.at }];
  }
  return listed(expression, scope).flatMap((operand, i): readonly Conjunct[] => {
    const part = { expression: operand, scope };
    const { name: own, expression: body, scope: home } = opened(part);
    const isList = body.kind === "and" && listed(body, home).every((each) => isNamed(each, home));
    if (own !== null && isList) return conjunctsOf(part, own);
    const called = own ?? nameOf(operand, scope, known, i + 1);
    return [{ ...part, name: called, at: operand.at }];
  });
}

/** The operands as written, but with each type constraint separate. */
function listed(e: Expression, scope: Scope): readonly Expression[] {
  if (e.kind !== "and") return [e];
  return e.operands.flatMap((operand) => {
    const parts = listed(operand, scope);
    return parts.some((part) => typed(part, scope) !== null) ? parts : [operand];
  });
}

function isNamed(expression: Expression, scope: Scope): boolean {
  return typed(expression, scope) !== null || opened({ expression, scope }).name !== null;
}

function nameOf(e: Expression, scope: Scope, owner: string, position: number | null): string {
  const variable = typed(e, scope);
  if (variable !== null) return `${owner} of ${variable.name}`;
  return position === null ? owner : `${owner}, conjunct ${position}`;
}

/** `name \in S` or `name \subseteq S`, for a variable or a constant. */
export interface Typed {
  readonly name: string;
  /** The index of a variable; null for a constant. */
  readonly variable: number | null;
  readonly isSubset: boolean;
  readonly set: Expression;
}

/** `\A x \in C : x \subseteq S`, which says that the constant C is a set of subsets of S. */
export function familyTyped(e: Expression, scope: Scope): Typed | null {
  if (e.kind === "and") {
    return e.operands.map((each) => familyTyped(each, scope)).find((each) => each !== null) ?? null;
  }
  const [bound, ...others] = e.kind === "forall" ? e.bounds : [];
  const [pattern] = bound?.patterns ?? [];
  if (e.kind !== "forall" || bound === undefined || others.length > 0) return null;
  const { set: family } = bound;
  if (pattern?.kind !== "identifier" || family.kind !== "apply") return null;
  const name = constantOf(family, scope);
  if (name === null) return null;
  const parts = e.body.kind === "and" ? e.body.operands : [e.body];
  for (const part of parts) {
    if (part.kind !== "apply" || part.name !== "\\subseteq") continue;
    const [member, base] = part.arguments as [Expression, Expression];
    if (member.kind !== "apply" || member.name !== pattern.name) continue;
    const set = { kind: "apply", instance: [], name: "SUBSET", arguments: [base], at: base.at };
    return { name, variable: null, isSubset: true, set: set as Expression };
  }
  return null;
}

/** The type constraint that a formula states, or null. */
export function typed(e: Expression, scope: Scope): Typed | null {
  if (e.kind !== "apply" || (e.name !== "\\in" && e.name !== "\\subseteq")) return null;
  const [left, set] = e.arguments as [Expression, Expression];
  if (left.kind !== "apply" || left.arguments.length > 0) return null;
  const isSubset = e.name === "\\subseteq";
  const variable = variableOf(left, scope);
  if (variable !== null) return { name: left.name, variable, isSubset, set };
  const name = constantOf(left, scope);
  return name === null ? null : { name, variable, isSubset, set };
}

function constantOf(e: Expression, scope: Scope): string | null {
  const meaning = e.kind === "apply" && e.arguments.length === 0 ? resolve(e, scope) : undefined;
  return meaning?.kind === "constant" ? meaning.name : null;
}

/** The constant of `S # {}`; null for other formulas. */
export function nonEmptyConstant({ expression: e, scope }: Formula): string | null {
  if (e.kind !== "apply" || e.name !== "#") return null;
  const [left, right] = e.arguments as [Expression, Expression];
  return right.kind === "set" && right.elements.length === 0 ? constantOf(left, scope) : null;
}

/** Drops duplicates, and numbers different conjuncts of one name, as `Small(x)` and `Small(y)`. */
export function distinctConjuncts(all: readonly Conjunct[]): readonly Conjunct[] {
  const distinct = all.filter(
    (one, i) =>
      i ===
      all.findIndex(
        ({ expression, scope }) => expression === one.expression && scope === one.scope,
      ),
  );
  return distinct.map((one, i) => {
    const earlier = distinct.slice(0, i).filter(({ name }) => name === one.name).length;
    return earlier === 0 ? one : { ...one, name: `${one.name} (${earlier + 1})` };
  });
}
