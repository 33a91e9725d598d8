/**
 * An input that is an object may have the orders of its process, or hold one of its objects. So the
 * closure stores no variants of inputs, and asks each variant of a process for its own.
 */
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { deepFreeze } from "../protocol/plain-data.ts";
import { mapRecord } from "../protocol/values/map-values.ts";
import { isObject, KEYS } from "../protocol/values/packed.ts";
import { packingOf } from "../protocol/values/packed-protocol.ts";
import type { Arguments } from "./call-table.ts";
import type { CallValues } from "./call-values.ts";
import { FAILED } from "./results.ts";

/** The inputs of one original process. */
interface Inputs {
  readonly name: string;
  readonly process: unknown;
  readonly all: readonly unknown[];
  /** The places in `all`, by the normal form of their key. */
  readonly places: ReadonlyMap<number, readonly number[]>;
  /** Whether an input holds an object of the process. */
  readonly isLinked: boolean;
}

/** The inputs of so many processes are kept. */
const MOST_KEPT = 10_000;

export class OwnInputs {
  private readonly given: AnyProtocol;
  private readonly values: CallValues;
  private readonly isPacked: boolean;
  private readonly keepsKeyOrder: boolean;
  private readonly byProcess = new Map<unknown, Inputs>();

  constructor(given: AnyProtocol, values: CallValues) {
    const packing = packingOf(given);
    this.given = given;
    this.values = values;
    this.isPacked = packing !== undefined;
    this.keepsKeyOrder = packing?.keepsKeyOrder ?? false;
  }

  /**
   * What identifies an input among those of a process. A packed input never has the order of its
   * keys in its data, so that order is added here if the search keeps orders.
   */
  keyOf(input: unknown): unknown {
    if (!this.keepsKeyOrder || !isObject(input)) return input;
    if (Array.isArray(input)) return input.map((it) => this.keyOf(it));
    return { ...mapRecord(input, (it) => this.keyOf(it)), [KEYS]: Object.keys(input) };
  }

  /**
   * The one result of `call` on all inputs with a key; `FAILED` if they have several, or none.
   * `args` are a name, a process and that key.
   */
  resultOf(args: Arguments, call: (process: unknown, input: unknown) => number): number {
    const [name, key] = [args(0) as string, args(2)];
    if (!isObject(key)) return call(args(1), key);
    const { table } = this.values;
    const { all, places, isLinked } = this.inputsOf(name, args(1, "original"));
    const original = args(2, "original");
    const wantsCopies = !this.isPacked && key !== original;
    const results = (places.get(this.values.normalFormOf(original)) ?? []).map((at) => {
      const process = args(1);
      if (!wantsCopies) return call(process, all[at]);
      if (isLinked) return call(process, this.given.inputs?.(name, process)[at]);
      return call(process, table.copyOf(table.variantOf(all[at], "plain")));
    });
    return results.every((it) => it === results[0]) ? (results[0] ?? FAILED) : FAILED;
  }

  private inputsOf(name: string, process: unknown): Inputs {
    const known = this.byProcess.get(process);
    // A Map takes -0 for 0.
    if (known?.name === name && Object.is(known.process, process)) return known;
    const all = this.given.inputs?.(name, process) ?? [];
    if (!this.isPacked) deepFreeze(all, "its result");
    const places = Map.groupBy(all.keys(), (at) => this.values.normalFormOf(this.keyOf(all[at])));
    const parts = new Set(objectsIn(process));
    const inputs = {
      name,
      process,
      all,
      places,
      isLinked: objectsIn(all).some((it) => parts.has(it)),
    };
    if (this.byProcess.size === MOST_KEPT) this.byProcess.clear();
    this.byProcess.set(process, inputs);
    return inputs;
  }
}

function objectsIn(value: unknown): readonly object[] {
  return isObject(value) ? [value, ...Object.values(value).flatMap(objectsIn)] : [];
}
