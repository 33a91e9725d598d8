/** The application of operators: variables and constants too, which take no arguments. */

import { type Apply, type Argument, checkArity, resolve } from "../scopes/resolve.ts";
import type { Definition, Meaning, Scope } from "../scopes/scope.ts";
import { baseOperators, type StandardOperator, tlcGetNext } from "../standard/index.ts";
import { type Expression, type Span, TlaError } from "../syntax/tree.ts";
import { EvaluationError, type Value } from "../values/index.ts";
import { compileBuiltin } from "./builtin.ts";
import { callMemoised, callRecursive, force, operatorValue } from "./calls.ts";
import { compileComposition } from "./composition.ts";
import { type Context, compile, compileArgument, refuse } from "./context.ts";
import { slotOf } from "./enabled.ts";
import type { Evaluate } from "./machine.ts";
import { compileStateFunction } from "./state-functions.ts";
import { clearingCaches, compileLazy, inline, readSlot } from "./substitution.ts";
import { demandSameState, framedOrUnrolled } from "./unrolling.ts";

export function compileApply(e: Apply, c: Context): Evaluate {
  const given = e.arguments.map((expression) => ({ expression, scope: c.scope }));
  return compileNamed(e, c.scope, given, c);
}

/** `e`'s operator, looked up in `scope`, applied to arguments with scopes of their own. */
function compileNamed(e: Apply, scope: Scope, given: readonly Argument[], c: Context): Evaluate {
  const meaning = resolve(e, scope, c.primed);
  if (meaning !== undefined) return compileMeaning(meaning, e.name, given, c, e.at);
  const builtin = baseOperators.get(e.name);
  if (builtin !== undefined) return compileBuiltin(builtin, given, c, e.at);
  if (e.name === "\\cdot" && e.arguments.length === 2) return compileComposition(e, c);
  if (e.name === "\\cdot" || e.name === "-+->") refuse(`the operator ${e.name}`, e.at);
  throw new TlaError(`${e.name} is not defined or declared`, e.at);
}

function compileMeaning(
  meaning: Meaning,
  name: string,
  given: readonly Argument[],
  c: Context,
  at: Span,
): Evaluate {
  switch (meaning.kind) {
    case "definition":
      return compileDefinition(meaning.definition, given, c, at);
    case "standard":
      return compileStandard(meaning.operator, given, c, at);
    case "alias":
      return compileAlias(meaning.expression, meaning.scope, given, c, at);
    case "local-operator": {
      demandSameState(meaning, name, c, at);
      const operator = readSlot(c, meaning.routine, meaning.slot, at);
      const values = given.map((argument) => compileArgument(argument, c));
      return (frame) => {
        const apply = operator(frame) as unknown as (...args: Value[]) => Value;
        return apply(...values.map((value) => value(frame)));
      };
    }
    case "instance":
      throw new TlaError(`${name} is an instance, not a value: write ${name}!Operator`, at);
    default:
      checkArity(name, 0, given.length, at);
      return compileValue(meaning, name, c, at);
  }
}

type ValueMeaning = Exclude<
  Meaning,
  { kind: "definition" | "standard" | "alias" | "local-operator" | "instance" }
>;

function compileValue(meaning: ValueMeaning, name: string, c: Context, at: Span): Evaluate {
  switch (meaning.kind) {
    case "variable":
      return readVariable(meaning.index, name, c);
    case "value": {
      const { value } = meaning;
      return () => value;
    }
    case "local": {
      const read = readSlot(c, meaning.routine, meaning.slot, at);
      const { usage } = meaning;
      demandSameState(meaning, name, c, at);
      if (usage === undefined) return read;
      return (frame) => {
        usage.reads += 1;
        return read(frame);
      };
    }
    case "local-thunk": {
      demandSameState(meaning, name, c, at);
      const slot = readSlot(c, meaning.routine, meaning.slot, at);
      return (frame) => force(slot(frame));
    }
    case "lazy": {
      const slot = c.primed ? slotOf(meaning, c) : null;
      return slot === null ? compileLazy(meaning, c) : readVariable(slot, name, c);
    }
    case "constant":
      throw new TlaError(`the constant ${name} has no value: the configuration must give one`, at);
    case "placeholder":
      throw new TlaError(`${name} has no value here`, at);
  }
}

