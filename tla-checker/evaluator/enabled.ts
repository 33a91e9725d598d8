/**
 * `ENABLED A`: whether A has a successor. Substitution does not distribute over ENABLED (Specifying
 * Systems §17.8): in an instantiated module, it chooses next values for that module's own
 * variables, whatever a refinement mapping puts in their place. Those get slots after the model's.
 */
import { resolve } from "../scopes/resolve.ts";
import type { Instantiation, Lazy, Meaning, Scope } from "../scopes/scope.ts";
import type { Expression } from "../syntax/tree.ts";
import { type Context, compile, compileAction, inScope, refuse } from "./context.ts";
import type { CompiledAction, Evaluate } from "./machine.ts";

/** The count of unassigned variables never falls to 0, so that every alternative may assign. */
const PLENTY = 2 ** 29;

export function compileEnabled(action: Expression, outer: Context): Evaluate {
  const { machine, primed, initial } = outer;
  // The variables that the outer one binds have no place in a current state.
  if (primed && outer.enabledIn) {
    refuse("a primed ENABLED under the ENABLED of a refinement mapping", action.at);
  }
  const { instantiation } = outer.scope;
  const enabledIn = mappingsAround(instantiation)[0] ?? null;
  const isShifted = primed || initial || outer.isShifted === true;
  const isSameMode = enabledIn === outer.enabledIn && isShifted === outer.isShifted;
  const opened = (isSameMode ? outer.opened : undefined) ?? new Map();
  const c = { ...outer, primed: false, initial: false, enabledIn, isShifted, opened };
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

/** An instance and those around it, from the inside out, without those that only rename. */
export function mappingsAround(instantiation: Instantiation | null): readonly Instantiation[] {
  if (instantiation === null) return [];
  const images = [...instantiation.variables.values()].map((meaning) =>
    meaning.kind === "lazy" ? variableNamedBy(meaning.expression, meaning.scope) : meaning,
  );
  const keys = images.map((image) => (image?.kind === "variable" ? image.index : image));
  const isRenaming = !keys.includes(null) && new Set(keys).size === keys.length;
  return [...(isRenaming ? [] : [instantiation]), ...mappingsAround(instantiation.around)];
}

/** The variable, of the model or of an instance, that `e` is another name for; or null. */
function variableNamedBy(e: Expression, scope: Scope): Meaning | null {
  const meaning = meaningOfName(e, scope);
  if (meaning?.kind === "variable") return meaning;
  if (meaning?.kind === "lazy" && meaning.variable !== undefined) return meaning;
  const named = bodyOf(meaning);
  return named === null ? null : variableNamedBy(...named);
}

function meaningOfName(e: Expression, scope: Scope): Meaning | undefined {
  return e.kind === "apply" && e.arguments.length === 0 ? resolve(e, scope) : undefined;
}

function bodyOf(meaning: Meaning | undefined): readonly [Expression, Scope] | null {
  if (meaning?.kind === "lazy") return [meaning.expression, meaning.scope];
  if (meaning?.kind !== "definition") return null;
  const { parameters, body, scope, isRecursive } = meaning.definition;
  return parameters.length > 0 || isRecursive ? null : [body, scope];
}

/** The slot of the next state for a variable of an instance that ENABLED is in; else null. */
export function slotOf({ variable }: Lazy, c: Context): number | null {
  if (variable === undefined) return null;
  let first = c.machine.variables.length;
  for (const instantiation of mappingsAround(c.enabledIn ?? null)) {
    if (instantiation === variable.owner) return first + variable.index;
    first += instantiation.variables.size;
  }
  return null;
}

/** The slot of the next state that `e' = ...` assigns, or null if `e` is no variable. */
export function assignedBy(e: Expression, scope: Scope, c: Context): number | null {
  const named = unnamed(e, scope, c);
  return typeof named === "number" ? named : null;
}

/** What `e` is another name for: the slot of a variable, or an expression. */
function unnamed(e: Expression, scope: Scope, c: Context): number | readonly [Expression, Scope] {
  const meaning = meaningOfName(e, scope);
  if (meaning?.kind === "variable") return meaning.index;
  const slot = meaning?.kind === "lazy" ? slotOf(meaning, c) : null;
  const named = bodyOf(meaning);
  return slot ?? (named === null ? [e, scope] : unnamed(...named, c));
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
