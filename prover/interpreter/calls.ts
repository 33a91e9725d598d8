/** Members and calls. An array changes in place only through the one variable that owns it. */
import type { AnyNode, CallExpression, MemberExpression } from "acorn";
import { isConst, lt, type Term } from "../smt/terms.ts";
import { callArrayMethod, callbackOf } from "../symbolic/arrays.ts";
import { Cell } from "../symbolic/execution.ts";
import { membersOf, NameSet } from "../symbolic/globals.ts";
import { element, field } from "../symbolic/operators.ts";
import {
  type Arr,
  Builtin,
  casesOf,
  concat,
  isType,
  list,
  Rec,
  refuse,
  typeOf,
  type Value,
} from "../symbolic/values.ts";
import { runLoop } from "./loops.ts";
import type { Scope } from "./scope.ts";
import { COPIERS, isNew, MUTATORS, methodOf } from "./syntax.ts";

type Then = (value: Value) => Value;

/** Gives `then` the value of `node`, without making an alias of an array that a variable owns. */
export function borrow<T>(node: AnyNode, scope: Scope, then: (value: Value) => T): T {
  const cell = node.type === "Identifier" ? scope.find(node.name) : null;
  if (!(cell instanceof Cell)) return then(scope.evaluate(node));
  cell.readers += 1;
  try {
    return then(scope.run.narrow(scope.run.read(cell)));
  } finally {
    cell.readers -= 1;
  }
}

/** Evaluates a chain of members and calls, and gives its value to `then`. `?.` skips `then`. */
export function chain(node: AnyNode, scope: Scope, then: Then): Value {
  if (node.type === "MemberExpression") return member(node, scope, then);
  return node.type === "CallExpression" ? call(node, scope, then) : borrow(node, scope, then);
}

function objectOf({ object, optional }: MemberExpression, scope: Scope, then: Then): Value {
  const { run } = scope;
  return chain(object, scope, (value) => {
    const known = typeof value === "function" ? (membersOf.get(value) ?? value) : value;
    if (!optional) return then(known);
    return run.branch(
      isType(known, null, undefined),
      () => undefined,
      () => then(run.narrow(known)),
    );
  });
}

function member(node: MemberExpression, scope: Scope, then: Then): Value {
  const { run, interpreter } = scope;
  return objectOf(node, scope, (object) => {
    const { computed, property } = node;
    const key = computed ? scope.evaluate(property) : null;
    interpreter.visit(node, scope);
    if (!computed) return then(field(run, object, (property as { name: string }).name));
    if (isConst(key) && key.sort === "Str") return then(field(run, object, key.data as string));
    if (typeOf(key) === "Str") refuse("a key that is no constant");
    return then(element(run, arrayOf(object, scope), run.expect(key, "Int")));
  });
}

/**
 * Demands that `value` is an array, and not `undefined`, for example. A string, record or built-in
 * that is an array on no path is refused as unsupported.
 */
function arrayOf(value: Value, { run }: Scope): Arr {
  const types = casesOf(run.narrow(value)).map(([, it]) => typeOf(it));
  const isOther = types.some((it) => it === "Str" || it === "Rec" || it instanceof Builtin);
  if (isOther && !types.includes("Arr")) refuse("this as an array");
  return run.expect(run.dereferenced(value), "Arr");
}

/** What a spread or a loop gets from `value`. */
export function elementsOf(value: Value, scope: Scope): Arr {
  const { run } = scope;
  const hasBuiltin = casesOf(value).some(([, it]) => it instanceof Builtin);
  const of = (it: Value): Arr => (it instanceof Builtin ? it.elements() : arrayOf(it, scope));
  return hasBuiltin ? (run.each(value, of) as Arr) : arrayOf(value, scope);
}

/** Evaluates the arguments of a call, and then resets `run.place` to the call itself. */
function argumentsOf(node: CallExpression, scope: Scope): Value[] {
  const args = node.arguments.flatMap((it) => {
    if (it.type !== "SpreadElement") return [scope.evaluate(it)];
    const { items } = borrow(it.argument, scope, (value) => elementsOf(value, scope));
    return items ?? refuse("a spread of any number of arguments");
  });
  scope.interpreter.visit(node, scope);
  return args;
}

