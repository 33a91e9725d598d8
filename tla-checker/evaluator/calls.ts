/**
 * Operators that cannot be inlined, because they are recursive or called from outside: each runs on
 * its own frame. An argument is evaluated before the call if the body is strict in it, else on
 * first use: TLA+ has no order of evaluation.
 */

import { ACTION, dependence, dependenceOfDefinition, ENABLED } from "../scopes/dependence.ts";
import { type Frame, Routine } from "../scopes/frames.ts";
import { LOOPS } from "../scopes/inputs.ts";
import { type Argument, resolve } from "../scopes/resolve.ts";
import type { Definition, Meaning, Scope } from "../scopes/scope.ts";
import { baseOperators } from "../standard/index.ts";
import { partsOf } from "../syntax/parts.ts";
import { type Expression, type Parameter, type Span, TlaError } from "../syntax/tree.ts";
import type { Value } from "../values/index.ts";
import { bind, type Context, compile, compileArgument, frameAt, outward } from "./context.ts";
import type { Evaluate } from "./machine.ts";
import { demandSameState, isSameList, NeedsUnrolling } from "./unrolling.ts";

/** An argument that was not evaluated yet. */
export class Thunk {
  private evaluate: Evaluate | null;
  private frame: Frame | null;
  private value: Value | undefined;

  constructor(evaluate: Evaluate, frame: Frame) {
    this.evaluate = evaluate;
    this.frame = frame;
  }

  force(): Value {
    if (this.evaluate !== null) {
      this.value = this.evaluate(this.frame as Frame);
      this.evaluate = null;
      this.frame = null;
    }
    return this.value as Value;
  }
}

/** An argument that reads a state in the making: it is evaluated again when that has changed. */
export class ChangingThunk extends Thunk {
  private readonly again: () => Value;
  private readonly making: () => readonly (Value | undefined)[];
  private last: { readonly state: readonly unknown[]; readonly value: Value } | null = null;

  constructor(evaluate: Evaluate, frame: Frame, { machine, initial }: Context) {
    super(evaluate, frame);
    this.again = () => evaluate(frame);
    this.making = () => (initial ? machine.current : machine.next);
  }

  override force(): Value {
    const state = this.making();
    if (this.last === null || !isSameList(this.last.state, state)) {
      this.last = { state: [...state], value: this.again() };
    }
    return this.last.value;
  }
}

interface Callable {
  readonly parent: Routine;
  readonly routine: Routine;
  readonly slots: readonly number[];
  readonly isStrict: readonly boolean[];
  readonly primed: boolean;
  readonly enabledIn: Context["enabledIn"];
  body: Evaluate | null;
  /** What compiling the body threw. */
  failure?: unknown;
}

const callables = new WeakMap<Context["linker"], Map<string, Map<Definition, Callable[]>>>();

function callablesOf(definition: Definition, c: Context): Callable[] {
  let modes = callables.get(c.linker);
  if (modes === undefined) {
    modes = new Map();
    callables.set(c.linker, modes);
  }
  const mode = `${c.traced} ${c.initial} ${c.isIntermediate} ${c.isShifted === true}`;
  let known = modes.get(mode);
  if (known === undefined) {
    known = new Map();
    modes.set(mode, known);
  }
  let list = known.get(definition);
  if (list === undefined) {
    list = [];
    known.set(definition, list);
  }
  return list;
}

/** The arguments of a RECURSIVE operator. They are passed as values, which ENABLED cannot bind. */
export function compileFramedArguments(
  definition: Definition,
  given: readonly Argument[],
  c: Context,
  at: Span,
): readonly Evaluate[] {
  const isOperator = (i: number): boolean => (definition.parameters[i] as Parameter).arity > 0;
  const levels = given.map(({ expression, scope }) => dependence(expression, scope));
  const own = dependenceOfDefinition(definition);
  const operators = levels.reduce((bits, level, i) => (isOperator(i) ? bits | level : bits), 0);
  // Under the ENABLED of an instance, each level of the recursion may bind other variables.
  const hasPrimes = c.primed || c.enabledIn || levels.some((level) => (level & ACTION) !== 0);
  if (((own | operators) & ENABLED && hasPrimes) || (operators & ENABLED && own & ACTION)) {
    throw new NeedsUnrolling(`an argument of ${definition.name}`, at);
  }
  return given.map((argument, i) =>
    isOperator(i) ? operatorValue(argument, c, c.primes ?? 0) : compileArgument(argument, c),
  );
}

