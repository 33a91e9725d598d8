/**
 * `ENABLED A`: whether A has a successor. Substitution does not distribute over ENABLED (Specifying
 * Systems §17.8): in an instantiated module, it chooses next values for that module's own
 * variables, whatever a refinement mapping puts in their place. Those get slots after the model's.
 */
import { resolve, variableOf } from "../scopes/resolve.ts";
import type { Instantiation, Lazy, Scope } from "../scopes/scope.ts";
import type { Expression } from "../syntax/tree.ts";
import { type Context, compile, compileAction, inScope } from "./context.ts";
import type { CompiledAction, Evaluate } from "./machine.ts";

/** The count of unassigned variables never falls to 0, so that every alternative may assign. */
const PLENTY = 2 ** 29;

export function compileEnabled(action: Expression, outer: Context): Evaluate {
  const { machine, primed } = outer;
  const { instantiation } = outer.scope;
  const enabledIn = instantiation === null || isRenaming(instantiation) ? null : instantiation;
  const c = { ...outer, primed: false, enabledIn };
  const act =
    action.kind === "angle-action"
      ? compileAction(action.action, c, compileMayChange(action.subscript, c))
      : compileAction(action, c, () => true);
  return (frame) => {
    const { current, next, unassigned } = machine;
    if (primed) machine.current = next;
    machine.clearNext();
    if (enabledIn !== null) machine.unassigned = PLENTY;
    try {
      return act(frame);
    } finally {
      machine.current = current;
      machine.next = next;
      machine.unassigned = unassigned;
    }
  };
}

/** Whether each variable stands for another variable of the model. Then they need no slots. */
function isRenaming(instantiation: Instantiation): boolean {
  const variables = [...instantiation.values()].map((meaning) => {
    if (meaning.kind === "lazy") return variableOf(meaning.expression, meaning.scope);
    return meaning.kind === "variable" ? meaning.index : null;
  });
  return !variables.includes(null) && new Set(variables).size === variables.length;
}

/** The slot of the next state for a variable of the instance that ENABLED is in; else null. */
export function slotOf({ variable }: Lazy, c: Context): number | null {
  if (variable === undefined || variable.owner !== c.enabledIn) return null;
  return c.machine.variables.length + variable.index;
}

/** The slot of the next state that `e' = ...` assigns, or null if `e` is no variable. */
export function assignedBy(e: Expression, scope: Scope, c: Context): number | null {
  const named = unnamed(e, scope, c);
  return typeof named === "number" ? named : null;
}

/** What `e` is another name for: the slot of a variable, or an expression. */
function unnamed(e: Expression, scope: Scope, c: Context): number | readonly [Expression, Scope] {
  const meaning = e.kind === "apply" && e.arguments.length === 0 ? resolve(e, scope) : undefined;
  if (meaning?.kind === "variable") return meaning.index;
  if (meaning?.kind === "lazy") {
    return slotOf(meaning, c) ?? unnamed(meaning.expression, meaning.scope, c);
  }
  if (meaning?.kind !== "definition") return [e, scope];
  const { parameters, body, scope: home, isRecursive } = meaning.definition;
  return parameters.length > 0 || isRecursive ? [e, scope] : unnamed(body, home, c);
}

/** Whether the subscript can differ in the next state. A variable without a value there can. */
function compileMayChange(e: Expression, c: Context): CompiledAction {
  const named = unnamed(e, c.scope, c);
  if (typeof named !== "number" && named[0].kind === "tuple") {
    const parts = named[0].elements.map((each) => compileMayChange(each, inScope(c, named[1])));
    return (frame) => parts.some((mayChange) => mayChange(frame));
  }
  const { machine } = c;
  const isSame = compile({ kind: "unchanged", operand: e, at: e.at }, c);
  if (typeof named !== "number") return (frame) => !isSame(frame);
  return (frame) => machine.next[named] === undefined || !isSame(frame);
}
