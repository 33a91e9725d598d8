/**
 * Makes every call that the calls of a search stand for, and demands the search's results. See
 * `README.md` for why that confirms the merging.
 */
import { Int32List } from "../../lib/tables/growable.ts";
import type { CallTable } from "./call-table.ts";
import type { Renaming } from "./name-group.ts";
import type { Variants } from "./variants.ts";

/** A call of the table, with a variant of each argument. */
export interface ConcreteCall {
  readonly call: number;
  readonly args: readonly number[];
}

export type ClosureEnd =
  | { readonly kind: "closed" }
  /** The call has another result than the table says. */
  | ({ readonly kind: "differs" } & ConcreteCall)
  /** The call stands for more calls than the limit has left. */
  | ({ readonly kind: "limit" } & ConcreteCall);

/** Makes a call on these variants, reaches those that it returns, and compares with the table. */
export type Agrees = (call: number, args: readonly number[]) => boolean;

/** The closure yields after so many calls of the user's functions, or looks at the table. */
const CALLS_PER_YIELD = 16;
const LOOKS_PER_YIELD = 1024;
/** The factor by which the admitted variants of a value grow from one round to the next. */
const WIDENING = 4;

/** It keeps its work, so it can go on after the search has noted more calls. */
export class Closure {
  /** The calls of the user's functions that it has made. */
  calls = 0;
  private readonly table: CallTable;
  private readonly variants: Variants;
  private readonly generators: readonly Renaming[];
  private readonly agrees: Agrees;
  /** By call: it was made with all variants that were admitted before this time. */
  private readonly triedAt = new Int32List();
  /** So many calls of the table have their images in the table. */
  private permuted = 0;

  constructor(
    table: CallTable,
    variants: Variants,
    generators: readonly Renaming[],
    agrees: Agrees,
  ) {
    this.table = table;
    this.variants = variants;
    this.generators = generators;
    this.agrees = agrees;
  }

  /** Goes on until no call is left, or the next one would raise `calls` above `limit`. */
  *run(limit: number): Generator<void, ClosureEnd> {
    const { variants } = this;
    for (variants.width = 1; ; variants.width *= WIDENING) {
      for (let before = -1; before < variants.size;) {
        before = variants.size;
        variants.hasWaiting = false;
        const end = yield* this.sweep(limit);
        if (end !== null) return end;
      }
      if (!variants.hasWaiting) return { kind: "closed" };
    }
  }

  /** Visits each call of the table once, including the images that it adds on its way. */
  private *sweep(limit: number): Generator<void, ClosureEnd | null> {
    const { table } = this;
    for (let call = 0; call < table.size && table.conflict === null; call++) {
      if (this.hasNewVariants(call)) {
        const end = yield* this.tryNewVariants(call, limit);
        if (end !== null) return end;
      } else if (call % LOOKS_PER_YIELD === 0) yield;
      if (call < this.permuted) continue;
      if (call >= limit) return { kind: "limit", call, args: table.argumentsOf(call) };
      for (const generator of this.generators) table.addImage(call, generator);
      this.permuted += 1;
    }
    const call = table.conflict;
    return call === null ? null : { kind: "differs", call, args: table.argumentsOf(call) };
  }

  /** Whether each argument has a variant, and the call has not been made with all of them. */
  private hasNewVariants(call: number): boolean {
    const { table, triedAt } = this;
    const { parameters } = table.functionOf(call);
    if (call === triedAt.length) triedAt.push(0);
    let latest = 0;
    for (let at = 0; at < parameters.length; at++) {
      const time = parameters[at] === "value" ? this.variants.admit(table.argumentOf(call, at)) : 0;
      if (time === null) return false;
      latest = Math.max(latest, time);
    }
    return latest >= (triedAt.data[call] as number);
  }

  private *tryNewVariants(call: number, limit: number): Generator<void, ClosureEnd | null> {
    const { table, variants } = this;
    const fn = table.functionOf(call);
    const normal = table.argumentsOf(call);
    const since = this.triedAt.data[call] as number;
    const choices = normal.map((id, at) =>
      fn.parameters[at] === "value" ? variants.admitted(id) : [id],
    );
    const isOld = (id: number, at: number): boolean =>
      (fn.parameters[at] === "value" ? variants.timeOf(id) : 0) < since;
    const all = combinationCount(choices);
    const old =
      since === 0 ? 0 : combinationCount(choices.map((it, at) => it.filter((id) => isOld(id, at))));
    if (this.calls + all - old > limit) return { kind: "limit", call, args: normal };
    for (let nth = 0; nth < all; nth++) {
      const args = nthCombination(choices, nth);
      if (old > 0 && args.every(isOld)) continue;
      if (!this.agrees(call, args)) return { kind: "differs", call, args };
      if (++this.calls % CALLS_PER_YIELD === 0) yield;
    }
    this.triedAt.data[call] = variants.time;
    return null;
  }
}

type Choices = readonly (readonly number[])[];

function combinationCount(choices: Choices): number {
  return choices.reduce((count, { length }) => count * length, 1);
}

function nthCombination(choices: Choices, nth: number): readonly number[] {
  const combination: number[] = [];
  let rest = nth;
  for (const choice of choices) {
    combination.push(choice[rest % choice.length] as number);
    rest = Math.floor(rest / choice.length);
  }
  return combination;
}
