/**
 * An immutable map from whole numbers to values, for the sessions of thesis §6.3. It is a binary
 * tree that branches by the bits of the key, from the lowest on, until a key is alone. The shape
 * depends only on the keys, so equal maps are equal data. With n consecutive keys it is about log2
 * n deep.
 */

/** A map from safe integers >= 0 to `V`. Null is the empty map. */
export type NumberMap<V> = Leaf<V> | Fork<V> | null;

interface Leaf<V> {
  readonly key: number;
  readonly value: V;
}

/** At least two keys: those with bit 0 and those with bit 1 at this depth. */
interface Fork<V> {
  readonly zero: NumberMap<V>;
  readonly one: NumberMap<V>;
}

function isLeaf<V>(map: Leaf<V> | Fork<V>): map is Leaf<V> {
  return "key" in map;
}

// Keys may exceed the 32 bits of the bitwise operators.
function bitOf(key: number, depth: number): number {
  return depth < 32 ? (key >>> depth) & 1 : Math.floor(key / 2 ** depth) % 2;
}

/** The value of `key`, or undefined. */
export function valueAt<V>(map: NumberMap<V>, key: number): V | undefined {
  let node = map;
  for (let depth = 0; node !== null && !isLeaf(node); depth++) {
    node = bitOf(key, depth) === 0 ? node.zero : node.one;
  }
  return node !== null && node.key === key ? node.value : undefined;
}

/** The map with `value` at `key`. */
export function withValue<V>(map: NumberMap<V>, key: number, value: V, depth = 0): NumberMap<V> {
  if (map === null) return { key, value };
  if (isLeaf(map)) return map.key === key ? { key, value } : apart(map, { key, value }, depth);
  return bitOf(key, depth) === 0
    ? { zero: withValue(map.zero, key, value, depth + 1), one: map.one }
    : { zero: map.zero, one: withValue(map.one, key, value, depth + 1) };
}

/** A tree with two different keys, which fork at the first bit where they differ. */
function apart<V>(a: Leaf<V>, b: Leaf<V>, depth: number): Fork<V> {
  const [bitA, bitB] = [bitOf(a.key, depth), bitOf(b.key, depth)];
  if (bitA !== bitB) return bitA === 0 ? { zero: a, one: b } : { zero: b, one: a };
  const deeper = apart(a, b, depth + 1);
  return bitA === 0 ? { zero: deeper, one: null } : { zero: null, one: deeper };
}

/** The map without `key`. */
export function withoutKey<V>(map: NumberMap<V>, key: number, depth = 0): NumberMap<V> {
  if (map === null) return null;
  if (isLeaf(map)) return map.key === key ? null : map;
  const isZero = bitOf(key, depth) === 0;
  const zero = isZero ? withoutKey(map.zero, key, depth + 1) : map.zero;
  const one = isZero ? map.one : withoutKey(map.one, key, depth + 1);
  // A single key needs no fork.
  if (one === null && zero !== null && isLeaf(zero)) return zero;
  if (zero === null && one !== null && isLeaf(one)) return one;
  return { zero, one };
}
