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

/** The first difference of each kind, in words. */
export interface Differences {
  /** A part is plain data now, and was more, such as `a Date at .until is a string now`. */
  lostType?: string | undefined;
  /** A Map or a Set has come back empty. It may be a cache. */
  emptied?: string;
  /** One object has come back as two. */
  split?: string;
}

/** A part that `is` lacks makes no difference: it may be a cache. */
export function differencesOf(was: unknown, is: unknown): Differences {
  const found: Differences = {};
  const seen = new Map<object, Pair>();
  const pairs: Pair[] = [{ value: was, restored: is, owner: null, key: null }];
  for (const pair of pairs) {
    const { value, restored } = pair;
    found.lostType = lostTypeIn(pair);
    if (found.lostType !== undefined) break;
    if (!isObject(value) || !isObject(restored) || value === restored) continue;
    const first = seen.get(value);
    if (first !== undefined) {
      if (first.restored !== restored && isChangeable(value))
        found.split ??= splitText(first, pair);
      continue;
    }
    seen.set(value, pair);
    if (isCollection(value) && isCollection(restored) && value.size > 0 && restored.size === 0)
      found.emptied ??= `${typeBeyondJson(value)}${placeOf(pair)} is empty now`;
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
  if (!isOfPlainData(Object.getPrototypeOf(restored))) return undefined;
  return lost(Array.isArray(restored) ? "a list" : "a plain object");
}

function placeOf(part: Part): string {
  return part.owner === null ? "" : ` at ${pathOf(part)}`;
}
