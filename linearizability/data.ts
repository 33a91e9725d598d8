/** Structural equality and hashing of the inputs, outputs and states of models. */
import { contentOf, isOpaque } from "./instances.ts";

/** Instances that nest deeper may form a cycle. It is safe to count such states as different. */
const DEEPEST = 200;

/** A JSON value. */
export type Data =
  null | boolean | number | string | readonly Data[] | { readonly [name: string]: Data };

/**
 * Deep equality, also of bytes, Dates, class instances, and Sets and Maps in any order.
 * @throws TypeError for two objects whose content cannot be read, as with #private fields.
 */
export function sameData(a: unknown, b: unknown): boolean {
  return isSame(a, b, false, 0);
}

/** Whether no model can tell them apart: order counts, and an unreadable object equals no other. */
export function interchangeable(a: unknown, b: unknown): boolean {
  return isSame(a, b, true, 0);
}

function isSame(a: unknown, b: unknown, isStrict: boolean, depth: number): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) {
    return Number.isNaN(a) && Number.isNaN(b);
  }
  if (Array.isArray(a)) {
    if (!Array.isArray(b) || a.length !== b.length) return false;
    // Unlike `every`, this also visits the gaps of a sparse array.
    return a.findIndex((it, at) => !isSame(it, b[at], isStrict, depth)) === -1;
  }
  if (!isPlain(a) || !isPlain(b)) return isSameInstance(a, b, isStrict, depth + 1);
  const names = Object.keys(a);
  if (names.length !== Object.keys(b).length) return false;
  return names.every((name) => Object.hasOwn(b, name) && isSame(a[name], b[name], isStrict, depth));
}

function isSameInstance(a: object, b: object, isStrict: boolean, depth: number): boolean {
  if (isStrict && depth > DEEPEST) return false;
  const areBytes = !isStrict && a instanceof Uint8Array && b instanceof Uint8Array;
  if (!areBytes && Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  if (isOpaque(a)) {
    if (isStrict) return false;
    throw new TypeError(`a ${a.constructor.name} hides its content: record it as plain data`);
  }
  if (!ArrayBuffer.isView(a) && !isSame({ ...a }, { ...b }, isStrict, depth)) return false;
  const [items, others] = [contentOf(a), contentOf(b)];
  if (isStrict || !(a instanceof Set || a instanceof Map))
    return isSame(items, others, isStrict, depth);
  for (const item of items) {
    const at = others.findIndex((other) => sameData(item, other));
    if (at === -1) return false;
    others.splice(at, 1);
  }
  return others.length === 0;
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
  if (!isPlain(value)) {
    // Fields are left out, because those of an instance may lead back to it.
    const items = isOpaque(value) ? [] : contentOf(value);
    return items.reduce((hash: number, it) => (hash + hashData(it)) | 0, mixHash(4, 0));
  }
  // A sum, so that the order of keys does not matter.
  return Object.keys(value).reduce(
    (hash, name) => (hash + mixHash(hashText(name), hashData(value[name]))) | 0,
    mixHash(5, 0),
  );
}
