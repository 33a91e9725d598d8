/** Plain data as TLA+ values, for the evaluator. */
import {
  finiteSet,
  functionFromPairs,
  modelValue,
  record,
  type TlaString,
  tlaString,
  tuple,
  type Value,
} from "./index.ts";

/** Data without functions: null, numbers, texts, lists, sets, maps and records. */
export type Plain =
  | null
  | boolean
  | number
  | string
  | readonly Plain[]
  | ReadonlySet<Plain>
  | ReadonlyMap<string, Plain>
  | { readonly [field: string]: Plain };

export const NIL = modelValue("Nil");

/** A value: a Map as a function, an array as a sequence, a Set as a set, an object as a record. */
export function valueOfPlain(plain: Plain): Value {
  if (plain === null) return NIL;
  if (typeof plain === "string") return tlaString(plain);
  if (typeof plain !== "object") return plain;
  if (!Object.isFrozen(plain)) return valueOfObject(plain);
  let value = frozen.get(plain);
  if (value === undefined) {
    value = valueOfObject(plain);
    frozen.set(plain, value);
  }
  return value;
}

/** The values of frozen objects, which are made once. */
const frozen = new WeakMap<object, Value>();

function valueOfObject(plain: Plain & object): Value {
  if (Array.isArray(plain)) return tuple(plain.map(valueOfPlain));
  if (plain instanceof Set) return finiteSet([...plain].map(valueOfPlain));
  if (plain instanceof Map) return functionOfMap(plain);
  return record(namesOf(plain), Object.values(plain).map(valueOfPlain));
}

const known = new Map<string, readonly TlaString[]>();

/** The field names of an object; the same list each time, by which records share their shape. */
function namesOf(plain: object): readonly TlaString[] {
  const fields = Object.keys(plain);
  const key = fields.join();
  let names = known.get(key);
  if (names === undefined) {
    names = fields.map(tlaString);
    known.set(key, names);
  }
  return names;
}

export function functionOfMap(map: ReadonlyMap<string, Plain>): Value {
  return functionFromPairs([...map.keys()].map(tlaString), [...map.values()].map(valueOfPlain));
}
