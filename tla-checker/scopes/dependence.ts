/**
 * The static dependencies of an expression. TLA+ calls this its level (Specifying Systems §17.2):
 * constant, state or action.
 */

import { partsOf, partsOfUnits } from "../syntax/parts.ts";
import type { Expression } from "../syntax/tree.ts";
import type { Definition, Lazy, Meaning, Scope } from "./scope.ts";

type Apply = Extract<Expression, { kind: "apply" }>;

/** The expression reads variables. */
export const STATE = 1;
/** The expression reads primed variables, so it refers to a pair of states. */
export const ACTION = 2;
/** The expression reads a name that an enclosing binder or an operator's parameter binds. */
export const LOCAL = 4;
/** The expression is a temporal formula. */
export const TEMPORAL = 8;
/** The expression contains ENABLED, so parts of it may be evaluated with another next state. */
export const ENABLED = 16;

/** Impure standard operators, which are never cached. */
const IMPURE = new Set(["Print", "PrintT", "TLCGet", "TLCSet", "RandomElement", "JavaTime"]);

export function isImpure(name: string): boolean {
  return IMPURE.has(name);
}

export function withPlaceholders(scope: Scope, names: readonly string[]): Scope {
  if (names.length === 0) return scope;
  return scope.with(names.map((name) => [name, { kind: "placeholder" }] as const));
}

const known = new WeakMap<Definition | Lazy, number>();
/** The stack of definitions whose dependence is not final yet, with the bits known so far. */
const open: { readonly key: Definition | Lazy; bits: number }[] = [];
/** The lowest position in `open` that the current definition refers to (Tarjan's lowlink). */
let firstUsed = 0;

/**
 * Caches the result of `find`. Mutually recursive definitions share one dependence, and are found
 * by Tarjan's algorithm for strongly connected components.
 */
function remembered(key: Definition | Lazy, find: () => number): number {
  const before = known.get(key);
  if (before !== undefined) return before;
  const at = open.findIndex((each) => each.key === key);
  if (at !== -1) {
    firstUsed = Math.min(firstUsed, at);
    return open[at]?.bits ?? 0;
  }
  const own = { key, bits: 0 };
  const [outer, index] = [firstUsed, open.push(own) - 1];
  firstUsed = index;
  try {
    own.bits = find();
  } catch (error) {
    open.length = index;
    throw error;
  }
  if (firstUsed === index) {
    const component = open.splice(index);
    own.bits = component.reduce((bits, each) => bits | each.bits, 0);
    for (const each of component) known.set(each.key, own.bits);
  }
  firstUsed = Math.min(outer, firstUsed);
  return own.bits;
}

/** What `e` depends on in `scope`: the bits above, added up. */
export function dependence(e: Expression, scope: Scope): number {
  let bits = ownDependence(e, scope);
  if (e.kind === "let") return bits | dependenceOfLet(e, scope);
  for (const { expression, bound } of partsOf(e)) {
    bits |= dependence(expression, withPlaceholders(scope, bound));
  }
  // ENABLED refers to one state, whatever its action says of the next.
  if (e.kind === "enabled") bits = (bits & ~ACTION) | STATE | ENABLED;
  return bits;
}

/** The dependence of a LET includes that of all its definitions, since any of them may be used. */
function dependenceOfLet(e: Extract<Expression, { kind: "let" }>, scope: Scope): number {
  const names = e.definitions.flatMap((unit) =>
    "name" in unit && unit.name !== null ? [unit.name] : [],
  );
  const inner = withPlaceholders(scope, names);
  let bits = dependence(e.body, inner);
  for (const { expression, bound } of partsOfUnits(e.definitions)) {
    bits |= dependence(expression, withPlaceholders(inner, bound));
  }
  if (!e.definitions.some(({ kind }) => kind === "instance")) return bits;
  // An INSTANCE brings definitions and substitutions that the LET's text lacks, so link it.
  const linked = scope.with([]);
  linked.readLet?.(e.definitions, linked);
  return bits | dependence(e.body, linked);
}

function ownDependence(e: Expression, scope: Scope): number {
  switch (e.kind) {
    // These are actions even if the operand looks constant: a parameter may stand for a variable.
    case "prime":
    case "unchanged":
    case "square-action":
    case "angle-action":
      return ACTION | STATE;
    case "always":
    case "eventually":
    case "leads-to":
      return TEMPORAL;
    case "fairness":
      return TEMPORAL | ENABLED;
    case "at":
      return LOCAL;
    case "apply":
      // The right side of a composition is read in another state.
      return e.name === "\\cdot" ? ACTION | STATE : dependenceOfName(e, scope);
    default:
      return 0;
  }
}

/** What a name stands for, whatever the parameters of its instances are. */
function meaningOf(e: Apply, scope: Scope): Meaning | undefined {
  let inside = scope;
  for (const step of e.instance) {
    const meaning = inside.lookup(step.name);
    if (meaning?.kind !== "instance") return undefined;
    inside = meaning.instantiate(
      withPlaceholders(
        meaning.scope,
        meaning.parameters.map(({ name }) => name),
      ),
    );
  }
  return inside.lookup(e.name);
}

function dependenceOfName(e: Apply, scope: Scope): number {
  const meaning = meaningOf(e, scope);
  switch (meaning?.kind) {
    case "variable":
      return STATE;
    case "local":
      return LOCAL;
    case "local-thunk":
    case "local-operator":
      return LOCAL | (meaning.changes ?? 0);
    case "lazy": {
      const bits = remembered(meaning, () => dependence(meaning.expression, meaning.scope));
      const isPrimed = meaning.primed && (bits & STATE) !== 0;
      // A variable of an instance may change under ENABLED, even if a constant stands for it.
      return bits | (isPrimed ? ACTION : 0) | (meaning.variable === undefined ? 0 : STATE);
    }
    case "alias":
      return dependence(meaning.expression, meaning.scope);
    case "definition":
      return dependenceOfDefinition(meaning.definition);
    case "standard":
      return IMPURE.has(meaning.operator.name) ? STATE : 0;
    default:
      return 0;
  }
}

/** What a definition depends on, its parameters apart. */
export function dependenceOfDefinition(definition: Definition): number {
  return remembered(definition, () => {
    const { parameters, body, scope, isRecursive } = definition;
    const names = parameters.map(({ name }) => name);
    // A recursive definition is taken to read the state: that is always safe.
    return (isRecursive ? STATE : 0) | dependence(body, withPlaceholders(scope, names));
  });
}

/** Whether a definition is directly or indirectly recursive. */
export function usesItself(definition: Definition): boolean {
  const seen = new Set<string>();
  const visit = (e: Expression, scope: Scope): boolean => {
    const meaning = e.kind === "apply" ? meaningOf(e, scope) : undefined;
    if (meaning?.kind === "alias" && visit(meaning.expression, meaning.scope)) return true;
    if (meaning?.kind === "definition") {
      const { module, name, body, scope: home } = meaning.definition;
      if (meaning.definition === definition) return true;
      // Compare by name, because each use of an instance with parameters makes new definitions.
      const key = `${module}!${name}`;
      const isNew = !seen.has(key);
      seen.add(key);
      if (isNew && visit(body, home)) return true;
    }
    const defined = e.kind === "let" ? partsOfUnits(e.definitions) : [];
    return [...partsOf(e), ...defined].some((part) => visit(part.expression, scope));
  };
  return visit(definition.body, definition.scope);
}
