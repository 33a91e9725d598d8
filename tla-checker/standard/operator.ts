/** The interface between standard modules and the compiler, and shared argument checks. */
import { asTuple, EvaluationError, show, type Tuple, type Value } from "../values/index.ts";

/** An operator that is passed as an argument to another operator. */
export type Operator = (...args: readonly Value[]) => Value;

export interface StandardOperator {
  readonly name: string;
  /** The arity of each parameter: 0 for a value, and more for a parameter that is an operator. */
  readonly parameters: readonly number[];
  /**
   * Declared as a method, so that TypeScript lets an implementation take narrower argument types.
   * Throws EvaluationError where TLC reports an error.
   */
  apply(...args: readonly (Value | Operator)[]): Value;
}

/** A standard module: what it extends, and its operators by canonical symbol or name. */
export interface StandardModule {
  readonly extends: readonly string[];
  readonly operators: ReadonlyMap<string, StandardOperator>;
}

type Apply = StandardOperator["apply"];

/** Makes an operator. `parameters` is the number of its value parameters, or a list of arities. */
export function operator(
  name: string,
  parameters: number | readonly number[],
  apply: Apply,
): StandardOperator {
  if (typeof parameters !== "number") return { name, parameters, apply };
  return { name, parameters: Array<number>(parameters).fill(0), apply };
}

/** An operator that the checker does not evaluate, with the reason. */
export function refused(
  name: string,
  parameters: number | readonly number[],
  reason: string,
): StandardOperator {
  return operator(name, parameters, () => {
    throw new EvaluationError(`The operator ${name} is not supported: ${reason}.`);
  });
}

export function standardModule(
  extended: readonly string[],
  operators: readonly StandardOperator[],
): StandardModule {
  return { extends: extended, operators: new Map(operators.map((each) => [each.name, each])) };
}

/** "first" and so on, as messages count arguments. */
export type Position = "first" | "second" | "third";

/** The error of an argument of the wrong kind; `kind` with its article. */
export function argumentError(
  position: Position,
  name: string,
  kind: string,
  value: Value,
): EvaluationError {
  return new EvaluationError(
    `The ${position} argument of ${name} should be ${kind}, but instead it is:\n${show(value)}`,
  );
}

export function onlyArgumentError(name: string, kind: string, value: Value): EvaluationError {
  return new EvaluationError(
    `The argument of ${name} should be ${kind}, but instead it is:\n${show(value)}`,
  );
}

export function integerArgument(value: Value, position: Position, name: string): number {
  if (typeof value === "number") return value;
  throw argumentError(position, name, "an integer", value);
}

export function sequenceArgument(value: Value, position: Position, name: string): Tuple {
  const sequence = asTuple(value);
  if (sequence === null) throw argumentError(position, name, "a sequence", value);
  return sequence;
}
