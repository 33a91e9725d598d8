/**
 * A response, or the result of a read, may be a part of a state that the next command changes in
 * place, before the caller has looked at it. So the caller gets a copy.
 *
 * Not every server makes that copy. So copying must call no getter and no trap of a proxy, whose
 * side effects would make the servers differ. Functions and instances of classes stay the same
 * objects: a copy would lack their private parts. `structuredClone` would refuse functions and
 * strip instances of their class, and is several times slower.
 */
import { silenceIfPromise } from "./unhandled-rejection.ts";

type Fields = Record<PropertyKey, unknown>;
type Constructor = new (...parts: unknown[]) => object;
type Copier = (part: unknown) => unknown;
type ProxyTest = (value: object) => boolean;

/** A built-in type of any realm. Jest, for one, gives each test an `Object` of its own. */
interface BuiltIn {
  readonly name: string;
  readonly Type: Constructor;
}

const NATIVE = /^function (Object|\w*Array|Map|Set|Date|ArrayBuffer|DataView)\(.*\) \{\s*\[native /;
const BUFFER: object | undefined = Reflect.get(globalThis, "Buffer")?.prototype;
const builtIns = new WeakMap<object, BuiltIn | null>();

/** Runs the function of a read. After an `await`, it would see later commands. */
export function partOf<S, V>(state: S, part: (state: S) => V): V {
  const value = part(state);
  if (!silenceIfPromise(value)) return value;
  throw new TypeError("the function of a read must return its result at once, and no promise");
}

/**
 * A deep copy of the data in `value`, with its cycles and shared parts. It never throws. JavaScript
 * cannot tell a proxy from its target, so without a runtime's `isProxy` it copies proxies too.
 */
export function copyOfData<V>(value: V, isProxy: ProxyTest = () => false): V {
  if (!isObject(value) || isProxy(value)) return value;
  try {
    return isFlat(value) ? { ...value } : deepCopy(value, isProxy);
  } catch {
    // The value has more parts than a map can hold, or an object only poses as a built-in one.
    return value;
  }
}

/** Most responses are a few numbers and texts, which V8 copies in one step. */
function isFlat(value: object): boolean {
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  const names = Object.getOwnPropertyNames(value);
  for (const name of names) {
    const field = Object.getOwnPropertyDescriptor(value, name) as PropertyDescriptor;
    if (!field.writable || !field.enumerable || isObject(field.value)) return false;
  }
  return names.length > 0 && Object.getOwnPropertySymbols(value).length === 0;
}

function deepCopy<V>(value: V, isProxy: ProxyTest): V {
  const root = beginCopy(value, isProxy);
  if (Object.is(root, value)) return value;
  // The copy of each part. The map is also the work list, so a deep value needs no recursion.
  const copies = new Map<object, object>();
  const copyOf: Copier = (part) => {
    if (!isObject(part)) return part;
    if (part === value) return root;
    const copy = copies.get(part) ?? beginCopy(part, isProxy);
    if (copy !== part) copies.set(part, copy);
    return copy;
  };
  fill(root as object, value as object, copyOf);
  copies.forEach((copy, part) => void fill(copy, part, copyOf));
  return root;
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

/** An object for `fill`, or `value` itself if it needs no copy or can have none. */
function beginCopy<T>(value: T, isProxy: ProxyTest): T {
  if (!isObject(value) || isProxy(value)) return value;
  try {
    return Object.isFrozen(value) && isConstant(value, isProxy) ? value : (blankOf(value) as T);
  } catch {
    // The value cannot be copied, for example because its buffer is detached.
    return value;
  }
}

function blankOf(value: object): object {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return {};
  if (prototype === null) return Object.create(null);
  // The `slice` of a Buffer would share its bytes.
  if (prototype === BUFFER) return Uint8Array.prototype.slice.call(value);
  const builtIn = builtInOf(prototype);
  if (builtIn === null) return value;
  const { name, Type } = builtIn;
  if (name === "Object" || name === "Array" || name === "Map" || name === "Set") return new Type();
  if (name === "ArrayBuffer") return (value as ArrayBuffer).slice(0);
  if (name !== "DataView") return new Type(value);
  const { buffer, byteOffset, byteLength } = value as DataView;
  return new Type(buffer.slice(byteOffset, byteOffset + byteLength));
}

function builtInOf(prototype: object): BuiltIn | null {
  const known = builtIns.get(prototype);
  if (known !== undefined) return known;
  const Type = Object.getOwnPropertyDescriptor(prototype, "constructor")?.value;
  const source = Type?.prototype === prototype ? Function.prototype.toString.call(Type) : "";
  const name = NATIVE.exec(source)?.[1];
  const found = name === undefined ? null : { name, Type };
  builtIns.set(prototype, found);
  return found;
}

/**
 * Whether `value` is deeply frozen. Such a constant is not copied: it cannot change, and callers
 * may compare it with `===`.
 */
function isConstant(value: object, isProxy: ProxyTest): boolean {
  const parts = new Set([value]);
  for (const part of parts) {
    if (isProxy(part) || !Object.isFrozen(part)) return false;
    // A frozen map or date can still change.
    const name = builtInOf(Object.getPrototypeOf(part) ?? Object.prototype)?.name;
    if (name !== undefined && name !== "Object" && name !== "Array") return false;
    for (const key of Reflect.ownKeys(part)) {
      const inner: unknown = Object.getOwnPropertyDescriptor(part, key)?.value;
      if (isObject(inner)) parts.add(inner);
    }
  }
  return true;
}

function fill(copy: object, from: object, copyOf: Copier): void {
  if (ArrayBuffer.isView(copy)) return;
  if (Array.isArray(copy) && isOnlyItems(from as unknown[])) {
    for (const item of from as unknown[]) copy.push(copyOf(item));
    return;
  }
  const tag = (copy as Fields)[Symbol.toStringTag];
  if (tag === "Map") {
    for (const [key, item] of from as Map<unknown, unknown>)
      (copy as Map<unknown, unknown>).set(copyOf(key), copyOf(item));
  } else if (tag === "Set") {
    for (const item of from as Set<unknown>) (copy as Set<unknown>).add(copyOf(item));
  }
  // Together these two are faster than `Reflect.ownKeys`.
  for (const key of Object.getOwnPropertyNames(from)) copyField(copy, from, key, copyOf);
  for (const key of Object.getOwnPropertySymbols(from)) copyField(copy, from, key, copyOf);
}

/** Whether `list` has no holes, and no other fields, such as the `index` of a regexp's match. */
function isOnlyItems(list: readonly unknown[]): boolean {
  const keys = Object.keys(list);
  return keys.length === list.length && keys.at(-1) === String(list.length - 1);
}

function copyField(copy: object, from: object, key: PropertyKey, copyOf: Copier): void {
  const field = Object.getOwnPropertyDescriptor(from, key) as PropertyDescriptor;
  if (isObject(field.value)) field.value = copyOf(field.value);
  const isOrdinary = field.writable && field.enumerable && key !== "__proto__";
  if (isOrdinary) (copy as Fields)[key] = field.value;
  else Object.defineProperty(copy, key, field);
}
