/** Functions, and the patterns that declare names. Every call is inlined. */
import type { AnyNode, ObjectPattern, Function as Syntax } from "acorn";
import { isConst, num, TRUE } from "../smt/terms.ts";
import { callArrayMethod } from "../symbolic/arrays.ts";
import { element, field, plainRecord } from "../symbolic/operators.ts";
import {
  Arr,
  type Callable,
  isType,
  list,
  Rec,
  refuse,
  type Value,
  variadic,
} from "../symbolic/values.ts";
import type { Frame, Scope } from "./scope.ts";
import { declaredBy, inWords } from "./syntax.ts";

const DEEPEST = 80;

/** The function that `node` makes in `outer`. */
export function closureOf(node: AnyNode & Syntax, outer: Scope): Callable {
  if (node.async || node.generator) refuse("an async function or a generator");
  const call: Callable = (...args) => {
    const { run, interpreter, file } = outer;
    if (run.calls.length > DEEPEST) refuse("a recursion that does not end");
    const frame: Frame = { node, args, returns: [], breaks: [], continues: [] };
    const { outer: callers, point, place } = run;
    const caller = interpreter.running;
    run.place = `${file}:${node.loc?.start.line}`;
    if (run.mode === "code") interpreter.hooks.onCall?.({ caller, file, node, args });
    [run.place, interpreter.running] = [place, file];
    run.calls.push(node.id?.name ?? "");
    run.outer = run.path;
    run.point = { ...point, condition: TRUE };
    try {
      const scope = outer.inner(frame);
      if (node.type === "FunctionExpression" && node.id) scope.bind(node.id.name, call);
      const end = run.attempt(() => runBody(node, scope.inner(), args));
      const value = run.join([...frame.returns, end]);
      // A path that did not return is demanded to be impossible, or was excluded by `mayThrow`. So
      // the caller's path condition holds unchanged.
      run.point = { ...run.point, condition: point.condition };
      run.place = place;
      return value;
    } finally {
      run.calls.pop();
      run.outer = callers;
      interpreter.running = caller;
    }
  };
  const hasRest = node.params.some(({ type }) => type === "RestElement");
  if (hasRest) return variadic(call);
  return Object.defineProperty(call, "length", { value: node.params.length });
}

function runBody(node: Syntax, scope: Scope, args: readonly Value[]): Value {
  scope.reserve(node.params.flatMap(declaredBy));
  for (const [at, it] of node.params.entries()) {
    if (it.type === "RestElement") destructure(it.argument, list(args.slice(at)), scope, true);
    else destructure(it, args[at], scope, true);
  }
  if (node.body.type !== "BlockStatement") return scope.evaluate(node.body);
  scope.interpreter.execute(node.body, scope);
  return undefined;
}

/** Declares the names of `pattern`. */
export function destructure(
  pattern: AnyNode,
  value: Value,
  scope: Scope,
  areVariables: boolean,
): void {
  const { run } = scope;
  switch (pattern.type) {
    case "Identifier":
      return scope.declare(pattern.name, value, areVariables);
    case "AssignmentPattern": {
      const fallback = (): Value => scope.evaluate(pattern.right);
      const given = run.branch(isType(value, undefined), fallback, () => run.narrow(value));
      return destructure(pattern.left, given, scope, areVariables);
    }
    case "ArrayPattern": {
      const array = value instanceof Arr ? value : run.expect(value, "Arr");
      for (const [at, it] of pattern.elements.entries()) {
        if (it?.type === "RestElement") {
          const rest = callArrayMethod(run, array, "slice", [num(at)]);
          destructure(it.argument, rest, scope, areVariables);
        } else if (it !== null) destructure(it, element(run, array, num(at)), scope, areVariables);
      }
      return;
    }
    case "ObjectPattern":
      return destructureRecord(pattern, value, scope, areVariables);
    default:
      refuse(inWords(pattern));
  }
}

function destructureRecord(
  pattern: ObjectPattern,
  value: Value,
  scope: Scope,
  areVariables: boolean,
): void {
  const { run } = scope;
  if (pattern.properties.length === 0) refuse("an empty pattern");
  const taken: string[] = [];
  for (const property of pattern.properties) {
    if (property.type === "RestElement") {
      const record = plainRecord(run, value);
      const keys = record.keys.filter((key) => !taken.includes(key));
      destructure(property.argument, new Rec(keys, (key) => record.raw(key)), scope, areVariables);
    } else {
      const key = keyOf(property, scope);
      taken.push(key);
      destructure(property.value, field(run, value, key), scope, areVariables);
    }
  }
}

/** The name of a property, which must be a constant. */
export function keyOf(
  { key, computed }: { readonly key: AnyNode; readonly computed: boolean },
  scope: Scope,
): string {
  if (!computed && key.type === "Identifier") return key.name;
  const value = scope.evaluate(key);
  const isName = isConst(value) && value.sort === "Str" && /^[A-Za-z]/.test(value.data as string);
  return isName ? (value.data as string) : refuse("a key that is no constant name");
}
