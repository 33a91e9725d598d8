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

/**
 * Caches `typeBeyondJson` by prototype, because listing the methods of a class costs more than all
 * other work on one of its objects.
 */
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

/** The keys and values that are directly in an object. */
export type Entries = readonly (readonly [key: unknown, value: unknown])[];

/**
 * The keys and values in `owner`, and how many it has. Of more than `most`, it returns the first
 * and the last ones. Binary data has none. It calls no getter and no overridden method, because
 * those may change the state, as the `get` of an LRU cache does.
 */
function entriesIn(
  owner: object,
  most: number = Number.POSITIVE_INFINITY,
): { readonly entries: Entries; readonly size: number } {
  const entries: [unknown, unknown][] = [];
  if (ArrayBuffer.isView(owner)) return { entries, size: 0 };
  if (isCollection(owner)) {
    const { size } = owner;
    let at = 0;
    forEachIn(owner, (value, key) => {
      const isKept = at < most / 2 || at >= size - Math.floor(most / 2);
      if (isKept) entries.push([owner instanceof Map ? key : at, value]);
      at++;
    });
    return { entries, size };
  }
  const names = Array.isArray(owner) ? null : Object.keys(owner);
  const size = (names ?? (owner as unknown[])).length;
  for (let count = 0; count < Math.min(size, most); count++) {
    const at = size <= most || count < most / 2 ? count : size - most + count;
    const key = names?.[at] ?? at;
    entries.push([key, Object.getOwnPropertyDescriptor(owner, key)?.value]);
  }
  return { entries, size };
}

function forEachIn(
  collection: Map<unknown, unknown> | Set<unknown>,
  visit: (value: unknown, key: unknown) => void,
): void {
  const { forEach } = collection instanceof Map ? Map.prototype : Set.prototype;
  try {
    Reflect.apply(forEach, collection, [visit]);
  } catch {
    // The built-in method refuses a proxy of a Map or a Set, as reactive libraries make them.
    collection.forEach(visit);
  }
}

/** What one walk through a state has seen. Later changes of the state do not show in it. */
export interface Survey {
  readonly state: unknown;
  /** The entries of each object that the walk has reached. */
  readonly contents: ReadonlyMap<object, Entries>;
  /** False if the walk has left out entries because of its limit. */
  readonly isWhole: boolean;
  /** The number of fields of the largest object that is neither a list, a Map nor a Set. */
  readonly mostFields: number;
  /** Whether some Map or Set has entries. */
  readonly hasFilledCollection: boolean;
  /** Whether some value is not plain JSON, such as a Date or NaN. */
  readonly hasTypeBeyondJson: boolean;
  /** Two paths to one object that `apply` could change in place. */
  readonly shared: readonly [Part, Part] | undefined;
}

/** An object with more entries is a *table*, of which a walk may see only some rows. */
const MAX_FIELDS = 32;

/**
 * Walks through about `limit` values of `state`. It looks at each row of a table down to its
 * leaves before it takes another, and the tables take turns. So a Set that is deep inside every row
 * is seen, however many rows there are.
 */
export function surveyOf(state: unknown, limit: number = Number.POSITIVE_INFINITY): Survey {
  const contents = new Map<object, Entries>();
  const firstParts = new Map<object, Part>();
  const found = { isWhole: true, hasFilledCollection: false, hasTypeBeyondJson: false };
  let shared: Survey["shared"];
  let [mostFields, fields, rows] = [0, 0, 0];
  const queue = new PartQueue({ value: state, owner: null, key: null });
  for (let part = queue.next(); part !== undefined; part = queue.next()) {
    const { value } = part;
    found.hasTypeBeyondJson ||= typeBeyondJson(value) !== null;
    if (!isObject(value)) continue;
    const first = firstParts.get(value);
    if (first !== undefined && shared === undefined && isChangeable(value)) shared = [first, part];
    if (first !== undefined) continue;
    const most = fields < limit ? Math.max(MAX_FIELDS, Math.ceil((limit - rows) / 4)) : 0;
    const { entries, size } = entriesIn(value, most);
    firstParts.set(value, part);
    contents.set(value, entries);
    if (entries.length > MAX_FIELDS) rows += entries.length;
    else fields += entries.length;
    found.isWhole &&= entries.length === size;
    if (isCollection(value)) found.hasFilledCollection ||= size > 0;
    else if (!Array.isArray(value)) mostFields = Math.max(mostFields, size);
    const noteworthy = entries.filter(([, inner]) => isNoteworthy(inner));
    const parts = noteworthy.map(([key, inner]) => ({ value: inner, owner: part, key }));
    if (size > MAX_FIELDS) queue.addRows(parts);
    else queue.addFields(parts);
  }
  return { state, contents, mostFields, shared, ...found };
}

/** The parts that a walk has yet to look at: first all fields, then the next row of some table. */
class PartQueue {
  readonly #fields: Part[];
  readonly #tables: Iterator<Part, undefined>[] = [];
  #fieldAt = 0;
  #tableAt = 0;

  constructor(first: Part) {
    this.#fields = [first];
  }

  addFields(parts: readonly Part[]): void {
    this.#fields.push(...parts);
  }

  /**
   * Adds a table. Its rows are taken from both ends in turn, the last one first, because the latest
   * rows are the likeliest to hold something that no earlier check has seen.
   */
  addRows(parts: readonly Part[]): void {
    const fromEnds = parts.map((_, at) => parts.at(at % 2 === 0 ? -1 - at / 2 : (at - 1) / 2));
    this.#tables.push((fromEnds as Part[]).values());
  }

  next(): Part | undefined {
    if (this.#fieldAt < this.#fields.length) return this.#fields[this.#fieldAt++];
    while (this.#tableAt < this.#tables.length) {
      const table = this.#tables[this.#tableAt++] as Iterator<Part, undefined>;
      const { value } = table.next();
      if (value === undefined) continue;
      this.#tables.push(table);
      return value;
    }
    return undefined;
  }
}

/** Whether JSON could lose something of `value`. It keeps texts, booleans and finite numbers. */
export function isNoteworthy(value: unknown): boolean {
  return isObject(value) || typeBeyondJson(value) !== null;
}

/** The path to `part`, such as `.jobs.get("a").tries[0]`. It is empty for the state itself. */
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
  if (isDate(value)) return false;
  if (!Object.isFrozen(value) || isCollection(value)) return true;
  return !entriesIn(value).entries.every(([, part]) => Object.isFrozen(part) || isDate(part));
}

/** Unlike `instanceof`, this knows the dates of another realm, as under Jest. */
function isDate(value: unknown): boolean {
  return typeBeyondJson(value) === "a Date" || value instanceof Date;
}
