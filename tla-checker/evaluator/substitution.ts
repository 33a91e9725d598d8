/**
 * Inlining of operators, with parameters bound to the argument expressions: TLA+'s own meaning of a
 * definition (Specifying Systems §17.3). An argument or a LET that is used twice is evaluated once.
 */

import { ACTION, dependence, STATE } from "../scopes/dependence.ts";
import { type Frame, type Routine, UNSET } from "../scopes/frames.ts";
import { LET } from "../scopes/linker.ts";
import { type Argument, argumentMeaning } from "../scopes/resolve.ts";
import { type Lazy, type Meaning, Scope } from "../scopes/scope.ts";
import { usesOf } from "../syntax/parts.ts";
import { type Expression, type Parameter, type Span, TlaError } from "../syntax/tree.ts";
import type { Value } from "../values/index.ts";
import { type Context, compile, frameAt, inScope, outward } from "./context.ts";
import type { Evaluate } from "./machine.ts";
import { compileKept } from "./unrolling.ts";

/** Whether evaluating `e` again costs no more than caching its value. */
function isCheap(e: Expression, scope: Scope): boolean {
  if (e.kind === "number" || e.kind === "string") return true;
  if (e.kind !== "apply" || e.arguments.length > 0 || e.instance.length > 0) return false;
  const meaning = scope.lookup(e.name);
  if (meaning?.kind === "lazy") {
    return meaning.memo !== null || isCheap(meaning.expression, meaning.scope);
  }
  return meaning?.kind === "variable" || meaning?.kind === "value" || meaning?.kind === "local";
}

/** The dependencies on values that are still being assigned; these prevent caching. */
export function changing({ initial }: Context): number {
  return initial ? ACTION | STATE : ACTION;
}

/** An operator's body with its parameters bound, and the cache slots to clear at each entry. */
export interface Applied {
  readonly inside: Context;
  readonly memos: readonly number[];
}

/** Binds `parameters` to `given` for a body that takes the place of the application. */
export function inline(
  parameters: readonly Parameter[],
  body: Expression,
  scope: Scope,
  given: readonly Argument[],
  c: Context,
): Applied {
  const memos: number[] = [];
  const names = parameters.map((parameter, i): readonly [string, Meaning] => {
    const argument = given[i] as Argument;
    const isOnce =
      parameter.arity > 0 ||
      isCheap(argument.expression, argument.scope) ||
      usesOf(parameter.name, body) < 2 ||
      (dependence(argument.expression, argument.scope) & changing(c)) !== 0;
    const memo = isOnce ? null : { routine: c.routine, slot: c.routine.allocate() };
    if (memo !== null) memos.push(memo.slot);
    const meaning = argumentMeaning(parameter, argument, c.primed, memo);
    return [parameter.name, meaning.kind === "lazy" ? withKeptSlot(meaning, c, memos) : meaning];
  });
  return { inside: inScope(c, names.length === 0 ? scope : scope.with(names)), memos };
}

/** In an unrolled recursion, adds a slot for the values that `memo` cannot hold to `memos`. */
function withKeptSlot(lazy: Lazy, { unrolled, routine }: Context, memos: number[]): Lazy {
  if (unrolled === undefined) return lazy;
  const slot = routine.allocate();
  memos.push(slot);
  return { ...lazy, kept: { routine, slot } };
}

/** `run`, after clearing the cache slots. */
export function clearingCaches<T>(
  memos: readonly number[],
  run: (frame: Frame) => T,
): (frame: Frame) => T {
  if (memos.length === 0) return run;
  if (memos.length === 1) {
    const [slot] = memos as [number];
    return (frame) => {
      frame[slot] = UNSET;
      return run(frame);
    };
  }
  return (frame) => {
    for (let i = 0; i < memos.length; i++) frame[memos[i] as number] = UNSET;
    return run(frame);
  };
}

function surrounds(outer: Routine, routine: Routine): boolean {
  let at: Routine | null = routine;
  while (at !== null && at !== outer) at = at.parent;
  return at === outer;
}

const computations = new WeakMap<Lazy, Evaluate>();

/** The value of an argument or a LET where it is used. */
export function compileLazy(lazy: Lazy, c: Context): Evaluate {
  const { expression, scope, memo, kept } = lazy;
  const primed = c.primed || (lazy.primed && c.isShifted !== true);
  const isSameState = primed === lazy.primed && c.isIntermediate !== true && c.isShifted !== true;
  // Code that is shared by all calls of an operator has no frame in which the value is cached.
  if (memo === null || !isSameState || !surrounds(memo.routine, c.routine)) {
    const inside = { ...c, scope, primed };
    const isKept = kept !== undefined && surrounds(kept.routine, c.routine);
    return isKept ? compileKept(lazy, kept, inside) : compile(expression, inside);
  }
  const { routine, slot } = memo;
  const hops = outward(c.routine, routine);
  let compute = computations.get(lazy);
  if (compute === undefined) {
    compute = compile(expression, { ...c, routine, scope, primed });
    computations.set(lazy, compute);
  }
  const evaluate = compute;
  return (frame) => {
    const home = hops === 0 ? frame : frameAt(frame, hops);
    let value = home[slot];
    if (value === UNSET) {
      value = evaluate(home);
      home[slot] = value;
    }
    return value as Value;
  };
}

/** A LET around something to compile: its plain definitions are evaluated once for each entry. */
export function compileLet<T>(
  e: Extract<Expression, { kind: "let" }>,
  c: Context,
  compileBody: (body: Expression, inside: Context) => (frame: Frame) => T,
): (frame: Frame) => T {
  const { scope, memos } = openLet(e, c);
  return clearingCaches(memos, compileBody(e.body, inScope(c, scope)));
}

function openLet(
  e: Extract<Expression, { kind: "let" }>,
  c: Context,
): { readonly scope: Scope; readonly memos: readonly number[] } {
  const scope = new Scope(c.scope);
  c.linker.readUnits(e.definitions, scope, LET, null);
  const memos: number[] = [];
  for (const [name, meaning] of [...scope.exported()]) {
    if (meaning.kind !== "definition") continue;
    const { parameters, body, isRecursive } = meaning.definition;
    if (parameters.length > 0 || isRecursive) continue;
    const isOnce = (dependence(body, scope) & changing(c)) !== 0;
    const memo = isOnce ? null : { routine: c.routine, slot: c.routine.allocate() };
    if (memo !== null) memos.push(memo.slot);
    const lazy: Lazy = { kind: "lazy", expression: body, scope, primed: c.primed, memo };
    scope.redefine(name, withKeptSlot(lazy, c, memos));
  }
  return { scope, memos };
}

/** Reads a slot of a frame that surrounds this one, or is it. */
export function readSlot(c: Context, home: Context["routine"], slot: number, at: Span): Evaluate {
  const hops = outward(c.routine, home);
  let routine: Context["routine"] | null = c.routine;
  for (let i = 0; i < hops && routine !== null; i++) routine = routine.parent;
  if (routine !== home) {
    throw new TlaError("a name used outside the operator that binds it is not supported", at);
  }
  if (hops === 0) return (frame) => frame[slot] as Value;
  if (hops === 1) return (frame) => (frame[0] as Frame)[slot] as Value;
  return (frame) => frameAt(frame, hops)[slot] as Value;
}