function readVariable(index: number, name: string, c: Context): Evaluate {
  const { machine } = c;
  if (c.primed) {
    return () => {
      const value = machine.next[index];
      if (value === undefined) throw new EvaluationError(`${name}' is read before it is assigned`);
      return value;
    };
  }
  if (!c.initial && !c.isIntermediate && !c.isShifted) return () => machine.current[index] as Value;
  return () => {
    const value = machine.current[index];
    if (value === undefined) throw new EvaluationError(`${name} is read before it is assigned`);
    return value;
  };
}

function compileDefinition(
  definition: Definition,
  given: readonly Argument[],
  c: Context,
  at: Span,
): Evaluate {
  const { name, parameters, body, scope } = definition;
  checkArity(name, parameters.length, given.length, at);
  const inlined = (around: Context): Evaluate => {
    const { inside, memos } = inline(parameters, body, scope, given, around);
    return clearingCaches(memos, compile(body, inside));
  };
  if (definition.isRecursive) {
    const framed = (unrolled: Evaluate) => callRecursive(definition, given, c, at, unrolled);
    return framedOrUnrolled(definition, c, framed, inlined);
  }
  return compileStateFunction(definition, c) ?? callMemoised(definition, given, c) ?? inlined(c);
}

/** An operator that was passed as an argument: a LAMBDA, or a name. */
function compileAlias(
  operator: Expression,
  scope: Scope,
  given: readonly Argument[],
  c: Context,
  at: Span,
): Evaluate {
  if (operator.kind === "lambda") {
    checkArity("the LAMBDA", operator.parameters.length, given.length, at);
    const parameters = operator.parameters.map((name) => ({ name, arity: 0 }));
    const { inside, memos } = inline(parameters, operator.body, scope, given, c);
    return clearingCaches(memos, compile(operator.body, inside));
  }
  if (operator.kind === "apply" && operator.arguments.length === 0) {
    return compileNamed(operator, scope, given, c);
  }
  throw new TlaError("an operator is expected: a name or a LAMBDA", operator.at);
}

/** The comparisons and sums of integers that need no call where both sides are integers. */
function compileArithmetic(name: string, slow: StandardOperator, a: Evaluate, b: Evaluate) {
  const rest = slow.apply as (x: Value, y: Value) => Value;
  switch (name) {
    case "+":
      return (frame: unknown[]): Value => {
        const x = a(frame);
        const y = b(frame);
        if (typeof x === "number" && typeof y === "number") {
          const sum = x + y;
          if ((sum | 0) === sum) return sum;
        }
        return rest(x, y);
      };
    case "-":
      return (frame: unknown[]): Value => {
        const x = a(frame);
        const y = b(frame);
        if (typeof x === "number" && typeof y === "number") {
          const sum = x - y;
          if ((sum | 0) === sum) return sum;
        }
        return rest(x, y);
      };
    case "<":
      return (frame: unknown[]): Value => {
        const x = a(frame);
        const y = b(frame);
        return typeof x === "number" && typeof y === "number" ? x < y : rest(x, y);
      };
    case "<=":
      return (frame: unknown[]): Value => {
        const x = a(frame);
        const y = b(frame);
        return typeof x === "number" && typeof y === "number" ? x <= y : rest(x, y);
      };
    case ">":
      return (frame: unknown[]): Value => {
        const x = a(frame);
        const y = b(frame);
        return typeof x === "number" && typeof y === "number" ? x > y : rest(x, y);
      };
    case ">=":
      return (frame: unknown[]): Value => {
        const x = a(frame);
        const y = b(frame);
        return typeof x === "number" && typeof y === "number" ? x >= y : rest(x, y);
      };
    default:
      return null;
  }
}

function compileStandard(
  operator: StandardOperator,
  given: readonly Argument[],
  c: Context,
  at: Span,
): Evaluate {
  const { name, parameters } = operator;
  checkArity(name, parameters.length, given.length, at);
  const closures = given.map((argument, i) =>
    (parameters[i] as number) > 0 ? operatorValue(argument, c) : compileArgument(argument, c),
  );
  const apply = operator.apply as (...args: unknown[]) => Value;
  const [a, b] = closures as [Evaluate, Evaluate];
  if (name === "TLCGet" && c.primed) return (frame) => tlcGetNext(a(frame));
  if (closures.length === 0) return () => apply();
  if (closures.length === 1) return (frame) => apply(a(frame));
  if (closures.length === 2) {
    return compileArithmetic(name, operator, a, b) ?? ((frame) => apply(a(frame), b(frame)));
  }
  return (frame) => apply(...closures.map((closure) => closure(frame)));
}
