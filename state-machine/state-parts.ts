/** The parts of a state, with their paths: what the checks of a snapshot walk through. */

/** A value inside a state, or the state itself. */
export interface Part {
  readonly value: unknown;
  /** Null for the state itself. */
  readonly owner: Part | null;
  /** The name of a field, the key of a Map, or the position in a list or a Set. */
  readonly key: unknown;
}

export function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

export function isCollection(value: unknown): value is Map<unknown, unknown> | Set<unknown> {
  return value instanceof Map || value instanceof Set;
}

/** Whether objects with this prototype are plain data, also in another realm, as under Jest. */
export function isOfPlainData(prototype: object | null): boolean {
  if (prototype === Object.prototype || prototype === null) return true;
  return Array.isArray(prototype) || Object.getPrototypeOf(prototype) === null;
}

function hasMethods(prototype: object | null): boolean {
  if (isOfPlainData(prototype)) return false;
  const names = Object.getOwnPropertyNames(prototype);
  return names.some((it) => it !== "constructor") || hasMethods(Object.getPrototypeOf(prototype));
}

/** Listing the methods of a class costs more than all other work on one of its objects. */
const classNames = new WeakMap<object, string | null>();

/** What JSON cannot keep of `value` itself, such as `a Date` or `NaN`. Null for plain data. */
export function typeBeyondJson(value: unknown): string | null {
  if (typeof value === "number") return Number.isFinite(value) ? null : String(value);
  if (typeof value === "bigint") return "a bigint";
  if (!isObject(value)) return null;
  const prototype = Object.getPrototypeOf(value);
  if (isOfPlainData(prototype)) return null;
  if (!classNames.has(prototype)) {
    const name = `a ${prototype.constructor?.name || "class"}`;
    classNames.set(prototype, hasMethods(prototype) ? name : null);
  }
  return classNames.get(prototype) ?? null;
}

/**
 * The keys and values in `owner`, and how many it has. Of more than `most`, it gives the first and
 * the last ones. Binary data has none.
 */
export function entriesIn(
  owner: object,
  most: number = Number.POSITIVE_INFINITY,
): { readonly entries: readonly (readonly [unknown, unknown])[]; readonly size: number } {
  const sample = <T>(all: readonly T[], entryOf: (item: T, at: number) => [unknown, unknown]) => {
    const size = all.length;
    const entries: [unknown, unknown][] = [];
    for (let count = 0; count < Math.min(size, most); count++) {
      const at = size <= most || count < most / 2 ? count : size - most + count;
      entries.push(entryOf(all[at] as T, at));
    }
    return { entries, size };
  };
  if (ArrayBuffer.isView(owner)) return { entries: [], size: 0 };
  if (Array.isArray(owner)) return sample(owner, (item, at) => [at, item]);
  if (owner instanceof Set) return sample([...owner], (item, at) => [at, item]);
  if (owner instanceof Map) return sample([...owner.keys()], (key) => [key, owner.get(key)]);
  return sample(Object.keys(owner), (name) => [name, (owner as Record<string, unknown>)[name]]);
}

/** Such as `.jobs.get("a").tries[0]`. It is empty for the state itself. */
export function pathOf(part: Part): string {
  let path = "";
  for (let { owner, key } = part; owner !== null; { owner, key } = owner) {
    if (owner.value instanceof Map) path = `.get(${keyText(key)})${path}`;
    else path = (typeof key === "number" ? `[${key}]` : `.${key}`) + path;
  }
  return path;
}

function keyText(key: unknown): string {
  if (isObject(key)) return "…";
  return typeof key === "string" ? JSON.stringify(key) : String(key);
}

/** Whether `apply` is likely to change this object in place, so that a copy of it would differ. */
export function isChangeable(value: object): boolean {
  if (value instanceof Date) return false;
  return (
    !Object.isFrozen(value) || isCollection(value) || !Object.values(value).every(Object.isFrozen)
  );
}
