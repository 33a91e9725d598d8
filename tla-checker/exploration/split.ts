/**
 * The next-state relation as a list of named actions, split where TLC splits it: at disjunctions,
 * at `\E` over sets of constants, and at operators whose arguments are constants.
 */

import { generators } from "../evaluator/binders.ts";
import { type Context, compile, inScope } from "../evaluator/context.ts";
import { dependence } from "../scopes/dependence.ts";
import { resolve } from "../scopes/resolve.ts";
import type { Meaning } from "../scopes/scope.ts";
import { boundNames } from "../syntax/parts.ts";
import type { Expression, Quantifier, Span } from "../syntax/tree.ts";
import { asSet, show, Tuple, type Value } from "../values/index.ts";

export interface ActionName {
  readonly name: string;
  /** The name with its constant arguments: `Timeout(s1)`. */
  readonly label: string;
  /** Where the operator of that name is defined, or the disjunct where there is none. */
  readonly at: Span;
}

/** One action: its name, the disjunct to compile, and the scope that is written in. */
export interface NamedAction extends ActionName {
  readonly expression: Expression;
  readonly context: Context;
}

/** Beyond so many elements a `\E` stays a loop. */
const MAX_SPLIT = 64;

/** The actions of `e`; unnamed ones get the name `owner`. */
export function splitAction(
  e: Expression,
  context: Context,
  owner: ActionName,
): readonly NamedAction[] {
  const leaf = [{ ...owner, expression: e, context }];
  switch (e.kind) {
    case "or":
      return e.operands.flatMap((operand) => splitAction(operand, context, owner));
    case "exists":
      return splitExists(e, context, owner) ?? leaf;
    case "apply":
      return splitApplied(e, context) ?? leaf;
    default:
      return leaf;
  }
}

function splitExists(e: Quantifier, c: Context, owner: ActionName): readonly NamedAction[] | null {
  const choices = choicesOf(e, c, MAX_SPLIT);
  if (choices === null || choices.length === 0) return null;
  return choices.flatMap((inside) => splitAction(e.body, inside, owner));
}

/**
 * The context of the body for each way to choose values of the bound names. Null where a set is
 * infinite or depends on the state, and where there are more than `most` ways.
 */
export function choicesOf(
  e: Quantifier,
  c: Context,
  most = Number.POSITIVE_INFINITY,
): readonly Context[] | null {
  if (e.bounds.some(({ set }) => dependence(set, c.scope) !== 0)) return null;
  return choicesIn(e, c, most);
}

/** As `choicesOf`, whatever the sets depend on. */
export function choicesIn(
  e: Quantifier,
  c: Context,
  most = Number.POSITIVE_INFINITY,
): readonly Context[] | null {
  const frame = c.routine.frame(null);
  const sets = generators(e.bounds, c).all.map(({ set }) => asSet(set(frame), "a bound"));
  if (sets.some((set) => !set.isFinite())) return null;
  if (sets.reduce((product, set) => product * set.size, 1) > most) return null;
  const patterns = e.bounds.flatMap((bound) => bound.patterns);
  let rows: Value[][] = [[]];
  for (const [i, set] of sets.entries()) {
    const isTuple = patterns[i]?.kind === "tuple";
    const taken = (value: Value) => (isTuple && value instanceof Tuple ? value.elements : [value]);
    rows = rows.flatMap((row) => set.elements().map((value) => [...row, ...taken(value)]));
  }
  return rows.map((row) => withValues(c, boundNames(e.bounds), row));
}

function withValues(c: Context, names: readonly string[], values: readonly Value[]): Context {
  const meanings = names.map((name, i): readonly [string, Meaning] => [
    name,
    { kind: "value", value: values[i] as Value },
  ]);
  return inScope(c, c.scope.with(meanings));
}

function splitApplied(
  e: Extract<Expression, { kind: "apply" }>,
  c: Context,
): readonly NamedAction[] | null {
  const meaning = resolve(e, c.scope);
  if (meaning?.kind === "alias" && e.arguments.length === 0) {
    const owner = { name: e.name, label: e.name, at: e.at };
    return splitAction(meaning.expression, inScope(c, meaning.scope), owner);
  }
  if (meaning?.kind !== "definition" || meaning.definition.isRecursive) return null;
  const { definition } = meaning;
  const { name, at, parameters, body, scope } = definition;
  const given = e.instance.flatMap((step) => step.arguments);
  const isConstant = [...given, ...e.arguments].every(
    (argument) => dependence(argument, c.scope) === 0,
  );
  if (!isConstant || parameters.some(({ arity }) => arity > 0)) {
    return [{ name, label: name, at, expression: e, context: c }];
  }
  if (parameters.length !== e.arguments.length) return null;
  const frame = c.routine.frame(null);
  const values = e.arguments.map((argument) => compile(argument, c)(frame));
  const names = parameters.map((parameter) => parameter.name);
  const path = [...e.instance.map((step) => step.name), name].join("!");
  const shown = [...given.map((argument) => compile(argument, c)(frame)), ...values].map(show);
  const label = shown.length === 0 ? path : `${path}(${shown.join(",")})`;
  // TLC does not look into a module through its substitutions.
  if (scope.isInstance) return [{ name: path, label, at, expression: e, context: c }];
  return splitAction(body, withValues(inScope(c, scope), names, values), { name, label, at });
}
