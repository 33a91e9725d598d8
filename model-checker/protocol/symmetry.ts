/** Permutations of process names, and their action on plain data. */
import { encode } from "../search/canonical.ts";
import { type Fields, setPlainField } from "./values/packed.ts";

/** Maps each name to its image. Names that are missing are fixed. */
export type NamePermutation = ReadonlyMap<string, string>;

/** A permutation of the processes: the one at position i goes to `to[i]`. */
export interface Permutation {
  readonly names: NamePermutation;
  readonly to: readonly number[];
}

/** `names` as a permutation of the positions in `processes`. */
export function permutationOf(names: NamePermutation, processes: readonly string[]): Permutation {
  return { names, to: processes.map((name) => processes.indexOf(names.get(name) ?? name)) };
}

type SymmetrySets = readonly (readonly string[])[];

/** A group with more than `most` permutations is split until it has at most `afterSplit`. */
interface GroupLimits {
  readonly most: number;
  readonly afterSplit: number;
}

/** The largest groups of any check. Certificates have stored states under these. */
const WIDEST: GroupLimits = { most: 40_320, afterSplit: 720 };
/**
 * A search hashes every local state and message under each permutation. Beyond these limits, that
 * costs more time than the merged states save.
 */
const WORTH_SEARCHING: GroupLimits = { most: 720, afterSplit: 144 };

/** The number of ways to order each of `sets`. */
export function orderCount(sets: SymmetrySets): number {
  return sets.flatMap((names) => names.map((_, i) => i + 1)).reduce((a, b) => a * b, 1);
}

/**
 * The symmetry sets without the `fixed` names. Sets with too many permutations are split: a
 * subgroup merges fewer states, and is as sound.
 */
function symmetrySets(
  symmetry: SymmetrySets,
  fixed: readonly string[] = [],
  { most, afterSplit }: GroupLimits = WIDEST,
): { readonly groups: SymmetrySets; readonly isSplit: boolean } {
  let groups = symmetry.map((names) => names.filter((name) => !fixed.includes(name)));
  const isSplit = orderCount(groups) > most;
  while (isSplit && orderCount(groups) > afterSplit) {
    const [largest = [], ...others] = groups.toSorted((a, b) => b.length - a.length);
    const half = Math.ceil(largest.length / 2);
    groups = [largest.slice(0, half), largest.slice(half), ...others];
  }
  return { groups, isSplit };
}

/** As `symmetrySets`, with a group that is small enough to be worth searching. */
export function searchedSets(
  symmetry: SymmetrySets,
  fixed: readonly string[] = [],
): ReturnType<typeof symmetrySets> {
  return symmetrySets(symmetry, fixed, WORTH_SEARCHING);
}

/** Every permutation within `symmetrySets`; the identity comes first. */
export function namePermutations(
  symmetry: readonly (readonly string[])[],
  fixed: readonly string[] = [],
): readonly NamePermutation[] {
  return symmetrySets(symmetry, fixed).groups.reduce<readonly NamePermutation[]>(
    (all, free) => {
      const orders = permutationsOf(free);
      return all.flatMap((permutation) =>
        orders.map(
          (order) =>
            new Map([
              ...permutation,
              ...free.map((name, i) => [name, order[i]] as [string, string]),
            ]),
        ),
      );
    },
    [new Map()],
  );
}

/** Every order of `names`; their own comes first. */
export function permutationsOf(names: readonly string[]): readonly (readonly string[])[] {
  if (names.length === 0) return [[]];
  return names.flatMap((first, i) =>
    permutationsOf(names.toSpliced(i, 1)).map((rest) => [first, ...rest]),
  );
}

/**
 * `value` with every name replaced, as a string and as a key. A list keeps its order: where order
 * means nothing, use a `Set`, or an object with the names as keys, `{ a: true, b: true }`.
 */
export function renamed<T>(value: T, names: NamePermutation): T {
  return names.size === 0 ? value : (rename(value, names) as T);
}

function rename(value: unknown, names: NamePermutation): unknown {
  if (typeof value === "string") return names.get(value) ?? value;
  if (typeof value !== "object" || value === null) return value;
  // The search and its contract checks rename very often, and loops are much faster here than
  // `map` on a frozen array or `Object.fromEntries`.
  if (Array.isArray(value)) {
    const items: unknown[] = [];
    for (let i = 0; i < value.length; i++) items.push(rename(value[i], names));
    return items;
  }
  const fields = {};
  for (const key of Object.keys(value))
    setPlainField(fields, names.get(key) ?? key, rename((value as Fields)[key], names));
  return fields;
}

/** The canonical text of a value under a permutation, cached by object. */
export function textAfter(
  names: NamePermutation,
  rename: <T>(value: T, names: NamePermutation) => T = renamed,
): (value: unknown) => string {
  const known = new WeakMap<object, string>();
  return (value) => {
    if (typeof value !== "object" || value === null) return encode(rename(value, names));
    const text = known.get(value) ?? encode(rename(value, names));
    known.set(value, text);
    return text;
  };
}
