/** Copies the state of a model, and tells later whether the copy or the state has changed. */
import { contentOf, isOpaque } from "./instances.ts";

/** An object that is in two places stays one object. The state may be deep, or have cycles. */
export class StateCopy<State> {
  readonly value: State;
  /** Whether it shares a part that cannot be copied, such as a function, with the state. */
  hasOpaquePart = false;
  readonly #copies = new Map<object, object>();

  constructor(state: State) {
    this.value = this.#copyOf(state) as State;
    // The map grows during the loop.
    for (const [original, copy] of this.#copies) this.#fill(copy, original);
  }

  matchesOriginal(): boolean {
    for (const [original, copy] of this.#copies) {
      const expected = partsOf(original).map((it) => this.#copies.get(it as object) ?? it);
      const found = partsOf(copy);
      if (found.length !== expected.length) return false;
      if (!found.every((it, at) => Object.is(it, expected[at]))) return false;
    }
    return true;
  }

  #copyOf(value: unknown): unknown {
    if (value === null || (typeof value !== "object" && typeof value !== "function")) return value;
    if (isOpaque(value)) {
      this.hasOpaquePart = true;
      return value;
    }
    if (!this.#copies.has(value)) this.#copies.set(value, shellOf(value));
    return this.#copies.get(value);
  }

  #fill(copy: object, original: object): void {
    if (original instanceof Set) {
      for (const it of original) (copy as Set<unknown>).add(this.#copyOf(it));
    } else if (original instanceof Map) {
      const map = copy as Map<unknown, unknown>;
      for (const [key, it] of original) map.set(this.#copyOf(key), this.#copyOf(it));
    } else if (Array.isArray(original)) {
      original.forEach((it, at) => {
        (copy as unknown[])[at] = this.#copyOf(it);
      });
    }
    Object.setPrototypeOf(copy, Object.getPrototypeOf(original));
    for (const key of keysOf(original)) {
      const field = Object.getOwnPropertyDescriptor(original, key) as PropertyDescriptor;
      if ("value" in field) field.value = this.#copyOf(field.value);
      Object.defineProperty(copy, key, field);
    }
    if (!Object.isExtensible(original)) Object.preventExtensions(copy);
  }
}

/** A copy without fields, and without items that may be objects. */
function shellOf(value: object): object {
  if (Array.isArray(value)) return new Array(value.length);
  if (value instanceof Set) return new Set();
  if (value instanceof Map) return new Map();
  if (ArrayBuffer.isView(value)) return Uint8Array.prototype.slice.call(value);
  return value instanceof Date || value instanceof ArrayBuffer ? structuredClone(value) : {};
}

/** Bytes and ordinary arrays have only items, for which keys would be slow. */
function keysOf(value: object): readonly (string | symbol)[] {
  const isList = Object.getPrototypeOf(value) === Array.prototype && Object.isExtensible(value);
  return isList || ArrayBuffer.isView(value) ? [] : Reflect.ownKeys(value);
}

/** The items, keys and fields of one object. */
function partsOf(value: object): readonly unknown[] {
  const parts = itemsOf(value);
  for (const key of keysOf(value)) {
    parts.push(key, Object.getOwnPropertyDescriptor(value, key)?.value);
  }
  return parts;
}

function itemsOf(value: object): unknown[] {
  if (Array.isArray(value) || value instanceof Set) return [...value];
  if (value instanceof Map) return [...value.keys(), ...value.values()];
  const isBytes = ArrayBuffer.isView(value) || value instanceof ArrayBuffer;
  return isBytes || value instanceof Date ? contentOf(value) : [];
}
