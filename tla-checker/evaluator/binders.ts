/** Forms that bind names: quantifiers, CHOOSE, set and function constructors. */
import { ACTION, dependence, ENABLED, STATE } from "../scopes/dependence.ts";
import { type Frame, Routine, snapshot } from "../scopes/frames.ts";
import type { Meaning } from "../scopes/scope.ts";
import { boundNames, namesOf, usesOf } from "../syntax/parts.ts";
import type { Bound, Expression, Pattern } from "../syntax/tree.ts";
import {
  asSet,
  EvaluationError,
  FiniteSet,
  filtered,
  finiteSet,
  functionOver,
  isExplicit,
  LazyFunction,
  product,
  type SetValue,
  show,
  sortedSet,
  Tuple,
  truth,
  tuple,
  type Value,
} from "../values/index.ts";
import { bind, type Context, compile, inScope, refuse } from "./context.ts";
import type { CompiledAction, Evaluate } from "./machine.ts";

/** A set to iterate over, and the slots that receive its elements. */
export interface Generator {
  readonly set: Evaluate;
  readonly slots: readonly number[];
  /** Whether elements are destructured. */
  readonly isTuple: boolean;
}

/** The generators of bounds, sets first: they do not see the names that are bound beside them. */
export function generators(
  bounds: readonly Bound[],
  c: Context,
): { readonly inside: Context; readonly all: readonly Generator[] } {
  const { inside, slots } = bind(c, boundNames(bounds));
  let next = 0;
  const all = bounds.flatMap((bound) => {
    const set = compile(bound.set, c);
    return bound.patterns.map((pattern): Generator => {
      const taken = slots.slice(next, next + namesOf(pattern).length);
      next += taken.length;
      return { set, slots: taken, isTuple: pattern.kind === "tuple" };
    });
  });
  return { inside, all };
}

export function assign({ slots, isTuple }: Generator, value: Value, frame: Frame): void {
  if (!isTuple) {
    frame[slots[0] as number] = value;
    return;
  }
  if (!(value instanceof Tuple) || value.elements.length !== slots.length) {
    throw new EvaluationError(
      `<<...>> ranges over a set that should hold ${slots.length}-tuples, not ${show(value)}`,
    );
  }
  for (let i = 0; i < slots.length; i++) frame[slots[i] as number] = value.elements[i];
}

/** Whether `visit` returns true for some element of the generator's set, in order. */
export function compileAny(
  generator: Generator,
  what: string,
  visit: CompiledAction,
): CompiledAction {
  const slot = generator.slots[0] as number;
  return (frame) => {
    const set = asSet(generator.set(frame), what);
    if (generator.isTuple || !(set instanceof FiniteSet)) {
      return set.forEachUntil((value) => {
        assign(generator, value, frame);
        return visit(frame);
      });
    }
    // The common case, which avoids allocating a closure.
    const { items } = set;
    for (let i = 0; i < items.length; i++) {
      frame[slot] = items[i];
      if (visit(frame)) return true;
    }
    return false;
  };
}

/**
 * Whether `visit` returns true for some combination; the combinations in order, the last fastest.
 */
function anyCombination(
  all: readonly Generator[],
  frame: Frame,
  visit: (frame: Frame) => boolean,
): boolean {
  const sets = all.map(({ set }) => asSet(set(frame), "a bound"));
  const descend = (level: number): boolean => {
    const generator = all[level];
    if (generator === undefined) return visit(frame);
    return (sets[level] as SetValue).forEachUntil((value) => {
      assign(generator, value, frame);
      return descend(level + 1);
    });
  };
  return descend(0);
}

function generatorOf(pattern: Pattern, set: Expression, c: Context) {
  const { inside, all } = generators([{ patterns: [pattern], set, at: set.at }], c);
  return { inside, generator: all[0] as Generator };
}

export function compileChoose(e: Extract<Expression, { kind: "choose" }>, c: Context): Evaluate {
  if (e.set === null) return refuse("CHOOSE without a set to choose from", e.at);
  const { inside, generator } = generatorOf(e.pattern, e.set, c);
  const body = compile(e.body, inside);
  return (frame) => {
    let chosen: Value | undefined;
    asSet(generator.set(frame), "CHOOSE").forEachUntil((value) => {
      assign(generator, value, frame);
      if (!truth(body(frame), "the body of CHOOSE")) return false;
      chosen = value;
      return true;
    });
    if (chosen !== undefined) return chosen;
    throw new EvaluationError("CHOOSE found no element that satisfies its body");
  };
}

/** `{ x \in S : P }`: if S is lazy, P is evaluated at each membership test. */
export function compileFilter(
  e: Extract<Expression, { kind: "set-filter" }>,
  c: Context,
): Evaluate {
  const { inside, generator } = generatorOf(e.pattern, e.set, c);
  const condition = compile(e.condition, inside);
  const what = "the condition of a set";
  return (frame) => {
    const base = asSet(generator.set(frame), "{x \\in S : P}");
    if (!isExplicit(base)) {
      const own = snapshot(frame);
      const holds = (value: Value): boolean => {
        assign(generator, value, own);
        return truth(condition(own), what);
      };
      return filtered(base, pinned(holds, c));
    }
    const kept: Value[] = [];
    for (const value of base.elements()) {
      assign(generator, value, frame);
      if (truth(condition(frame), what)) kept.push(value);
    }
    return sortedSet(kept);
  };
}

