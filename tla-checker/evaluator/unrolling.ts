/**
 * A RECURSIVE operator gets its arguments as values. That is wrong where one is read in another
 * state: under a prime or an ENABLED. Such a recursion is inlined like any other operator, each
 * level when it is first reached.
 */
import { type Frame, Routine } from "../scopes/frames.ts";
import type { Definition, FramedParameter, Lazy } from "../scopes/scope.ts";
import { type Span, TlaError } from "../syntax/tree.ts";
import type { Value } from "../values/index.ts";
import { type Context, compile, frameAt, outward } from "./context.ts";
import type { Evaluate } from "./machine.ts";

type Code<T> = (frame: Frame) => T;

/** It is a refusal where no recursion around it can still be unrolled. */
export class NeedsUnrolling extends TlaError {
  constructor(name: string, at: Span) {
    super(`reading ${name.trim()} in another state is not supported in this recursion`, at);
  }
}

export function demandSameState(
  { primes }: Pick<FramedParameter, "primes">,
  name: string,
  c: Context,
  at: Span,
): void {
  if (primes !== undefined && primes !== (c.primes ?? 0)) throw new NeedsUnrolling(name, at);
}

/**
 * A call of a RECURSIVE operator: `framed` if that is exact, else `inlined`. The first is given the
 * unrolled call, for a body that fails to compile after the call did.
 */
export function framedOrUnrolled<T>(
  definition: Definition,
  c: Context,
  framed: (unrolled: Code<T>) => Code<T>,
  inlined: (inside: Context) => Code<T>,
): Code<T> {
  const isUnrolled = c.unrolled?.includes(definition) === true;
  const inside = isUnrolled ? c : { ...c, unrolled: [...(c.unrolled ?? []), definition] };
  if (isUnrolled) return onFirstUse(inside, inlined);
  try {
    return framed(onFirstUse(inside, inlined));
  } catch (error) {
    if (!(error instanceof NeedsUnrolling)) throw error;
    // At once, so that a recursion around this one learns that it is unrolled too.
    return inlined(inside);
  }
}

/** Code on a frame of its own, compiled when it is reached. */
function onFirstUse<T>(c: Context, inlined: (inside: Context) => Code<T>): Code<T> {
  const routine = new Routine(c.routine);
  let run: Code<T> | undefined;
  return (frame) => {
    run ??= inlined({ ...c, routine });
    return run(routine.frame(frame));
  };
}

interface Shared {
  readonly mode: readonly unknown[];
  readonly compute: Evaluate;
}

const sharedCode = new WeakMap<Lazy, Shared[]>();

/**
 * The value of an argument or a LET of an unrolled recursion, kept while both states stay the same.
 * Each level may use that of the one before twice, which would be exponential in the depth.
 */
export function compileKept(lazy: Lazy, home: NonNullable<Lazy["kept"]>, c: Context): Evaluate {
  const { routine, slot } = home;
  const { machine, primed, primes, initial, traced, enabledIn, isShifted, isIntermediate } = c;
  const mode = [primed, primes, initial, traced, enabledIn, isShifted, isIntermediate];
  const all = sharedCode.get(lazy) ?? [];
  sharedCode.set(lazy, all);
  const shared = all.find((it) => isSameList(it.mode, mode)) ?? {
    mode,
    compute: compile(lazy.expression, { ...c, routine }),
  };
  if (!all.includes(shared)) all.push(shared);
  const hops = outward(c.routine, routine);
  return (inner) => {
    const frame = frameAt(inner, hops);
    if (!(frame[slot] instanceof Map)) frame[slot] = new Map();
    const values = frame[slot] as Map<Shared, { states: readonly unknown[]; value: Value }>;
    const states = [...machine.current, ...machine.next];
    const last = values.get(shared);
    if (last !== undefined && isSameList(last.states, states)) return last.value;
    const value = shared.compute(frame);
    values.set(shared, { states, value });
    return value;
  };
}

export function isSameList(a: readonly unknown[], b: readonly unknown[]): boolean {
  return a.length === b.length && a.every((it, i) => it === b[i]);
}
