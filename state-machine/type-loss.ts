/**
 * Compares a state with what `restore` or `JSON.parse` has made of its snapshot. JSON turns dates
 * into text, maps into empty objects, and one object in two places into two objects.
 */
import {
  type Entries,
  isChangeable,
  isCollection,
  isNoteworthy,
  isObject,
  isOfPlainData,
  type Part,
  pathOf,
  type Survey,
  typeBeyondJson,
} from "./state-parts.ts";

/** A part of a state, and the value in the same place of the restored state. */
interface Pair extends Part {
  readonly restored: unknown;
}

export interface Differences {
  /** The first part that has lost its type, as in `a Date at .until is a string now`. */
  lostType?: string | undefined;
  /** A Map or a Set with entries, in whose place there is now `{}`. */
  dropped?: Part;
  /** The Maps and Sets that have come back as empty Maps and Sets. They may be caches. */
  readonly emptied: Part[];
  /** Names two paths that led to one object, but lead to different ones in the restored state. */
  split?: string;
}

/**
 * Compares the surveyed state with `is`. A part that `is` lacks makes no difference, because it may
 * be a cache that the snapshot leaves out on purpose. With `allowsTextDates`, neither does a Date
 * that has come back as text.
 */
export function differencesOf(
  { state, contents }: Survey,
  is: unknown,
  allowsTextDates = false,
): Differences {
  const found: Differences = { emptied: [] };
  const seen = new Map<object, Pair>();
  const pairs: Pair[] = [{ value: state, restored: is, owner: null, key: null }];
  for (const pair of pairs) {
    const { value, restored } = pair;
    if (allowsTextDates && value instanceof Date && typeof restored === "string") continue;
    found.lostType ??= lostTypeIn(pair);
    if (!isObject(value) || !isObject(restored)) continue;
    const entries = contents.get(value) ?? [];
    if (hasMoved(pair, entries)) continue;
    const first = seen.get(value);
    if (first !== undefined) {
      if (first.restored !== restored && isChangeable(value))
        found.split ??= splitText(first, pair);
      continue;
    }
    seen.set(value, pair);
    if (isCollection(value) && (entries.length > 0 || value.size > 0)) {
      if (isCollection(restored) && restored.size === 0) found.emptied.push(pair);
      if (isEmptyObject(restored)) found.dropped ??= pair;
    }
    const noteworthy = entries.filter(([, part]) => isNoteworthy(part));
    if (noteworthy.length === 0) continue;
    const valueAt = lookupIn(restored, value, entries);
    for (const [key, part] of noteworthy)
      pairs.push({ value: part, restored: valueAt(key), owner: pair, key });
  }
  return found;
}

export function splitText(one: Part, other: Part): string {
  return `state${pathOf(one)} and state${pathOf(other)} are one object`;
}

function isEmptyObject(value: object): boolean {
  if (Array.isArray(value) || !isOfPlainData(Object.getPrototypeOf(value))) return false;
  return Object.keys(value).length === 0;
}

/**
 * Whether an item of a list or collection seems to be paired with another item than its own copy,
 * because their first fields differ. That happens if a snapshot sorts the list. Comparing the two
 * would report false differences.
 */
function hasMoved({ owner, value, restored }: Pair, entries: Entries): boolean {
  const isItem = Array.isArray(owner?.value) || isCollection(owner?.value);
  if (!isItem || isCollection(value) || entries[0] === undefined) return false;
  const [name, first] = entries[0];
  const other = Reflect.get(restored as object, name as PropertyKey);
  return !isObject(first) && typeof first === typeof other && String(first) !== String(other);
}

/** Finds in `restored` what stands for the entry of `original` that has a given key. */
function lookupIn(restored: object, original: object, entries: Entries): (key: unknown) => unknown {
  const map =
    original instanceof Map && Array.isArray(restored) ? mapOf(restored, entries) : restored;
  if (map instanceof Map) return (key) => map.get(key);
  const fields = restored instanceof Set ? [...restored] : restored;
  return (key) => (isObject(key) ? undefined : Reflect.get(fields, key as PropertyKey));
}

/** Snapshots commonly write a Map as the list of its entries, or as the list of its values. */
function mapOf(list: readonly unknown[], entries: Entries): Map<unknown, unknown> {
  const isEntry = (item: unknown): item is [unknown, unknown] =>
    Array.isArray(item) && item.length === 2;
  if (list.every(isEntry)) return new Map(list);
  return new Map(list.length === entries.length ? entries.map(([key], at) => [key, list[at]]) : []);
}

function lostTypeIn(pair: Pair): string | undefined {
  const { value, restored } = pair;
  const type = typeBeyondJson(value);
  if (type === null || restored === undefined) return undefined;
  const lost = (now: string): string => `${nameOf(pair)} is ${now} now`;
  if (restored === null) return typeof value === "number" ? lost("null") : undefined;
  if (!isObject(restored))
    return typeof restored === typeof value ? undefined : lost(`a ${typeof restored}`);
  const prototype = Object.getPrototypeOf(restored);
  if (isOfPlainData(prototype)) return lost(Array.isArray(restored) ? "a list" : "a plain object");
  if (value instanceof Map && restored instanceof Map) {
    const [key] = value.keys();
    const isText = typeof key === "number" && !restored.has(key) && restored.has(String(key));
    return isText ? lost("keyed by strings instead of numbers") : undefined;
  }
  // Other classes may differ for a good reason, as the nodes of a tree do.
  const isBuffer = type === "a Buffer" && prototype === Uint8Array.prototype;
  return isBuffer ? lost("a Uint8Array") : undefined;
}

/** Names a part for a message, such as `a Map at .locks`. */
export function nameOf(part: Part): string {
  return `${typeBeyondJson(part.value)}${part.owner === null ? "" : ` at ${pathOf(part)}`}`;
}
