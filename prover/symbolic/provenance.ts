/**
 * Where the integers of a run come from. The run only takes notes here, and makes no term for them.
 * Afterwards `exactness.ts` shows from the notes that JavaScript rounds no result.
 */
import type { Term } from "../smt/terms.ts";
import type { Value } from "./values.ts";

/** The arbitrary round of a loop, or the arbitrary call of a callback. */
export interface Round {
  /** It rises by one in each round, and is a stand-in too. */
  readonly position: Term;
  /** Its element. Null unless the loop runs over an array. */
  readonly element: (() => Value) | null;
}

/** New symbols in the place of values that the run has forgotten, or has only described. */
export interface StandIn {
  readonly kind: "stand-in";
  readonly symbols: Value;
  /** No integer of `symbols` is further from zero than all those at its place in these values. */
  readonly sources: () => readonly Value[];
  /** For a variable that a loop carries from round to round. */
  readonly round?: Round;
}

/** The function `upTo` of a `Sum`, and the stand-in for the results so far of its `reduce`. */
export interface PrefixSums {
  readonly kind: "prefix sums";
  readonly upTo: (position: Term) => Term;
  readonly accumulator: Term;
}

/**
 * A number whose size matters. The model is right about an `exact` one only if it is a safe
 * integer. A `sum of sizes` may be larger, because the model lets JavaScript round it.
 */
export interface Use {
  readonly kind: "exact" | "sum of sizes" | "start of a vector";
  readonly value: Value;
  readonly place: string;
}

/** A value that a later call is given, such as a state or a message. */
export interface Stored {
  readonly kind: "stored";
  readonly value: Value;
  /** The start of the names of its fields. */
  readonly path: string;
  readonly place: string;
}

export type Note = StandIn | PrefixSums | Use | Stored;