/** A call of a RECURSIVE operator. `unrolled` serves if its body turns out to need that. */
export function callRecursive(
  definition: Definition,
  given: readonly Argument[],
  c: Context,
  at: Span,
  unrolled: Evaluate,
): Evaluate {
  const closures = compileFramedArguments(definition, given, c, at);
  const callable = callableOf(definition, c);
  if ("failure" in callable) throw callable.failure;
  const hops = outward(c.routine, callable.parent);
  const { routine, slots, isStrict } = callable;
  return (frame) => {
    const { body } = callable;
    if (body === null) return unrolled(frame);
    const inner = routine.frame(hops === 0 ? frame : frameAt(frame, hops));
    for (let i = 0; i < closures.length; i++) {
      const closure = closures[i] as Evaluate;
      inner[slots[i] as number] = isStrict[i] === true ? closure(frame) : new Thunk(closure, frame);
    }
    return body(inner);
  };
}

/** The operator's code for calls from `c`: compiled once for all calls that can share it. */
function callableOf(definition: Definition, c: Context): Callable {
  const list = callablesOf(definition, c);
  for (const callable of list) {
    if (callable.primed !== c.primed || callable.enabledIn !== (c.enabledIn ?? null)) continue;
    for (let at: Routine | null = c.routine; at !== null; at = at.parent) {
      if (at === callable.parent) return callable;
    }
  }
  const { parameters, body, scope, name } = definition;
  const routine = new Routine(c.routine);
  const slots = parameters.map(() => routine.allocate());
  const isStrict = parameters.map(
    (parameter) => parameter.arity > 0 || isNeeded(parameter.name, body, name),
  );
  const callable: Callable = {
    parent: c.routine,
    routine,
    slots,
    isStrict,
    primed: c.primed,
    enabledIn: c.enabledIn ?? null,
    body: null,
  };
  list.push(callable);
  const names = parameters.map((parameter, i): readonly [string, Meaning] => [
    parameter.name,
    {
      kind: parameter.arity > 0 ? "local-operator" : isStrict[i] ? "local" : "local-thunk",
      routine,
      slot: slots[i] as number,
      primes: c.primes ?? 0,
    },
  ]);
  try {
    callable.body = compile(body, { ...c, routine, scope: scope.with(names), unrolled: undefined });
  } catch (error) {
    callable.failure = error;
  }
  return callable;
}

export function force(value: unknown): Value {
  return value instanceof Thunk ? value.force() : (value as Value);
}

/** Forms whose parts are all evaluated. */
const STRICT: ReadonlySet<Expression["kind"]> = new Set([
  "set",
  "tuple",
  "record",
  "product",
  "function-set",
  "record-set",
  "field",
  "index",
]);

/** Whether evaluating `e`, the body of `self`, always evaluates `name`. */
function isNeeded(name: string, e: Expression, self: string): boolean {
  const needs = (part: Expression): boolean => isNeeded(name, part, self);
  switch (e.kind) {
    case "apply": {
      if (e.name === name) return true;
      const isSymbol = !/^\w/.test(e.name) && !/^(=>|~)$/.test(e.name);
      return (e.name === self || isSymbol) && e.arguments.some(needs);
    }
    case "and":
    case "or":
      return needs(e.operands[0] as Expression);
    case "if":
      return needs(e.condition) || (needs(e.then) && needs(e.else));
    case "case":
      return needs((e.arms[0] as (typeof e.arms)[0]).guard);
    case "let":
      return needs(e.body);
    case "except":
      return needs(e.function);
    default:
      if (STRICT.has(e.kind)) return partsOf(e).some(({ expression }) => needs(expression));
      // Of a binder, the sets are evaluated, the body perhaps never.
      return partsOf(e).some(
        ({ expression, bound }) => bound.length === 0 && LOOPS.has(e.kind) && needs(expression),
      );
  }
}

const MAKES_SETS: ReadonlySet<string> = new Set(["\\cup", "\\cap", "\\"]);

/** From this cost on, memoisation is cheaper than evaluating again. */
const MIN_COST_TO_MEMOISE = 14;

/**
 * A memoised call, or null if that does not pay. It applies to a unary operator that iterates over
 * a set and reads nothing else. States share most values, so calls like `IsLog(log[s])` repeat.
 */
