/**
 * Compares a state with what `restore` has made of its snapshot. JSON turns dates into text, maps
 * into empty objects, and one object in two places into two objects.
 */
import {
  entriesIn,
  isChangeable,
  isCollection,
  isObject,
  isOfPlainData,
  type Part,
  pathOf,
  typeBeyondJson,
} from "./state-parts.ts";

/** A part of a state, and the value in the same place of the restored state. */
interface Pair extends Part {
  readonly restored: unknown;
}

export interface Differences {
  /** A part is plain data now, and was more, such as `a Date at .until is a string now`. */
  lostType?: string | undefined;
  /** The Maps and Sets that have come back empty. They may be caches. */
  readonly emptied: Part[];
  /** One object has come back as two. */
  split?: string;
}

/**
 * A part that `is` lacks makes no difference: it may be a cache. If `is` has objects of `was`,
 * `changed` has what stands for them.
 */
export function differencesOf(
  was: unknown,
  is: unknown,
  changed?: ReadonlyMap<unknown, object>,
): Differences {
  const found: Differences = { emptied: [] };
  const seen = new Map<object, Pair>();
  const pairs: Pair[] = [{ value: was, restored: is, owner: null, key: null }];
  for (const pair of pairs) {
    const { value } = pair;
    const restored = changed?.get(pair.restored) ?? pair.restored;
    found.lostType = lostTypeIn(pair);
    if (found.lostType !== undefined) break;
    if (!isObject(value) || !isObject(restored) || hasMoved(pair)) continue;
    const first = seen.get(value);
    if (first !== undefined) {
      if (first.restored !== pair.restored && isChangeable(value))
        found.split ??= splitText(first, pair);
      continue;
    }
    seen.set(value, pair);
    if (isCollection(value) && isCollection(restored) && value.size > 0 && restored.size === 0)
      found.emptied.push(pair);
    const valueAt = lookupIn(restored);
    for (const [key, part] of entriesIn(value).entries) {
      if (isObject(part) || typeBeyondJson(part) !== null)
        pairs.push({ value: part, restored: valueAt(key), owner: pair, key });
    }
  }
  return found;
}

export function splitText(one: Part, other: Part): string {
  return `state${pathOf(one)} and state${pathOf(other)} are one object`;
}

/** A snapshot may sort a list. Its items then stand beside others, with other ids or names. */
function hasMoved({ owner, value, restored }: Pair): boolean {
  if (!Array.isArray(owner?.value) || ArrayBuffer.isView(value)) return false;
  const [name = "", first] = Object.entries(value as object)[0] ?? [];
  const other = Reflect.get(restored as object, name);
  return !isObject(first) && typeof first === typeof other && String(first) !== String(other);
}

function lookupIn(owner: object): (key: unknown) => unknown {
  if (owner instanceof Map) return (key) => owner.get(key);
  const fields = owner instanceof Set ? [...owner] : owner;
  return (key) => (isObject(key) ? undefined : Reflect.get(fields, key as PropertyKey));
}

function lostTypeIn(pair: Pair): string | undefined {
  const { value, restored } = pair;
  const type = typeBeyondJson(value);
  if (type === null || restored === undefined) return undefined;
  const lost = (now: string): string => `${type}${placeOf(pair)} is ${now} now`;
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

export function placeOf(part: Part): string {
  return part.owner === null ? "" : ` at ${pathOf(part)}`;
}
