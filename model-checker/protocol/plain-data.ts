/** Validates and freezes a user's plain data. Each object is inspected once. */
import { type Fields, setField } from "./values/packed.ts";

/** A mistake in a protocol or its bounds: the message says where, and what to do. */
export class ProtocolError extends Error {
  override readonly name = "ProtocolError";
}

/** The protocol is not pure functions over plain data, so its functions need copies. */
export class NotPlainError extends ProtocolError {}
/** A function depends on the order of an object's keys. */
export class KeyOrderError extends ProtocolError {}
/** The search must begin again, and treat the order of Sets and Maps in another way. */
export class MemberOrderError extends ProtocolError {}
/** A function tells interchangeable processes apart. */
export class AsymmetryError extends ProtocolError {}
/** The protocol's own `rename` throws, misses a name, or changes more than names. */
export class RenameError extends ProtocolError {}
/** A function tells a copy from its original. */
export class InexactCopyError extends ProtocolError {}

export function isCausedBy(error: unknown, type: typeof ProtocolError): boolean {
  return error instanceof Error && [error, error.cause].some((it) => it instanceof type);
}

const EXPECTED = "use objects, lists, texts, numbers, true, false and null";

/** The function of `Object` that has restricted the changes of an object. */
export type Lock = "freeze" | "seal" | "preventExtensions";

/** The objects that `deepFreeze` has frozen, each with the lock that it had before. */
const settled = new WeakMap<object, Lock | null>();

/** The lock that the user has put on `value`, if any. */
export function lockOf(value: object): Lock | null {
  if (Object.isExtensible(value)) return null;
  const before = settled.get(value);
  if (before !== undefined) return before;
  if (Object.isFrozen(value)) return "freeze";
  return Object.isSealed(value) ? "seal" : "preventExtensions";
}

/**
 * Freezes `value` with all that is in it, so that a change in place throws.
 * @throws NotPlainError if a field is no plain data. It names the first one, as a part of `where`.
 */
export function deepFreeze(value: unknown, where: string, above: readonly object[] = []): void {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return;
  if (typeof value === "number") {
    if (Number.isFinite(value)) return;
    throw new NotPlainError(`${where} is ${value}: a search can tell no states apart by it`);
  }
  if (value === undefined) {
    throw new NotPlainError(`${where} is undefined: return a value`);
  }
  if (typeof value !== "object")
    throw new NotPlainError(`${where} is a ${typeof value}: ${EXPECTED}`);
  if (settled.has(value)) return;
  if (above.includes(value)) throw new NotPlainError(`${where} contains itself: ${EXPECTED}`);
  const isList = Array.isArray(value);
  if (!isList && Object.getPrototypeOf(value) !== Object.prototype) {
    const { name = "object without a prototype" } = value.constructor ?? {};
    throw new NotPlainError(`${where} is a ${name}: ${EXPECTED}`);
  }
  const names = Object.keys(value);
  if (Reflect.ownKeys(value).length !== names.length + (isList ? 1 : 0)) {
    throw new NotPlainError(`${where} has hidden fields: ${EXPECTED}`);
  }
  if (isList && Object.getPrototypeOf(value) !== Array.prototype) {
    throw new NotPlainError(`${where} is a ${value.constructor.name}: ${EXPECTED}`);
  }
  if (isList && names.length !== value.length)
    throw new NotPlainError(`${where} is a list with gaps`);
  const inside = [...above, value];
  for (const name of names) {
    const field = (value as Fields)[name];
    if (typeof field === "string" || Number.isFinite(field)) continue;
    deepFreeze(field, isList ? `${where}[${name}]` : `${where}.${name}`, inside);
  }
  settled.set(value, lockOf(value));
  Object.freeze(value);
}

/**
 * A mutable copy. An object whose keys are all in `names` has them reversed, to expose a dependence
 * on insertion order.
 */
export function copyOf(value: unknown, names: readonly string[]): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) {
    // `map` is slow on a frozen array.
    const items: unknown[] = [];
    for (let i = 0; i < value.length; i++) items.push(copyOf(value[i], names));
    return items;
  }
  const keys = Object.keys(value);
  if (keys.every((key) => names.includes(key))) keys.reverse();
  const copy: Record<string, unknown> = {};
  for (const key of keys) {
    const field = copyOf((value as Fields)[key], names);
    if (key === "__proto__") setField(copy, key, field);
    else copy[key] = field;
  }
  return copy;
}
