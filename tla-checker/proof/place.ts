/** Where an expression is read, and the values that names have there. */

import type { Meaning, Scope } from "../scopes/scope.ts";
import { namesOf } from "../syntax/parts.ts";
import type { Bound, Pattern } from "../syntax/tree.ts";
import { OutsideSubset } from "./outside-subset.ts";
import { type Symbolic, wordFor } from "./symbolic.ts";

/** The values of the variables, by index. */
export type State = ReadonlyMap<number, Symbolic>;

/** Where an expression is read: its names, the state, and the next state if there is one. */
export interface Place {
  readonly scope: Scope;
  readonly now: State;
  readonly next: State | null;
}

/** A bound name: to the scopes it is a placeholder. */
export class Known {
  readonly kind = "placeholder";
  readonly value: Symbolic;
  /** The state that the value was read in; null for a name that a prime does not change. */
  readonly state: State | null;

  constructor(value: Symbolic, state: State | null = null) {
    this.state = state;
    this.value = value;
  }
}

/** The place inside a binder: the pattern's names stand for the value, or for its parts. */
export function bind(place: Place, pattern: Pattern, value: Symbolic): Place {
  const names = namesOf(pattern);
  const values = pattern.kind === "tuple" ? partsOf(value) : [value];
  if (values.length !== names.length) {
    throw new OutsideSubset(`a tuple of ${values.length} where <<${names.join(", ")}>> is needed`);
  }
  const given = names.map((name, i): readonly [string, Meaning] => [
    name,
    new Known(values[i] as Symbolic),
  ]);
  return { ...place, scope: place.scope.with(given) };
}

/** The same for all patterns of some bounds, a value each. */
export function bindAll(place: Place, bounds: readonly Bound[], values: readonly Symbolic[]) {
  const patterns = bounds.flatMap((bound) => bound.patterns);
  return patterns.reduce((inner, each, i) => bind(inner, each, values[i] as Symbolic), place);
}

/** The elements of a tuple. */
export function partsOf(value: Symbolic): readonly Symbolic[] {
  if (value.kind === "tuple") return value.elements;
  throw new OutsideSubset(`${wordFor(value)} where a tuple is needed`);
}

/** The place under a prime. */
export function primed(place: Place): Place {
  if (place.next === null) throw new OutsideSubset("a prime here");
  return { ...place, now: place.next, next: null };
}

/** The place inside EXCEPT, where `@` stands for the old value. */
export function withOld(place: Place, old: Symbolic): Place {
  return { ...place, scope: place.scope.with([["@", new Known(old, place.now)]]) };
}
