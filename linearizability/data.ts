/** Structural equality and hashing of the inputs, outputs and states of models. */

/** A JSON value. */
export type Data =
  | null
  | boolean
  | number
  | string
  | readonly Data[]
  | { readonly [name: string]: Data };

/** Deep equality of plain data; other values are compared by identity. */
export function sameData(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) {
    return Number.isNaN(a) && Number.isNaN(b);
  }
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((it, at) => sameData(it, b[at]));
  }
  if (!isPlain(a) || !isPlain(b)) return false;
  const names = Object.keys(a);
  if (names.length !== Object.keys(b).length) return false;
  return names.every((name) => Object.hasOwn(b, name) && sameData(a[name], b[name]));
}

function isPlain(value: object): value is Readonly<Record<string, unknown>> {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

const SEED = 0x811c9dc5 | 0;

/** 32-bit FNV-1a over UTF-16 units. Incremental: `hashText(a + b) = hashText(b, hashText(a))`. */
export function hashText(text: string, seed = SEED): number {
  let hash = seed;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash;
}

/** Mixes `value` into `hash`, with avalanche. */
export function mixHash(hash: number, value: number): number {
  let it = Math.imul(hash ^ value, 0x9e3779b1);
  it = Math.imul(it ^ (it >>> 15), 0x85ebca6b);
  return it ^ (it >>> 13);
}

/** A 32-bit hash that is consistent with `sameData`. */
export function hashData(value: unknown): number {
  if (typeof value === "string") return hashText(value);
  if (typeof value === "number") {
    return value === (value | 0) ? mixHash(1, value | 0) : mixHash(2, hashText(String(value)));
  }
  if (Array.isArray(value)) {
    return value.reduce((hash: number, it) => mixHash(hash, hashData(it)), value.length);
  }
  if (typeof value !== "object" || value === null) return mixHash(3, hashText(String(value)));
  if (!isPlain(value)) return mixHash(4, 0);
  // A sum, so that the order of keys does not matter.
  return Object.keys(value).reduce(
    (hash, name) => (hash + mixHash(hashText(name), hashData(value[name]))) | 0,
    mixHash(5, 0),
  );
}