export function callMemoised(
  definition: Definition,
  given: readonly Argument[],
  c: Context,
): Evaluate | null {
  const { parameters, body, name } = definition;
  const [parameter] = parameters;
  if (parameter === undefined || parameters.length > 1 || parameter.arity > 0) return null;
  if (c.traced || costOf(body) < MIN_COST_TO_MEMOISE) return null;
  if (dependenceOfDefinition(definition) !== 0 || !isNeeded(parameter.name, body, name))
    return null;
  const argument = compileArgument(given[0] as Argument, c);
  const remember = memoised(definition, parameter, c);
  // Consecutive states are similar, so the argument is mostly the previous one.
  let last: Value | undefined;
  let result: Value | undefined;
  return (frame) => {
    const value = argument(frame);
    if (value !== last) {
      result = remember(value);
      last = value;
    }
    return result as Value;
  };
}

const memoTables = new WeakMap<Definition, (value: Value) => Value>();

/** The operator's value for an argument, shared by all of its calls. */
function memoised(
  definition: Definition,
  parameter: Parameter,
  c: Context,
): (value: Value) => Value {
  const before = memoTables.get(definition);
  if (before !== undefined) return before;
  const { body, scope } = definition;
  const routine = new Routine(null);
  const slot = routine.allocate();
  const inside = scope.with([[parameter.name, { kind: "local", routine, slot }]]);
  const run = compile(body, { ...c, routine, scope: inside, primed: false, initial: false });
  const remembered = new WeakMap<object, Value>();
  const remember = (value: Value): Value => {
    const known = typeof value === "object" ? remembered.get(value) : undefined;
    if (known !== undefined) return known;
    const inner = routine.frame(null);
    inner[slot] = value;
    const result = run(inner);
    if (typeof value === "object") remembered.set(value, result);
    return result;
  };
  memoTables.set(definition, remember);
  return remember;
}

/** An estimate of the subexpressions evaluated; loops over sets weigh more. */
function costOf(e: Expression): number {
  const isMaking = e.kind === "apply" && MAKES_SETS.has(e.name);
  const own = LOOPS.has(e.kind) ? MIN_COST_TO_MEMOISE : isMaking ? 10 : 1;
  return partsOf(e).reduce((sum, { expression }) => sum + costOf(expression), own);
}

/**
 * A closure whose value is a JavaScript function of values: an operator as an argument. `primes` is
 * given if its arguments may depend on the state, so that it must not prime them.
 */
export function operatorValue(
  { expression, scope }: Argument,
  c: Context,
  primes?: number,
): Evaluate {
  if (expression.kind === "lambda") {
    return asFunction(expression.parameters, expression.body, scope, c, primes);
  }
  if (expression.kind !== "apply" || expression.arguments.length > 0) {
    throw new TlaError("an operator is expected: a name or a LAMBDA", expression.at);
  }
  const meaning = resolve(expression, scope, c.primed);
  if (meaning?.kind === "alias") return operatorValue(meaning, c, primes);
  if (meaning?.kind === "standard") return () => meaning.operator.apply as unknown as Value;
  if (meaning?.kind === "local-operator") {
    demandSameState(meaning, expression.name, c, expression.at);
    const hops = outward(c.routine, meaning.routine);
    return (frame) => frameAt(frame, hops)[meaning.slot] as Value;
  }
  const { name, at } = expression;
  const arity =
    meaning?.kind === "definition"
      ? meaning.definition.parameters.length
      : (baseOperators.get(name)?.parameters.length ?? 0);
  if (arity === 0) throw new TlaError(`an operator with parameters is expected, not ${name}`, at);
  // Names that no module can use.
  const names = Array.from({ length: arity }, (_, i) => ` ${i}`);
  const given = names.map((each): Expression => {
    return { kind: "apply", instance: [], name: each, arguments: [], at };
  });
  return asFunction(names, { ...expression, arguments: given }, scope, c, primes);
}

/** The function of `parameters` that evaluates `body` on a frame of its own. */
function asFunction(
  parameters: readonly string[],
  body: Expression,
  scope: Scope,
  c: Context,
  primes: number | undefined,
): Evaluate {
  const routine = new Routine(c.routine);
  const { inside, slots } = bind({ ...c, routine, scope }, parameters, primes);
  const evaluate = compile(body, inside);
  return (frame) => {
    const apply = (...values: Value[]): Value => {
      const inner = routine.frame(frame);
      for (let i = 0; i < slots.length; i++) inner[slots[i] as number] = values[i];
      return evaluate(inner);
    };
    return apply as unknown as Value;
  };
}
