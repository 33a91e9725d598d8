/**
 * Actions to loops. With the next state unassigned, an action enumerates its successors: its
 * conjuncts are taken from left to right, `x' = e` and `x' \in S` assign, `\/` and `\E` branch,
 * as TLC does (Specifying Systems §14.2.6). Once all variables are assigned, what is left is only
 * true or false. Initial predicates work alike, on unprimed variables.
 */

import type { Frame } from "../scopes/frames.ts";
import { type Apply, checkArity, resolve, variableOf, variablesOf } from "../scopes/resolve.ts";
import type { Meaning, Scope } from "../scopes/scope.ts";
import type { Expression, Quantifier } from "../syntax/tree.ts";
import {
  asSet,
  equal,
  hashLow,
  LazyFunction,
  type SetValue,
  subsets,
  truth,
  type Value,
} from "../values/index.ts";
import { compileIndexed, compileRecursiveAction } from "./applied-actions.ts";
import { assign, compileAny, type Generator, generators } from "./binders.ts";
import { compileCompositionAction } from "./composition.ts";
import {
  type Context,
  compile,
  compileAction,
  compileAll,
  frameAt,
  outward,
  type Probe,
  withLocation,
} from "./context.ts";
import { assignedBy } from "./enabled.ts";
import type { CompiledAction, Evaluate, Machine } from "./machine.ts";
import { clearingCaches, compileLet, inline } from "./substitution.ts";
import { framedOrUnrolled } from "./unrolling.ts";

/** The continuation of an action. */
type Continue = CompiledAction;

export function compileAsAction(e: Expression, c: Context, then: Continue): CompiledAction {
  if (c.probe !== undefined) return compileProbed(e, c, c.probe, then);
  const act = compileForm(e, c, then);
  if (!c.traced) return act;
  return (frame) => {
    try {
      return act(frame);
    } catch (error) {
      throw withLocation(error, e.at);
    }
  };
}

/** As `compileAsAction`, noting `e` where no way to satisfy it was found. */
function compileProbed(e: Expression, c: Context, probe: Probe, then: Continue): CompiledAction {
  let isSatisfied = false;
  const act = compileForm(e, c, (frame) => {
    isSatisfied = true;
    probe.passed += 1;
    const stopped = then(frame);
    probe.passed -= 1;
    return stopped;
  });
  return (frame) => {
    isSatisfied = false;
    const stopped = act(frame);
    if (!isSatisfied) probe.note(e);
    isSatisfied = true;
    return stopped;
  };
}

function compileForm(e: Expression, c: Context, then: Continue): CompiledAction {
  switch (e.kind) {
    case "and":
      return e.operands.reduceRight<Continue>(
        (rest, conjunct) => compileAction(conjunct, c, rest),
        then,
      );
    case "or":
      return branch(e.operands, e, c, then);
    case "exists":
      return unlessAssigned(e, c, then, compileExists(e, c, then));
    case "forall":
      return unlessAssigned(e, c, then, compileForall(e, c, then));
    case "if": {
      const condition = compile(e.condition, c);
      const yes = compileAction(e.then, c, then);
      const no = compileAction(e.else, c, then);
      return (frame) => (truth(condition(frame), "the condition of IF") ? yes(frame) : no(frame));
    }
    case "case":
      return compileCase(e, c, then);
    case "let":
      return compileLet(e, c, (body, inside) => compileAction(body, inside, then));
    case "apply":
      return compileApplied(e, c, then);
    case "index": {
      const act = compileIndexed(e, c, then);
      return act === null ? compileTest(e, c, then) : unlessAssigned(e, c, then, act);
    }
    case "unchanged":
      return compileUnchanged(e.operand, c, then);
    case "square-action":
      return branch([e.action, { kind: "unchanged", operand: e.subscript, at: e.at }], e, c, then);
    case "angle-action": {
      const unchanged = compile({ kind: "unchanged", operand: e.subscript, at: e.at }, c);
      return compileAction(e.action, c, (frame) => !unchanged(frame) && then(frame));
    }
    default:
      return compileTest(e, c, then);
  }
}

