/** Processes that may change places: the renamings, and what they do to plain data. */
import { encode } from "../search/canonical.ts";

/** Each name with the one that takes its place; names that are missing stay. */
export type Renaming = ReadonlyMap<string, string>;

/** Those of eight processes. Every local state is encoded under each. */
const MOST_RENAMINGS = 40_320;
/** Where there would be more, this many are used. */
const RENAMINGS_OF_PARTS = 720;

/**
 * The groups whose names a search exchanges: `alike` without the `fixed` names. If these have too
 * many renamings, they are split. A subgroup merges fewer states, and is as sound.
 */
export function exchangedGroups(
  alike: readonly (readonly string[])[],
  fixed: readonly string[] = [],
): { readonly groups: readonly (readonly string[])[]; readonly isSplit: boolean } {
  let groups = alike.map((names) => names.filter((name) => !fixed.includes(name)));
  const count = (): number =>
    groups.flatMap((names) => names.map((_, i) => i + 1)).reduce((a, b) => a * b, 1);
  const isSplit = count() > MOST_RENAMINGS;
  while (isSplit && count() > RENAMINGS_OF_PARTS) {
    const [largest = [], ...others] = groups.toSorted((a, b) => b.length - a.length);
    const half = Math.ceil(largest.length / 2);
    groups = [largest.slice(0, half), largest.slice(half), ...others];
  }
  return { groups, isSplit };
}

/** Every way to exchange names within `exchangedGroups`. */
export function renamings(
  alike: readonly (readonly string[])[],
  fixed: readonly string[] = [],
): readonly Renaming[] {
  return exchangedGroups(alike, fixed).groups.reduce<readonly Renaming[]>(
    (all, free) => {
      const orders = permutationsOf(free);
      return all.flatMap((renaming) =>
        orders.map(
          (order) =>
            new Map([...renaming, ...free.map((name, i) => [name, order[i]] as [string, string])]),
        ),
      );
    },
    [new Map()],
  );
}

function permutationsOf(names: readonly string[]): readonly (readonly string[])[] {
  if (names.length === 0) return [[]];
  return names.flatMap((first, i) =>
    permutationsOf(names.toSpliced(i, 1)).map((rest) => [first, ...rest]),
  );
}

/**
 * `value` with every name replaced, as a text and as a key. A list keeps its order: where order
 * means nothing, write a set as an object with the names as keys, `{ a: true, b: true }`.
 */
export function renamed<T>(value: T, names: Renaming): T {
  return names.size === 0 ? value : (rename(value, names) as T);
}

function rename(value: unknown, names: Renaming): unknown {
  if (typeof value === "string") return names.get(value) ?? value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => rename(item, names));
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [names.get(key) ?? key, rename(item, names)]),
  );
}

/** The canonical text of a value after its renaming; those of objects are kept as long as they. */
export function textAfter(
  names: Renaming,
  rename: <T>(value: T, names: Renaming) => T = renamed,
): (value: unknown) => string {
  const known = new WeakMap<object, string>();
  return (value) => {
    if (typeof value !== "object" || value === null) return encode(rename(value, names));
    const text = known.get(value) ?? encode(rename(value, names));
    known.set(value, text);
    return text;
  };
}
