/** The kinds of values, and type errors. */
import { RecordValue, Tuple } from "./finite-functions.ts";
import {
  EvaluationError,
  FunctionValue,
  ModelValue,
  SetValue,
  show,
  TlaString,
  type Value,
} from "./value.ts";

export function kindOf(value: Value): string {
  if (typeof value === "number") return "integer";
  if (typeof value === "boolean") return "boolean";
  if (value instanceof TlaString) return "string";
  if (value instanceof ModelValue) return "model value";
  if (value instanceof SetValue) return "set";
  if (value instanceof Tuple) return "tuple";
  return value instanceof RecordValue ? "record" : "function";
}

export function asTuple(value: Value): Tuple | null {
  if (value instanceof Tuple) return value;
  if (!(value instanceof FunctionValue)) return null;
  const finite = value.finite();
  return finite instanceof Tuple ? finite : null;
}

/** The truth of a value that must be a boolean; `what` names its place in the text. */
export function truth(value: Value, what: string): boolean {
  if (typeof value === "boolean") return value;
  throw wrongKind("a boolean", value, what);
}

export function asSet(value: Value, what: string): SetValue {
  if (value instanceof SetValue) return value;
  throw wrongKind("a set", value, what);
}

export function asFunction(value: Value, what: string): FunctionValue {
  if (value instanceof FunctionValue) return value;
  throw wrongKind("a function", value, what);
}

function wrongKind(needed: string, value: Value, what: string): EvaluationError {
  return new EvaluationError(`${what} needs ${needed}, not the ${kindOf(value)} ${show(value)}`);
}
