/**
 * The compilation context: the scope, the frame, and which state is read. Forms compile their parts
 * through the context, so that they can live in separate files without import cycles.
 */

import type { Frame, Routine } from "../scopes/frames.ts";
import type { Linker } from "../scopes/linker.ts";
import type { Argument } from "../scopes/resolve.ts";
import type { Definition, Instantiation, Meaning, Scope } from "../scopes/scope.ts";
import { type Expression, type Span, TlaError } from "../syntax/tree.ts";
import { EvaluationError, type Value } from "../values/index.ts";
import type { CompiledAction, Evaluate, Machine } from "./machine.ts";

/** The two ways to compile an expression; `newContext` supplies them. */
export interface Compiler {
  /** As a value. */
  readonly value: (e: Expression, c: Context) => Evaluate;
  /** As an action, which makes states and goes on with `then` in each. */
  readonly action: (e: Expression, c: Context, then: CompiledAction) => CompiledAction;
}

export interface Context {
  readonly compiler: Compiler;
  readonly machine: Machine;
  readonly linker: Linker;
  readonly scope: Scope;
  readonly routine: Routine;
  /** Under a prime: variables are those of the next state. */
  readonly primed: boolean;
  /** The number of primes around it. ENABLED allows more than one. */
  readonly primes?: number;
  /** Initial states are being made: unprimed variables are assigned, and may not be yet. */
  readonly initial: boolean;
  /**
   * Errors carry their location. This is slower, so only a failed evaluation is repeated with it.
   */
  readonly traced: boolean;
  /** Under an ENABLED: the innermost instance around it whose variables it assigns. */
  readonly enabledIn?: Instantiation | null;
  /** Under an ENABLED that is primed or initial: the current state is the one in the making. */
  readonly isShifted?: boolean;
  /** The RECURSIVE operators that are being inlined around it: see `unrolling.ts`. */
  readonly unrolled?: readonly Definition[] | undefined;
  /** Right of `\cdot`: the current state is the intermediate one, so caches do not apply. */
  readonly isIntermediate?: boolean;
  /** Records the false subformula; set only to explain why a pair is not a step. */
  readonly probe?: Probe;
  /** The bodies of functions and RECURSIVE operators that this stands in, as actions. */
  readonly opened?: ReadonlyMap<object, ActionBody>;
  /** The constructors of all such functions, also those outside an ENABLED. */
  readonly functions?: readonly Expression[];
}

/** A body that is compiled, or being compiled: its own applications inside it come back to it. */
export interface ActionBody {
  readonly routine: Routine;
  /** The slot of what follows the application. */
  readonly after: number;
  /** For each parameter, `FramedParameter.changes`. */
  readonly changes: readonly number[];
  /** Fills the slots of a new frame: `from` is the frame that the arguments are evaluated in. */
  readonly enter: (inner: Frame, given: readonly Evaluate[], from: Frame) => void;
  act: CompiledAction | null;
  /** Compiles `act`, where that waits for the first call. */
  finish?: () => CompiledAction;
}

export function compile(e: Expression, c: Context): Evaluate {
  return c.compiler.value(e, c);
}

export function compileAction(e: Expression, c: Context, then: CompiledAction): CompiledAction {
  return c.compiler.action(e, c, then);
}

export function compileAll(expressions: readonly Expression[], c: Context): readonly Evaluate[] {
  return expressions.map((each) => compile(each, c));
}

export function evaluateAll(closures: readonly Evaluate[], frame: Frame): Value[] {
  const values = new Array<Value>(closures.length);
  for (let i = 0; i < closures.length; i++) values[i] = (closures[i] as Evaluate)(frame);
  return values;
}

export function compileArgument({ expression, scope }: Argument, c: Context): Evaluate {
  return compile(expression, inScope(c, scope));
}

/** The part of an action that was found false after the most others were found true. */
export class Probe {
  /** Parts found true on the way that is being tried. */
  passed = 0;
  private most = -1;
  /** The subformula that was false; null if there was none. */
  failed: Expression | null = null;

  note(e: Expression): void {
    if (this.passed <= this.most) return;
    this.most = this.passed;
    this.failed = e;
  }
}

export function inScope(c: Context, scope: Scope): Context {
  return scope === c.scope ? c : { ...c, scope };
}

/** Binds names to new slots of the frame; gives the context inside and the slots. */
export function bind(
  c: Context,
  names: readonly string[],
  primes?: number,
): { readonly inside: Context; readonly slots: readonly number[] } {
  const { routine } = c;
  const slots = names.map(() => routine.allocate());
  const meanings = names.map((name, i): readonly [string, Meaning] => [
    name,
    { kind: "local", routine, slot: slots[i] as number, ...(primes !== undefined && { primes }) },
  ]);
  return { inside: inScope(c, c.scope.with(meanings)), slots };
}

/** The way from a frame of `from` out to the frame of `to`, which surrounds it. */
export function outward(from: Routine, to: Routine): number {
  return from.depth - to.depth;
}

/** The frame `hops` routines further out. */
export function frameAt(frame: Frame, hops: number): Frame {
  let at = frame;
  for (let i = 0; i < hops; i++) at = at[0] as Frame;
  return at;
}

/** Adds a location to an error, unless it has one. */
export function withLocation(error: unknown, at: Span): unknown {
  if (error instanceof EvaluationError) return new TlaError(error.message, at, { cause: error });
  if (error instanceof RangeError && /call stack/.test(error.message)) {
    return new TlaError("recursion without end, or too deep", at);
  }
  return error;
}

/** `evaluate`, and where the context is traced, with the place of its errors. */
export function trace(c: Context, e: Expression, evaluate: Evaluate): Evaluate {
  if (!c.traced) return evaluate;
  return (frame) => {
    try {
      return evaluate(frame);
    } catch (error) {
      throw withLocation(error, e.at);
    }
  };
}

/** Refuses an unsupported construct. */
export function refuse(what: string, at: Span): never {
  throw new TlaError(`${what} is not supported`, at);
}
