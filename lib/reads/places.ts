/** Which fields have had a value, at each place in the arguments of a function. */

/** Both are states of one process, and a field may first appear in a state without a next step. */
const SAME_PLACE: ReadonlyMap<string, string> = new Map([
  ["next", "before"],
  ["after", "before"],
]);

/** The key of the items of a collection, and of the entries of a record that serves as one. */
export const ITEM = "[…]";

/** All values that one path leads to, such as `process.log[…]`. */
export class Place {
  /** The fields that have had a value other than undefined. */
  readonly fields = new Set<string>();
  /** An object that is empty at times is probably a dictionary, and may lack any key. */
  wasEmpty = false;
  /** What a function has read of a Set or a Map here, such as `size`. */
  readonly usedMembers = new Set<string | symbol>();
  readonly #isEntry: (key: string) => boolean;
  readonly #children = new Map<string, Place>();
  readonly #noted = new WeakSet<object>();

  /** `isEntry` says whether a key is data, such as a number, and not the name of a field. */
  constructor(isEntry: (key: string) => boolean) {
    this.#isEntry = isEntry;
  }

  child(key: string): Place {
    const known = this.#children.get(key);
    if (known !== undefined) return known;
    const name = this.#isEntry(key) ? ITEM : (SAME_PLACE.get(key) ?? key);
    const child = this.#children.get(name) ?? new Place(this.#isEntry);
    this.#children.set(name, child);
    return child;
  }

  /** Records the fields of `value`, and those of its parts. */
  note(value: unknown): void {
    if (!isWatchable(value) || this.#noted.has(value)) return;
    this.#noted.add(value);
    if (isCollection(value)) {
      const items = this.child(ITEM);
      for (const item of value.values()) items.note(item);
      return;
    }
    const fields = Object.entries(value);
    this.wasEmpty ||= fields.length === 0;
    for (const [key, field] of fields) {
      if (field === undefined) continue;
      if (!this.fields.has(key) && !this.#isEntry(key)) this.fields.add(key);
      if (typeof field === "object") this.child(key).note(field);
    }
  }

  /** Whether a value here, or a part of one, has had this field. */
  hasAnywhere(field: string): boolean {
    const children = [...this.#children.values()];
    return this.fields.has(field) || children.some((it) => it.hasAnywhere(field));
  }
}

export type Collection = readonly unknown[] | ReadonlySet<unknown> | ReadonlyMap<unknown, unknown>;

export function isCollection(value: object): value is Collection {
  return Array.isArray(value) || value instanceof Set || value instanceof Map;
}

/** Its items are not its fields. */
export function isSetOrMap(value: unknown): value is ReadonlySet<unknown> {
  return value instanceof Set || value instanceof Map;
}

/** The methods of Dates and bytes refuse a Proxy, and such values have no fields to miss. */
export function isWatchable(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  return !(value instanceof Date || value instanceof ArrayBuffer || ArrayBuffer.isView(value));
}
