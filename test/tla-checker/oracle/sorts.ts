/** What the generator knows of an expression, so that it writes modules which can be evaluated. */
import type { Term } from "./terms.ts";

/** Sets of variables are bit masks, of x, y and s. */
export const ALL = 7;

export interface Sort {
  /** A number is in 0..2, a bit in 0..1. A place is another name for the variable in `now`. */
  readonly type: "number" | "bit" | "truth" | "set" | "place";
  /** The variables that it may read, unprimed and primed. */
  readonly now: number;
  readonly next: number;
  /** The variables whose next values it gives, if it is an action. */
  readonly assigns: number;
}

export interface Signature extends Sort {
  readonly parameters: readonly Signature[];
}

/** A name in scope. */
export interface Name extends Signature {
  /** Its key in the environment. */
  readonly key: string;
  /** The text of its application. */
  readonly write: (given: readonly string[]) => string;
}

export function indicesOf(variables: number): readonly number[] {
  return [0, 1, 2].filter((i) => (variables >> i) & 1);
}

export const typeOf = (index: number): Sort["type"] => (index === 2 ? "set" : "number");

/** Whether an expression of one sort may stand where another is wanted. */
export function fits(has: Sort, wanted: Sort): boolean {
  const isNumber = has.type === "bit" || (has.type === "place" && has.now !== 4);
  const type = isNumber ? "number" : has.type === "place" ? "set" : has.type;
  return (
    (has.type === wanted.type || type === wanted.type) &&
    (has.now & ~wanted.now) === 0 &&
    (has.next & ~wanted.next) === 0 &&
    (has.assigns & ~wanted.next) === wanted.assigns
  );
}

export function call(name: string, given: readonly string[]): string {
  return given.length === 0 ? name : `${name}(${given.join(", ")})`;
}

export function named(key: string, sort: Sort, parameters: readonly Signature[] = []): Name {
  return { ...sort, parameters, key, write: (given) => call(key, given) };
}

/** How a module writes a subset of 0..1. `#0` is a set or a condition on `$`, and `#1` a bit. */
export interface SetNotation {
  readonly build: string;
  /** The bit that `$` stands for in `build`. */
  readonly bit: string;
  readonly has: string;
  readonly elements: string;
  /** The four values, as the checker shows them. */
  readonly shown: readonly string[];
}

export const SET_NOTATIONS: readonly SetNotation[] = [
  {
    build: "{$ \\in 0..1 : #0}",
    bit: "$",
    has: "#1 \\in #0",
    elements: "#0",
    shown: ["{}", "{0}", "{1}", "{0, 1}"],
  },
  {
    build: "{$ \\in (0..1) \\X {0} : #0}",
    bit: "$[1]",
    has: "<<#1, 0>> \\in #0",
    elements: "{$e[1] : $e \\in #0}",
    shown: ["{}", "{<<0, 0>>}", "{<<1, 0>>}", "{<<0, 0>>, <<1, 0>>}"],
  },
  {
    build: "[$ \\in 0..1 |-> #0]",
    bit: "$",
    has: "#0[#1]",
    elements: "{$e \\in 0..1 : #0[$e]}",
    shown: ["FALSE FALSE", "TRUE FALSE", "FALSE TRUE", "TRUE TRUE"].map((pair) =>
      pair.replace(/(\w+) (\w+)/, "(0 :> $1 @@ 1 :> $2)"),
    ),
  },
];

/** An argument: an expression, or an operator with the names of its parameters. */
export interface Argument extends Term {
  readonly names?: readonly string[];
}
