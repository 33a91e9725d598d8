/**
 * The kernel keeps what it is given and shares what it returns, and its proof assumes that nobody
 * changes either. So a server copies each value that passes between its kernel and other code.
 */
import { type Durable, type PersistEffect, promiseOf } from "../../kernel/index.ts";

/**
 * The functions of our own transport that need no copies: they change no value, and share none. The
 * key is the function, so a program's wrapper of it gets copies.
 */
export const needNoCopies: WeakSet<object> = new WeakSet();

/** The same for each `write` of our own storage, with a form of it that needs no fiber. */
export const directWrites: WeakMap<object, (write: PersistEffect) => Promise<void>> = new WeakMap();

/** Deeper than any valid value. A malformed one may be cyclic, and the kernel will refuse it. */
const MAX_DEPTH = 8;

/** A deep copy of plain data. Unlike `structuredClone`, it shares strings and takes any value. */
export function copyOf<T>(value: T, depth: number = MAX_DEPTH): T {
  if (typeof value !== "object" || value === null || depth === 0) return value;
  if (Array.isArray(value)) return value.map((it) => copyOf(it, depth - 1)) as T;
  const copy = { ...value };
  for (const key in copy) {
    if (typeof copy[key] === "object") copy[key] = copyOf(copy[key], depth - 1);
  }
  return copy;
}

/** Names each field, because a storage may give an instance that has getters. */
export function copyOfDurable(durable: Durable): Durable {
  const { currentTerm, votedFor, snapshot, entries } = durable;
  return copyOf({ currentTerm, votedFor, snapshot, entries, ...promiseOf(durable) });
}
