/**
 * The packed form of a value: plain data that also says what JSON cannot. The engine, its threads,
 * checkpoints and certificates see only this form. A permutation of names applies to it as it is.
 *
 * `new Set([1n])` is `{ "<type>": "new Set", "<items>": [{ "<literal>": "= 1n" }] }`.
 */

/** The class of an object. The object's own fields stand beside it. */
export const TYPE = "<type>";
/** The content of a collection, in its order. A Map has `ENTRIES`. */
export const ITEMS = "<items>";
export const ENTRIES = "<entries>";
/** In the place of these two where the order is no part of the state: see `members.ts`. */
export const MEMBERS = "<members>";
/** `undefined`, a bigint, a number that is not finite, or a gap in an array. */
export const LITERAL = "<literal>";
/** The order of an object's fields, where that is a part of the state. */
export const KEYS = "<keys>";
/** An object with more than its content: it stands with some of the next four markers. */
export const SHARED = "<shared>";
/** All paths to it within one value, as a tree of keys. */
export const PLACES = "<places>";
/** Another process has it too, it outlives a restart, or another view has its bytes. */
export const IS_COMMON = "<common>";
/** The user has frozen or sealed it, or prevented extensions. */
export const LOCK = "<lock>";
/** It is a view of a part of a buffer, and these are the bytes before and after that part. */
export const AROUND = "<around>";

export const MARKERS: ReadonlySet<string> = new Set([
  TYPE,
  ITEMS,
  ENTRIES,
  MEMBERS,
  LITERAL,
  KEYS,
  SHARED,
]);

/** Prefixes keep these texts apart from the names of processes. */
export const TYPE_PREFIX = "new ";
export const LITERAL_PREFIX = "= ";
export const LOCK_PREFIX = "Object.";
export const GAP = `${LITERAL_PREFIX}empty`;

export type Fields = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}

/** A packed value without its sharing, locks and order of keys: what a reader wants to see. */
export function contentOf<T>(packed: T): T {
  if (!isObject(packed)) return packed;
  if (Array.isArray(packed)) return packed.map(contentOf) as T;
  if (SHARED in packed) return contentOf(packed[SHARED] as T);
  const fields = Object.entries(packed).filter(([name]) => name !== KEYS);
  return Object.fromEntries(fields.map(([name, it]) => [name, contentOf(it)])) as T;
}

/** The name of the class of a packed object, if it has one. */
export function classNameOf(packed: Fields): string | undefined {
  return (packed[TYPE] as string | undefined)?.slice(TYPE_PREFIX.length);
}

/** The fields of a packed record or class instance. Null for any other value. */
export function fieldsOf(packed: unknown): Fields | null {
  const content = contentOf(packed);
  if (!isObject(content) || Array.isArray(content)) return null;
  const { [TYPE]: _, ...fields } = content;
  return Object.keys(fields).some((name) => MARKERS.has(name)) ? null : fields;
}

/** Adds an own field, even if it is named `__proto__` or the class has a setter of that name. */
export function setField(target: object, name: string, value: unknown): void {
  if (name in target) {
    const field = { value, writable: true, enumerable: true, configurable: true };
    Object.defineProperty(target, name, field);
  } else (target as Record<string, unknown>)[name] = value;
}

/** A faster `setField` for a plain object. */
export function setPlainField(target: object, name: string, value: unknown): void {
  if (name === "__proto__") setField(target, name, value);
  else (target as Record<string, unknown>)[name] = value;
}