function call(node: CallExpression, scope: Scope, then: Then): Value {
  const { run } = scope;
  const { callee } = node;
  const invoke = (target: Value): Value => {
    const args = argumentsOf(node, scope);
    return run.each(target, (f) =>
      typeof f === "function" ? f(...args) : run.fail("this is no function"),
    );
  };
  if (node.optional) refuse("an optional call");
  const name = methodOf(node);
  if (callee.type !== "MemberExpression" || name === null) {
    return chain(callee, scope, (target) => then(invoke(target)));
  }
  const owner = callee.object.type === "Identifier" ? scope.find(callee.object.name) : null;
  const isOwned = owner instanceof Cell && owner.isOwner;
  if (isOwned && MUTATORS.includes(name) && !callee.optional)
    return then(mutate(node, name, owner, scope));
  return objectOf(callee, scope, (object) => {
    const isRecord = casesOf(run.narrow(object)).some(([, it]) => it instanceof Rec);
    if (isRecord && ![...COPIERS, ...MUTATORS].includes(name))
      return then(invoke(field(run, object, name)));
    return then(callMethod(node, name, object, scope));
  });
}

function callMethod(node: CallExpression, name: string, object: Value, scope: Scope): Value {
  const { run } = scope;
  const receiver = (node.callee as MemberExpression).object;
  const args = argumentsOf(node, scope);
  if (casesOf(object).some(([, it]) => it instanceof Builtin)) {
    return run.each(object, (it) =>
      it instanceof Builtin ? it.call(name, args) : refuse(`${name} of this`),
    );
  }
  if (typeOf(object) === "Str") refuse(`the method ${name} of a string`);
  const array = arrayOf(object, scope);
  if (name === "forEach") return forEach(node, array, args, scope);
  if (!MUTATORS.includes(name)) return callArrayMethod(run, array, name, args);
  const copying = COPYING[name];
  if (copying === undefined || !isNew(receiver))
    refuse(`${name} on an array that may have an alias`);
  return callArrayMethod(run, array, copying, args);
}

const COPYING: Readonly<Record<string, string>> = { sort: "toSorted", reverse: "toReversed" };

function forEach(node: CallExpression, items: Arr, args: readonly Value[], scope: Scope): Value {
  if (args.length !== 1 || scope.frame === null) refuse("this forEach");
  const each = callbackOf(args[0]);
  const round = (k: Term): void => void each(items.at(k), k);
  runLoop({ node, scope, items, goesOn: (k) => lt(k, items.length), round });
  return undefined;
}

/** `[a, ...b]`. */
export function arrayLiteral(elements: readonly (AnyNode | null)[], scope: Scope): Arr {
  const parts = elements.map((it) => {
    if (it === null) return refuse("an array with a hole");
    if (it.type !== "SpreadElement") return list([scope.evaluate(it)]);
    return borrow(it.argument, scope, (value) => elementsOf(value, scope));
  });
  return parts.reduce(concat, list([]));
}

/** The calls that are whole statements: nothing reads their results. */
export const statements = new WeakSet<AnyNode>();

/** `a.push(x)` is `a = [...a, x]`, if nothing else refers to the array or is reading it. */
function mutate(node: CallExpression, name: string, cell: Cell, scope: Scope): Value {
  const { run } = scope;
  const args = arrayLiteral(node.arguments, scope);
  scope.interpreter.visit(node, scope);
  // Check at the write itself, because an argument or a comparator may have made an alias.
  const write = (value: Value): void => {
    if (!cell.isOwner || cell.readers > 0) refuse(`${name} on a collection that may have an alias`);
    cell.mutations += 1;
    run.write(cell, value);
  };
  const items = (): readonly Value[] => args.items ?? refuse("a spread of any number of arguments");
  if (name === "add" || name === "delete") {
    if (!statements.has(node)) refuse(`the result of ${name}`);
    const [value] = items();
    const setOf = (it: Value): NameSet => (it instanceof NameSet ? it : refuse(`${name} of this`));
    const changed = (it: Value): Value =>
      name === "add" ? setOf(it).with(value) : setOf(it).without(value);
    write(run.each(run.read(cell), changed));
    return undefined;
  }
  const array = arrayOf(run.read(cell), scope);
  const copying = COPYING[name];
  if (copying !== undefined) {
    cell.readers += 1;
    const result = callArrayMethod(run, array, copying, items());
    cell.readers -= 1;
    write(result);
    // `sort` and `reverse` return the array itself, so using the result creates an alias.
    cell.isOwner &&= statements.has(node);
    return result;
  }
  const longer = name === "push" ? concat(array, args) : concat(args, array);
  write(longer);
  return longer.length;
}
