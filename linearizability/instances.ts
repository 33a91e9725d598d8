/** Reads the content of objects that are not plain data. */

const READABLE = /^(Object|Set|Map|Date|ArrayBuffer|\w*Array|\w*Error)$/;
const NATIVE = /\{\s*\[native code\]\s*\}$/;
/** As it is written, as esbuild and tsc compile it for older targets, and as a WeakMap. */
const PRIVATE_MEMBER = /\.#[\p{L}_$]|__private(?:Add|Get)|__classPrivateField|\.get\(this\)/u;

const opaque = new WeakMap<object, boolean>();

/** Whether the class of `value` keeps data where neither its fields nor `contentOf` show it. */
export function isOpaque(value: object): boolean {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === null) return false;
  const known = opaque.get(prototype);
  if (known !== undefined) return known;
  const source = String(prototype.constructor);
  const hides = NATIVE.test(source)
    ? !READABLE.test(prototype.constructor.name)
    : PRIVATE_MEMBER.test(source);
  const result = hides || isOpaque(prototype);
  opaque.set(prototype, result);
  return result;
}

/** What an instance holds besides its enumerable fields. */
export function contentOf(value: object): unknown[] {
  if (value instanceof Set || value instanceof Map) return [...value];
  if (ArrayBuffer.isView(value)) return [...(value as Uint8Array)];
  if (value instanceof ArrayBuffer) return [...new Uint8Array(value)];
  if (value instanceof Date) return [value.getTime()];
  if (value instanceof Error) return [value.message];
  const listed: readonly unknown[] = Object.keys(value);
  const hidden = Reflect.ownKeys(value).filter((key) => !listed.includes(key));
  return hidden.map((key) => Reflect.get(value, key));
}
