/** The environment in which an expression is translated. */

import type { Meaning, Scope } from "../scopes/scope.ts";
import { namesOf } from "../syntax/parts.ts";
import type { Bound, Pattern } from "../syntax/tree.ts";
import { OutsideSubset } from "./outside-subset.ts";
import { type Symbolic, wordFor } from "./symbolic.ts";

/** The values of the variables, by index. */
export type State = ReadonlyMap<number, Symbolic>;

/** The scope, the current state, and the next state if there is one. */
export interface Env {
  readonly scope: Scope;
  readonly now: State;
  readonly next: State | null;
}

/** The value of a bound name. Its `kind` makes `Scope` treat it as a placeholder. */
export class BoundValue {
  readonly kind = "placeholder";
  readonly value: Symbolic;
  /** The state that the value was read in; null for a name that a prime does not change. */
  readonly state: State | null;

  constructor(value: Symbolic, state: State | null = null) {
    this.state = state;
    this.value = value;
  }
}

/** The environment inside a binder: the pattern's names stand for the value, or for its parts. */
export function bind(env: Env, pattern: Pattern, value: Symbolic): Env {
  const names = namesOf(pattern);
  const values = pattern.kind === "tuple" ? partsOf(value) : [value];
  if (values.length !== names.length) {
    throw new OutsideSubset(`a tuple of ${values.length} where <<${names.join(", ")}>> is needed`);
  }
  const given = names.map((name, i): readonly [string, Meaning] => [
    name,
    new BoundValue(values[i] as Symbolic),
  ]);
  return { ...env, scope: env.scope.with(given) };
}

export function bindAll(env: Env, bounds: readonly Bound[], values: readonly Symbolic[]) {
  const patterns = bounds.flatMap((bound) => bound.patterns);
  return patterns.reduce((inner, each, i) => bind(inner, each, values[i] as Symbolic), env);
}

export function partsOf(value: Symbolic): readonly Symbolic[] {
  if (value.kind === "tuple") return value.elements;
  throw new OutsideSubset(`${wordFor(value)} where a tuple is needed`);
}

/** The environment under a prime. */
export function primed(env: Env): Env {
  if (env.next === null) throw new OutsideSubset("a prime here");
  return { ...env, now: env.next, next: null };
}

/** The environment inside EXCEPT, where `@` stands for the old value. */
export function withOld(env: Env, old: Symbolic): Env {
  return { ...env, scope: env.scope.with([["@", new BoundValue(old, env.now)]]) };
}