/** A condition: go on if it is true. */
function compileTest(e: Expression, c: Context, then: Continue): CompiledAction {
  const test = compile(e, c);
  return (frame) => truth(test(frame), "a conjunct of an action") && then(frame);
}

/** Branching only where something is still to be assigned: `e` is what branches. */
function unlessAssigned(
  e: Expression,
  c: Context,
  then: Continue,
  act: CompiledAction,
): CompiledAction {
  const { machine } = c;
  const test = compileTest(e, c, then);
  return (frame) => (machine.unassigned === 0 ? test(frame) : act(frame));
}

function branch(
  alternatives: readonly Expression[],
  e: Expression,
  c: Context,
  then: Continue,
): CompiledAction {
  const acts = alternatives.map((each) => compileAction(each, c, then));
  const { machine } = c;
  return unlessAssigned(e, c, then, (frame) => {
    if (machine.order !== null) return machine.order.disjuncts(acts).some((act) => act(frame));
    for (let i = 0; i < acts.length; i++) {
      if ((acts[i] as CompiledAction)(frame)) return true;
    }
    return false;
  });
}

function compileExists(e: Quantifier, c: Context, then: Continue): CompiledAction {
  const { inside, all } = generators(e.bounds, c);
  const body = compileAction(e.body, inside, then);
  const [only] = all as [Generator];
  const { machine } = c;
  const descend = (sets: readonly SetValue[], level: number, frame: Frame): boolean =>
    anyElement(machine, sets[level] as SetValue, (value) => {
      assign(all[level] as Generator, value, frame);
      return level + 1 === all.length ? body(frame) : descend(sets, level + 1, frame);
    });
  const general: CompiledAction = (frame) =>
    descend(
      all.map(({ set }) => asSet(set(frame), "\\E")),
      0,
      frame,
    );
  if (all.length > 1) return general;
  const fast = compileAny(only, "\\E", body);
  return (frame) => (machine.order === null ? fast(frame) : general(frame));
}

/** Whether `visit` returns true for some element, in the machine's order. */
function anyElement({ order }: Machine, set: SetValue, visit: (value: Value) => boolean): boolean {
  return order === null ? set.forEachUntil(visit) : order.elements(set.elements()).some(visit);
}

/** `\A`: the conjunction of its body for every element, each free to assign. */
function compileForall(e: Quantifier, c: Context, then: Continue): CompiledAction {
  const { inside, all } = generators(e.bounds, c);
  const todo = c.routine.allocate();
  const goOn: Continue = (frame) => {
    const list = frame[todo] as List | null;
    if (list === null) return then(frame);
    // A frame for each element: a body goes on branching after those of later elements ran.
    const own = frame.slice();
    for (const [i, value] of list.values.entries()) assign(all[i] as Generator, value, own);
    own[todo] = list.rest;
    return body(own);
  };
  const body = compileAction(e.body, inside, goOn);
  return (frame) => {
    const own = frame.slice();
    own[todo] = combinations(all.map(({ set }) => asSet(set(frame), "\\A").elements()));
    return goOn(own);
  };
}

/** The instances of a `\A` that remain to be satisfied. */
interface List {
  readonly values: readonly Value[];
  readonly rest: List | null;
}

function combinations(sets: readonly (readonly Value[])[]): List | null {
  let tuples: Value[][] = [[]];
  for (const set of sets) tuples = tuples.flatMap((t) => set.map((value) => [...t, value]));
  // TLC takes the first, then the others from the last to the second.
  const [first, ...others] = tuples;
  const ordered = first === undefined ? [] : [...others, first];
  return ordered.reduce<List | null>((rest, values) => ({ values, rest }), null);
}

