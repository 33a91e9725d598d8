/**
 * Memoisation of definitions without parameters, by the values of the variables that they read.
 * `Leaders == {s \in Server : role[s] = "leader"}` is used many times in a state, and has one value
 * in all states with the same `role`.
 */
import { Routine } from "../scopes/frames.ts";
import { inputsOf } from "../scopes/inputs.ts";
import type { Definition } from "../scopes/scope.ts";
import { hashLow, isSameValue, type Value } from "../values/index.ts";
import { type Context, compile } from "./context.ts";
import type { Evaluate, Machine } from "./machine.ts";

/** The entries of a direct-mapped cache: a collision evicts the older one. */
const SIZE = 1 << 10;

/** By definition, unprimed and primed: a lazy value goes on reading the state that made it. */
const compiled = new WeakMap<Machine, readonly Map<Definition, Evaluate | null>[]>();

/** The memoised value of `definition`, or null if that does not apply or does not pay. */
export function compileStateFunction(definition: Definition, c: Context): Evaluate | null {
  const { machine, primed } = c;
  if (definition.parameters.length > 0 || c.traced || c.initial) return null;
  if (c.isIntermediate || c.isShifted) return null;
  // There, primed variables of an instance are not those of the model.
  if (primed && c.enabledIn) return null;
  const both = compiled.get(machine) ?? [new Map(), new Map()];
  compiled.set(machine, both);
  const known = both[Number(primed)] as Map<Definition, Evaluate | null>;
  if (!known.has(definition)) {
    const inputs = inputsOf(definition);
    known.set(definition, inputs?.hasLoop ? memoised(definition, inputs.variables, c) : null);
  }
  return known.get(definition) ?? null;
}

function memoised(definition: Definition, variables: readonly number[], c: Context): Evaluate {
  const { compiler, machine, linker, primed } = c;
  const { body, scope } = definition;
  const routine = new Routine(null);
  const plain = { initial: false, traced: false };
  const evaluate = compile(body, { compiler, machine, linker, scope, routine, primed, ...plain });
  // An entry is the result, then the value of each variable.
  const width = variables.length + 1;
  let entries: (Value | undefined)[] | null = null;
  return () => {
    const state = primed ? machine.next : machine.current;
    let hash = 0;
    for (let i = 0; i < variables.length; i++) {
      const value = state[variables[i] as number];
      if (value === undefined) return evaluate(routine.frame(null));
      hash = Math.imul(hash ^ hashLow(value), 0x9e3779b1);
    }
    entries ??= new Array(SIZE * width).fill(undefined);
    const at = ((hash >>> 16) & (SIZE - 1)) * width;
    let result = entries[at];
    for (let i = 0; i < variables.length && result !== undefined; i++) {
      const isHit = isSameValue(
        entries[at + 1 + i] as Value,
        state[variables[i] as number] as Value,
      );
      if (!isHit) result = undefined;
    }
    if (result !== undefined) return result;
    result = evaluate(routine.frame(null));
    entries[at] = result;
    for (let i = 0; i < variables.length; i++) entries[at + 1 + i] = state[variables[i] as number];
    return result;
  };
}