function pinned<T>(compute: (value: Value) => T, c: Context): (value: Value) => T {
  return c.machine.pinned(compute, c.initial || c.isShifted === true);
}

export function compileMap(e: Extract<Expression, { kind: "set-map" }>, c: Context): Evaluate {
  const { inside, all } = generators(e.bounds, c);
  const value = compile(e.value, inside);
  return (frame) => {
    const values: Value[] = [];
    anyCombination(all, frame, (f) => {
      values.push(value(f));
      return false;
    });
    return finiteSet(values);
  };
}

/** `[x \in S |-> e]`; of several bounds, the domain is their product. */
export function compileFunction(
  e: Extract<Expression, { kind: "function" }>,
  c: Context,
): Evaluate {
  const isRecursive = e.self !== undefined && usesOf(e.self, e.value) > 0;
  const sets = e.bounds.flatMap(({ patterns, set }) => {
    const compiled = compile(set, c);
    return patterns.map(() => compiled);
  });
  const domainOf = (frame: Frame): SetValue => {
    if (sets.length === 1) return asSet((sets[0] as Evaluate)(frame), "[x \\in S |-> e]");
    return product(sets.map((set) => asSet(set(frame), "[x \\in S |-> e]")));
  };
  const lazily = compileLazily(e, c);
  if (isRecursive) return (frame) => lazily(domainOf(frame), frame);
  const { inside, all } = generators(e.bounds, c);
  const body = compile(e.value, inside);
  return (frame) => {
    const domain = domainOf(frame);
    if (!isListable(domain)) return lazily(domain, frame);
    const keys = domain.elements();
    const values = new Array<Value>(keys.length);
    try {
      for (let i = 0; i < keys.length; i++) {
        spread(all, keys[i] as Value, frame);
        values[i] = body(frame);
      }
    } catch (error) {
      // As in TLC, an error at one argument is raised only when the function is applied to it.
      if (!isWithoutValue(error)) throw error;
      return lazily(domain, frame);
    }
    return functionOver(domain, values);
  };
}

/** From this size on, a function is computed where it is applied. */
const MANY_ARGUMENTS = 100_000;

/** Whether the set is known to be enumerable; `{n \in Nat : n > 5}` is not. */
function isListable(domain: SetValue): boolean {
  try {
    return domain.isFinite() && domain.size <= MANY_ARGUMENTS;
  } catch (error) {
    if (error instanceof EvaluationError) return false;
    throw error;
  }
}

/** Whether `error` is an evaluation error, with or without a location. */
function isWithoutValue(error: unknown): boolean {
  return error instanceof EvaluationError || (error as Error).cause instanceof EvaluationError;
}

/** Puts an argument into the slots of the bounds: a tuple where there are several. */
export function spread(all: readonly Generator[], argument: Value, frame: Frame): void {
  if (all.length === 1) return assign(all[0] as Generator, argument, frame);
  const { elements } = argument as Tuple;
  for (let i = 0; i < all.length; i++) assign(all[i] as Generator, elements[i] as Value, frame);
}

/** A lazy function, for an infinite domain or a recursive definition. */
function compileLazily(
  e: Extract<Expression, { kind: "function" }>,
  c: Context,
): (domain: SetValue, frame: Frame) => Value {
  const routine = new Routine(c.routine);
  const self = routine.allocate();
  const itself = e.self === undefined ? null : ([e.self, selfOf(e, routine, self, c)] as const);
  const scope = itself === null ? c.scope : c.scope.with([itself]);
  const { inside, all } = generators(e.bounds, { ...inScope(c, scope), routine });
  // A recursion around it must learn now if it has to be unrolled.
  const isUrgent = itself?.[1].kind === "local" && c.routine.parent !== null;
  let body = isUrgent ? compile(e.value, inside) : null;
  return (domain, frame) => {
    body ??= compile(e.value, inside);
    const run = body;
    const outer = snapshot(frame);
    const compute = (argument: Value): Value => {
      const inner = routine.frame(outer);
      inner[self] = made;
      spread(all, argument, inner);
      return run(inner);
    };
    const made: LazyFunction = new LazyFunction(domain, pinned(compute, c));
    return made;
  };
}

/** What the name of a recursive function means in its body: the value that is being made. */
function selfOf(e: Expression, routine: Routine, slot: number, c: Context): Meaning {
  const level = dependence(e, c.scope);
  // If it reads the next state, it is another function under ENABLED.
  if ((level & ENABLED) !== 0 && (level & ACTION) !== 0) {
    return { kind: "lazy", expression: e, scope: c.scope, primed: c.primed, memo: null };
  }
  const meaning = { kind: "local", routine, slot } as const;
  return (level & STATE) === 0 ? meaning : { ...meaning, primes: c.primes ?? 0 };
}

export function asArgument(values: readonly Value[]): Value {
  return values.length === 1 ? (values[0] as Value) : tuple([...values]);
}