function compileCase(
  e: Extract<Expression, { kind: "case" }>,
  c: Context,
  then: Continue,
): CompiledAction {
  const guards = compileAll(
    e.arms.map(({ guard }) => guard),
    c,
  );
  const acts = e.arms.map(({ value }) => compileAction(value, c, then));
  // Without OTHER, evaluating the whole reports the error.
  const other = e.other === null ? compileTest(e, c, then) : compileAction(e.other, c, then);
  return (frame) => {
    for (let i = 0; i < guards.length; i++) {
      if (truth((guards[i] as Evaluate)(frame), "a guard of CASE"))
        return (acts[i] as CompiledAction)(frame);
    }
    return other(frame);
  };
}

function compileApplied(e: Apply, c: Context, then: Continue): CompiledAction {
  const meaning = resolve(e, c.scope, c.primed);
  if (meaning !== undefined) {
    const inPlace = inlineAction(meaning, e, c, then);
    return inPlace ?? compileTest(e, c, then);
  }
  const [left, right] = e.arguments as [Expression, Expression];
  if (e.name === "\\cdot") return unlessAssigned(e, c, then, compileCompositionAction(e, c, then));
  if (e.name === "=>") {
    const test = compile(left, c);
    const act = compileAction(right, c, then);
    return (frame) => (truth(test(frame), "the left side of =>") ? act(frame) : then(frame));
  }
  const variable = ["=", "\\in", "\\subseteq"].includes(e.name) ? assigned(left, c) : null;
  if (variable === null) return compileTest(e, c, then);
  const value = compile(right, c);
  if (e.name === "=") return assignOne(variable, value, c, then);
  const isSubset = e.name === "\\subseteq";
  const test = compileTest(e, c, then);
  return assignAny(variable, c, then, test, (frame) => {
    const set = asSet(value(frame), e.name);
    return isSubset ? subsets(set) : set;
  });
}

/** An operator that stands for an action; null where it only has a value. */
function inlineAction(
  meaning: Meaning,
  e: Apply,
  c: Context,
  then: Continue,
): CompiledAction | null {
  const given = e.arguments.map((expression) => ({ expression, scope: c.scope }));
  switch (meaning.kind) {
    case "lazy":
      return compileAction(meaning.expression, { ...c, scope: meaning.scope }, then);
    case "definition": {
      const { name, parameters, body, scope, isRecursive } = meaning.definition;
      checkArity(name, parameters.length, given.length, e.at);
      const inlined = (around: Context): CompiledAction => {
        const { inside, memos } = inline(parameters, body, scope, given, around);
        const hops = outward(around.routine, c.routine);
        const after: Continue = hops === 0 ? then : (frame) => then(frameAt(frame, hops));
        return clearingCaches(memos, compileAction(body, inside, after));
      };
      if (!isRecursive) return inlined(c);
      const framed = () => compileRecursiveAction(meaning.definition, given, c, e.at, then);
      return unlessAssigned(e, c, then, framedOrUnrolled(meaning.definition, c, framed, inlined));
    }
    case "alias": {
      const { expression: operator, scope } = meaning;
      if (operator.kind === "lambda") {
        const parameters = operator.parameters.map((name) => ({ name, arity: 0 }));
        checkArity("the LAMBDA", parameters.length, given.length, e.at);
        const { inside, memos } = inline(parameters, operator.body, scope, given, c);
        return clearingCaches(memos, compileAction(operator.body, inside, then));
      }
      if (operator.kind !== "apply" || operator.arguments.length > 0) return null;
      const named = resolve(operator, scope, c.primed);
      return named === undefined ? null : inlineAction(named, { ...e, at: e.at }, c, then);
    }
    default:
      return null;
  }
}

/** The variable that `left = ...` assigns: `x'`, or `x` in an initial predicate; else null. */
function assigned(left: Expression, c: Context): number | null {
  if (c.initial) return variableOf(left, c.scope);
  return primedVariable(left, c.scope, c);
}

