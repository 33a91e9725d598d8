/**
 * Symbolic values: the meaning of a TLA+ expression in an arbitrary state. Sets are represented by
 * their membership predicate, and functions and sequences by application, so no set theory is
 * needed: `x \in S \cup T` becomes `x \in S \/ x \in T` before the solver sees it.
 */

import { OutsideSubset } from "./outside-subset.ts";
import type { Sum, Term } from "./term.ts";

export type Symbolic =
  | { readonly kind: "truth"; readonly term: Term }
  | { readonly kind: "number"; readonly sum: Sum }
  | SymbolicAtom
  | SymbolicTuple
  | SymbolicRecord
  | SymbolicSet
  | SymbolicFunction
  | SymbolicSequence;

/** A value without parts: an element of a constant set, or a string. */
export interface SymbolicAtom {
  readonly kind: "atom";
  readonly term: Term;
  readonly sort: string;
  /** The shape of the members, if the atom stands for a set, such as a quorum of servers. */
  readonly members: Shape | null;
  /** The name of the constant, if it has no declared type and so may still be used as a set. */
  readonly constant?: string;
}

export interface SymbolicTuple {
  readonly kind: "tuple";
  readonly elements: readonly Symbolic[];
}

export interface SymbolicRecord {
  readonly kind: "record";
  readonly fields: ReadonlyMap<string, Field>;
}

/** A field, and whether the record has it: messages of several kinds differ in their fields. */
export interface Field {
  readonly value: Symbolic;
  readonly present: Term;
  /** Where the field is missing, its value is known to be `anyValue`. */
  readonly isCanonical?: boolean;
}

export interface SymbolicSet {
  readonly kind: "set";
  /** A shape that covers every element. Null only for a set that is empty. */
  readonly element: Shape | null;
  readonly has: (value: Symbolic) => Term;
  /** The set is Nat, or a part of it. */
  readonly isNatural?: boolean;
  /** The elements, where the text lists them. */
  readonly listed?: readonly Symbolic[];
  /** The bounds, if the set is `low..high`. */
  readonly interval?: { readonly low: Sum; readonly high: Sum };
}

export interface SymbolicFunction {
  readonly kind: "function";
  readonly domain: SymbolicSet;
  readonly range: Shape | null;
  readonly apply: (argument: Symbolic) => Symbolic;
}

export interface SymbolicSequence {
  readonly kind: "sequence";
  readonly element: Shape | null;
  readonly length: Sum;
  readonly at: (index: Sum) => Symbolic;
  /** The sequence that an element was appended to, if any. */
  readonly before?: SymbolicSequence;
}

/** The type of a symbolic value: enough to build an arbitrary one. */
export type Shape =
  | { readonly kind: "truth" }
  | { readonly kind: "number" }
  | { readonly kind: "atom"; readonly sort: string; readonly members: Shape | null }
  | { readonly kind: "tuple"; readonly elements: readonly Shape[] }
  | { readonly kind: "record"; readonly fields: ReadonlyMap<string, FieldShape> }
  | { readonly kind: "set"; readonly element: Shape | null }
  | {
      readonly kind: "function";
      readonly domain: SymbolicSet;
      readonly range: Shape;
      /** All values have this very domain. Otherwise `domain` only gives the shape of arguments. */
      readonly isDomainFixed: boolean;
    }
  | { readonly kind: "sequence"; readonly element: Shape | null };

export interface FieldShape {
  readonly shape: Shape;
  readonly isOptional: boolean;
}

const WORDS: Readonly<Record<Shape["kind"], string>> = {
  truth: "a truth value",
  number: "a number",
  atom: "an element of a constant set",
  tuple: "a tuple",
  record: "a record",
  set: "a set",
  function: "a function",
  sequence: "a sequence",
};

/** What kind of value it is, with its article. */
export function wordFor({ kind, ...value }: { readonly kind: Shape["kind"] }): string {
  const sort = "sort" in value ? (value.sort as string) : null;
  if (kind !== "atom" || sort === null) return WORDS[kind];
  return sort === STRING_SORT ? "a string" : `an element of ${sort}`;
}

export const STRING_SORT = "STRING";

export function shapeOf(value: Symbolic): Shape {
  switch (value.kind) {
    case "truth":
    case "number":
      return { kind: value.kind };
    case "atom":
      return { kind: "atom", sort: value.sort, members: value.members };
    case "tuple":
      return { kind: "tuple", elements: value.elements.map(shapeOf) };
    case "record": {
      const fields = [...value.fields].map(([name, field]): [string, FieldShape] => [
        name,
        { shape: shapeOf(field.value), isOptional: field.present.text !== "true" },
      ]);
      return { kind: "record", fields: new Map(fields) };
    }
    case "set":
    case "sequence":
      return { kind: value.kind, element: value.element };
    case "function":
      if (value.range === null) throw new OutsideSubset("a function without values");
      return { kind: "function", domain: value.domain, range: value.range, isDomainFixed: false };
  }
}
