/** The operators that every module has without EXTENDS. Specifying Systems §16.1. */

import { type Argument, checkArity } from "../scopes/resolve.ts";
import type { StandardOperator } from "../standard/index.ts";
import type { Span } from "../syntax/tree.ts";
import { equal, TlaString, truth } from "../values/index.ts";
import { type Context, compileArgument } from "./context.ts";
import type { Evaluate } from "./machine.ts";

export function compileBuiltin(
  { name, parameters, apply }: StandardOperator,
  given: readonly Argument[],
  c: Context,
  at: Span,
): Evaluate {
  checkArity(name, parameters.length, given.length, at);
  const [a, b] = given.map((argument) => compileArgument(argument, c)) as [Evaluate, Evaluate];
  switch (name) {
    case "=":
      return compileEqual(a, b, true);
    case "#":
      return compileEqual(a, b, false);
    case "=>":
      return (frame) =>
        !truth(a(frame), "the left side of =>") || truth(b(frame), "the right side of =>");
  }
  if (parameters.length === 0) {
    const constant = apply();
    return () => constant;
  }
  return parameters.length === 1
    ? (frame) => apply(a(frame))
    : (frame) => apply(a(frame), b(frame));
}

function compileEqual(a: Evaluate, b: Evaluate, ifEqual: boolean): Evaluate {
  return (frame) => {
    const x = a(frame);
    const y = b(frame);
    if (x === y) return ifEqual;
    // Strings are interned, so two of them are equal only if they are the same.
    if (x instanceof TlaString && y instanceof TlaString) return !ifEqual;
    return equal(x, y) === ifEqual;
  };
}