/** The variable whose prime an expression is or is another name for, or null. */
function primedVariable(e: Expression, scope: Scope, c: Context): number | null {
  if (e.kind === "prime") return assignedBy(e.operand, scope, c);
  if (e.kind !== "apply" || e.arguments.length > 0) return null;
  const meaning = resolve(e, scope);
  if (meaning?.kind === "lazy") return primedVariable(meaning.expression, meaning.scope, c);
  if (meaning?.kind !== "definition" || meaning.definition.parameters.length > 0) return null;
  return primedVariable(meaning.definition.body, meaning.definition.scope, c);
}

/** The values being assigned: those of the next state, or of an initial one. */
function target(machine: Machine, initial: boolean): (Value | undefined)[] {
  return initial ? machine.current : machine.next;
}

/** Forces all lazy parts of a value, so that it no longer depends on the current states. */
function forced(value: Value): Value {
  hashLow(value);
  return value instanceof LazyFunction ? value.finite() : value;
}

function assignOne(variable: number, value: Evaluate, c: Context, then: Continue): CompiledAction {
  const { machine, initial } = c;
  return (frame) => {
    const made = value(frame);
    const values = target(machine, initial);
    const known = values[variable];
    if (known !== undefined) return equal(known, made) && then(frame);
    values[variable] = forced(made);
    machine.unassigned -= 1;
    const stopped = then(frame);
    values[variable] = undefined;
    machine.unassigned += 1;
    return stopped;
  };
}

function assignAny(
  variable: number,
  c: Context,
  then: Continue,
  test: CompiledAction,
  setOf: (frame: Frame) => SetValue,
): CompiledAction {
  const { machine, initial } = c;
  return (frame) => {
    const values = target(machine, initial);
    if (values[variable] !== undefined) return test(frame);
    const set = setOf(frame);
    machine.unassigned -= 1;
    const stopped = anyElement(machine, set, (value) => {
      values[variable] = forced(value);
      return then(frame);
    });
    values[variable] = undefined;
    machine.unassigned += 1;
    return stopped;
  };
}

/** `UNCHANGED e`: assigns every variable that `e` is made of. */
function compileUnchanged(e: Expression, c: Context, then: Continue): CompiledAction {
  // The variables of an instance have other slots, and an intermediate state may lack some.
  const isOneByOne = Boolean(c.enabledIn || c.isIntermediate || c.isShifted);
  const slot = isOneByOne ? assignedBy(e, c.scope, c) : null;
  if (slot !== null) return assignOne(slot, compile(e, c), c, then);
  const variables = isOneByOne ? null : variablesOf(e, c.scope);
  if (variables !== null) return keepAll([...new Set(variables)], c, then);
  if (e.kind === "tuple") {
    return e.elements.reduceRight<Continue>((rest, each) => compileUnchanged(each, c, rest), then);
  }
  if (e.kind === "apply" && e.arguments.length === 0) {
    const meaning = resolve(e, c.scope);
    if (meaning?.kind === "lazy") {
      return compileUnchanged(meaning.expression, { ...c, scope: meaning.scope }, then);
    }
    if (meaning?.kind === "definition") {
      const { body, scope } = meaning.definition;
      return compileUnchanged(body, { ...c, scope }, then);
    }
  }
  return compileTest({ kind: "unchanged", operand: e, at: e.at }, c, then);
}

function keepAll(variables: readonly number[], c: Context, then: Continue): CompiledAction {
  const { machine } = c;
  // The slow path, for variables that are already assigned.
  const oneByOne = variables.reduceRight<Continue>(
    (rest, i) => assignOne(i, () => machine.current[i] as Value, c, rest),
    then,
  );
  return (frame) => {
    const { current, next } = machine;
    for (let i = 0; i < variables.length; i++) {
      if (next[variables[i] as number] !== undefined) return oneByOne(frame);
    }
    for (let i = 0; i < variables.length; i++) {
      next[variables[i] as number] = current[variables[i] as number];
    }
    machine.unassigned -= variables.length;
    const stopped = then(frame);
    for (let i = 0; i < variables.length; i++) next[variables[i] as number] = undefined;
    machine.unassigned += variables.length;
    return stopped;
  };
}
