/**
 * Functions and RECURSIVE operators whose bodies are actions. Applied where an action stands, as in
 * `f[x] /\ y' = 1`, the body enumerates successors like any other action, on a frame of its own;
 * what follows the application is kept in that frame.
 */

import { dependence } from "../scopes/dependence.ts";
import { type Frame, Routine } from "../scopes/frames.ts";
import { type Argument, resolve } from "../scopes/resolve.ts";
import type { Definition, Meaning, Scope } from "../scopes/scope.ts";
import type { Expression, Span } from "../syntax/tree.ts";
import { asSet, EvaluationError, show } from "../values/index.ts";
import { asArgument, generators, spread } from "./binders.ts";
import { ChangingThunk, compileFramedArguments, Thunk } from "./calls.ts";
import {
  type ActionBody,
  type Context,
  compile,
  compileAction,
  compileAll,
  evaluateAll,
  frameAt,
  outward,
} from "./context.ts";
import type { CompiledAction, Evaluate } from "./machine.ts";
import { changing } from "./substitution.ts";

type Constructor = Extract<Expression, { kind: "function" }>;

/** `f[x]` as an action, or null where it only has a value. */
export function compileIndexed(
  e: Extract<Expression, { kind: "index" }>,
  c: Context,
  then: CompiledAction,
): CompiledAction | null {
  const found = constructorOf(e.function, c.scope, c);
  if (found === null) return null;
  const body = "routine" in found ? found : openFunction(found.constructor, found.scope, c);
  return call(body, compileAll(e.arguments, c), c, then);
}

/** The constructor that an expression stands for, or the body around it that it stands for. */
function constructorOf(
  e: Expression,
  scope: Scope,
  c: Context,
): ActionBody | { readonly constructor: Constructor; readonly scope: Scope } | null {
  if (e.kind === "function") return { constructor: e, scope };
  if (e.kind !== "apply" || e.arguments.length > 0) return null;
  const meaning = resolve(e, scope, c.primed);
  if (meaning?.kind === "lazy") {
    return c.opened?.get(meaning) ?? constructorOf(meaning.expression, meaning.scope, c);
  }
  if (meaning?.kind !== "definition" || meaning.definition.isRecursive) return null;
  const { parameters, body, scope: home } = meaning.definition;
  // A constant is evaluated only once.
  if (parameters.length > 0 || dependence(body, home) === 0) return null;
  return constructorOf(body, home, c);
}

function openFunction(e: Constructor, scope: Scope, c: Context): ActionBody {
  const routine = new Routine(c.routine);
  // As a value it is made anew at each use, because the body assigns what it may read.
  const meaning: Meaning = { kind: "lazy", expression: e, scope, primed: false, memo: null };
  const inner = e.self === undefined ? scope : scope.with([[e.self, meaning]]);
  const sets = e.bounds.flatMap(({ patterns, set }) => patterns.map(() => set));
  const [only] = sets as [Expression];
  const domain = compile(sets.length === 1 ? only : { kind: "product", factors: sets, at: e.at }, {
    ...c,
    scope,
  });
  const { inside, all } = generators(e.bounds, { ...c, routine, scope: inner });
  const enter: ActionBody["enter"] = (frame, given, from) => {
    const around = frame[0] as Frame;
    const argument = asArgument(evaluateAll(given, from));
    if (!asSet(domain(around), "[x \\in S |-> e]").has(argument)) {
      throw new EvaluationError(`a function is applied to ${show(argument)}, outside its domain`);
    }
    spread(all, argument, frame);
  };
  const body: ActionBody = { routine, after: routine.allocate(), changes: [], enter, act: null };
  const functions = [...(c.functions ?? []), e];
  const finish = (): CompiledAction =>
    compileBody(e.value, { ...inside, ...opening(c, meaning, body), functions }, body);
  // Each ENABLED of another instance opens it anew, so only its arguments end such a recursion.
  const isReopened = e.self !== undefined && functions.filter((it) => it === e).length > 2;
  if (isReopened) body.finish = finish;
  else body.act = finish();
  return body;
}

export function compileRecursiveAction(
  definition: Definition,
  given: readonly Argument[],
  c: Context,
  at: Span,
  then: CompiledAction,
): CompiledAction {
  const closures = compileFramedArguments(definition, given, c, at);
  const open = c.opened?.get(definition);
  const changes = given.map(
    ({ expression, scope }, i) =>
      (open?.changes[i] ?? 0) | (dependence(expression, scope) & changing(c)),
  );
  const fits = open?.changes.every((each, i) => each === changes[i]) === true;
  return call(fits ? open : openOperator(definition, changes, c), closures, c, then);
}

function openOperator(definition: Definition, changes: readonly number[], c: Context): ActionBody {
  const { parameters, body: expression, scope } = definition;
  const routine = new Routine(c.routine);
  const slots = parameters.map(() => routine.allocate());
  const enter: ActionBody["enter"] = (frame, given, from) => {
    for (const [i, { arity }] of parameters.entries()) {
      const closure = given[i] as Evaluate;
      const slot = slots[i] as number;
      if (arity > 0) frame[slot] = closure(from);
      else if (changes[i] !== 0) frame[slot] = new ChangingThunk(closure, from, c);
      else frame[slot] = new Thunk(closure, from);
    }
  };
  const body: ActionBody = { routine, after: routine.allocate(), changes, enter, act: null };
  const names = parameters.map(({ name, arity }, i): readonly [string, Meaning] => [
    name,
    {
      kind: arity > 0 ? "local-operator" : "local-thunk",
      routine,
      slot: slots[i] as number,
      changes: changes[i] as number,
      primes: c.primes ?? 0,
    },
  ]);
  const inside = { ...c, routine, scope: scope.with(names), ...opening(c, definition, body) };
  body.act = compileBody(expression, { ...inside, unrolled: undefined }, body);
  return body;
}

function opening(c: Context, key: object, body: ActionBody): Pick<Context, "opened"> {
  return { opened: new Map([...(c.opened ?? []), [key, body]]) };
}

function compileBody(e: Expression, c: Context, { after, routine }: ActionBody): CompiledAction {
  return compileAction(e, c, (frame) => {
    const home = frameAt(frame, outward(c.routine, routine));
    return (home[after] as () => boolean)();
  });
}

function call(
  body: ActionBody,
  given: readonly Evaluate[],
  c: Context,
  then: CompiledAction,
): CompiledAction {
  const { routine, after, enter } = body;
  // A frame of the routine around the body's own.
  const hops = c.routine.depth - routine.depth + 1;
  return (frame) => {
    body.act ??= body.finish?.() ?? null;
    const inner = routine.frame(frameAt(frame, hops));
    enter(inner, given, frame);
    inner[after] = () => then(frame);
    return (body.act as CompiledAction)(inner);
  };
}
