/** Validates and freezes a user's plain data. Each object is inspected once. */

/** A mistake in a protocol or its bounds: the message says where, and what to do. */
export class ProtocolError extends Error {
  override readonly name = "ProtocolError";
}

/** The protocol is not pure functions over plain data, so its functions need copies. */
export class NotPlainError extends ProtocolError {}
/** A function depends on the order of an object's keys. */
export class KeyOrderError extends ProtocolError {}
/** A function tells interchangeable processes apart. */
export class AsymmetryError extends ProtocolError {}
/** A function tells a copy from its original. */
export class InexactCopyError extends ProtocolError {}

export function isCausedBy(error: unknown, type: typeof ProtocolError): boolean {
  return error instanceof Error && [error, error.cause].some((it) => it instanceof type);
}

const EXPECTED = "use objects, lists, texts, numbers, true, false and null";
const settled = new WeakSet<object>();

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
    const path = isList ? `${where}[${name}]` : `${where}.${name}`;
    deepFreeze((value as Readonly<Record<string, unknown>>)[name], path, inside);
  }
  settled.add(Object.freeze(value));
}

/**
 * A mutable copy. An object whose keys are all in `names` has them reversed, to expose a dependence
 * on insertion order.
 */
export function copyOf(value: unknown, names: readonly string[]): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => copyOf(item, names));
  const fields = Object.entries(value).map(([name, it]) => [name, copyOf(it, names)] as const);
  const isSet = fields.every(([name]) => names.includes(name));
  return Object.fromEntries(isSet ? fields.reverse() : fields);
}
