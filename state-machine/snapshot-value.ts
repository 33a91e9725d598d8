/**
 * Makes the snapshots of equal states comparable, for tests. Equal states may differ in what they
 * share: rows that have a constant of the program share one object, but after a restore the old
 * rows share a copy of it, and only the new rows have the constant.
 */
import { defaultSnapshot, LAST_LINE_V2, restoreJson } from "./json-snapshot.ts";
import { isCollection, isObject } from "./state-parts.ts";

/** Escaping leaves this as it is, so it also shows a snapshot inside a JSON string. */
const MARK = LAST_LINE_V2.trim();
/** The copies of objects that are shared at many levels would fill the memory. */
const MAX_COPIES = 100_000;

/**
 * `text`, with a copy in the place of each back reference of a default snapshot in it. Only objects
 * that lead to a cycle keep their identity. A text of an unknown form is returned as it is.
 */
export function byValue(text: string): string {
  if (!text.includes(MARK)) return text;
  const start = Math.max(0, text.search(/[[{]/));
  try {
    return text.slice(0, start) + defaultSnapshot(unshared(restoreJson(text.slice(start))));
  } catch {
    return text;
  }
}

function unshared(state: unknown): unknown {
  const leadsToCycle = cycleTest();
  const kept = new Map<object, object>();
  let copies = 0;
  const copyOf = (value: unknown): unknown => {
    if (!isObject(value)) return typeof value === "string" ? byValue(value) : value;
    if (++copies > MAX_COPIES) throw new RangeError("too many copies");
    if (kept.has(value)) return kept.get(value);
    if (value instanceof Date) return new Date(value);
    if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value);
    const prototype = Object.getPrototypeOf(value);
    const copy = prototype === null ? Object.create(null) : new prototype.constructor();
    if (leadsToCycle(value)) kept.set(value, copy);
    if (value instanceof Map) for (const [key, it] of value) copy.set(copyOf(key), copyOf(it));
    if (value instanceof Set) for (const it of value) copy.add(copyOf(it));
    for (const [name, it] of Object.entries(value))
      Object.defineProperty(copy, name, { value: copyOf(it), enumerable: true });
    return copy;
  };
  return copyOf(state);
}

function cycleTest(): (value: unknown) => boolean {
  const answers = new Map<object, boolean>();
  const leadsToCycle = (value: unknown): boolean => {
    if (!isObject(value)) return false;
    if (!answers.has(value)) {
      // This answer is found only by a walk that has come back to `value`.
      answers.set(value, true);
      const parts = isCollection(value) ? [...value.entries()].flat() : Object.values(value);
      answers.set(value, parts.some(leadsToCycle));
    }
    return answers.get(value) === true;
  };
  return leadsToCycle;
}
