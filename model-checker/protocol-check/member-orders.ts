/**
 * A search takes Sets and Maps that differ only in their order for one value. That is sound if no
 * function's result depends on such an order. This file tests that for each call:
 *
 * 1. The call is repeated in every order of the collections whose order it has read.
 * 2. It is repeated once with all other collections reversed, in case that it has read their order
 *    in a way that no trap sees.
 */
import { orderCount, permutationsOf } from "../protocol/symmetry.ts";
import { watchingOrder } from "../protocol/values/order-reads.ts";
import { type Fields, isObject, MEMBERS, setField } from "../protocol/values/packed.ts";

/** With more orders to try for one call, a search that keeps the orders may well be faster. */
const MOST_ORDERS = 720;
/** The same holds if the repetitions exceed this many, and so many more for each call. */
const FREE_REPETITIONS = 10_000;
const REPETITIONS_PER_CALL = 12;
/**
 * The first calls of a function are also repeated in every order of each small collection that they
 * seem not to read, until that has made so many repetitions.
 */
const FEW_MEMBERS = 4;
const THOROUGH_REPETITIONS = 1000;

export type OrderVerdict = "independent" | "dependent" | "too many orders";

/** Why the search keeps the orders, as the end of a sentence about a call. */
export const ORDER_NOTES: Readonly<Record<Exclude<OrderVerdict, "independent">, string>> = {
  dependent:
    "it gives another result in another order. If the order is not meant to matter, " +
    "sort what you take from the collection",
  "too many orders":
    "it iterates over collections with too many orders to try them all. `has`, `add`, `get`, " +
    "`set` and `size` do not iterate. A function gets copies, so write `votes.add(from)` in " +
    "place of `new Set([...votes, from])`",
};

/** New orders for the collections in some arguments, in the sequence of `collectionsIn`. */
type Orders = readonly (readonly string[])[];

export class MemberOrders {
  private repetitionsLeft = FREE_REPETITIONS;
  /** By function: how many repetitions its thorough tests have made. */
  private readonly thorough = new Map<string, number>();

  /**
   * Tests a call of the function `title`, which has read the orders of the collections in `read`.
   * `isSame` repeats the call with other arguments, and compares the results.
   */
  test<Q>(title: string, args: Q, read: Set<Fields>, isSame: (args: Q) => boolean): OrderVerdict {
    this.repetitionsLeft += REPETITIONS_PER_CALL;
    const collections = collectionsIn(args);
    if (collections.length === 0) return "independent";
    const holds = (orders: Orders): boolean => {
      const { reordered, sources } = withOrders(args, orders);
      const alsoRead = new Set<Fields>();
      const result = watchingOrder(alsoRead, () => isSame(reordered));
      for (const it of alsoRead) read.add(sources.get(it) ?? it);
      return result;
    };
    // In another order, a call may take another branch, and read further collections there.
    for (let tried = 0; tried < read.size; ) {
      tried = read.size;
      const count = orderCount(collections.filter((it) => read.has(it)).map(Object.keys));
      this.repetitionsLeft -= count;
      if (count > MOST_ORDERS || this.repetitionsLeft < 0) return "too many orders";
      const [, ...others] = everyOrderOf(collections, read);
      if (!others.every(holds)) return "dependent";
    }
    const unread = collections.filter((it) => !read.has(it));
    if (unread.length === 0) return "independent";
    const known = read.size;
    const reversed = collections.map((it) => Object.keys(it).reverse());
    const isBlind = [reversed, ...this.thoroughOrders(title, collections, unread)].every(holds);
    // If the call reads more now, then an order that it seemed to ignore has sent it down another
    // branch.
    return isBlind && read.size === known ? "independent" : "dependent";
  }

  /** The other orders of each small collection in `unread`, one collection at a time. */
  private thoroughOrders(
    title: string,
    collections: readonly Fields[],
    unread: readonly Fields[],
  ): readonly Orders[] {
    const spent = this.thorough.get(title) ?? 0;
    if (spent >= THOROUGH_REPETITIONS) return [];
    const present = collections.map(Object.keys);
    const orders = present.flatMap((keys, at) =>
      keys.length <= FEW_MEMBERS && unread.includes(collections[at] as Fields)
        ? permutationsOf(keys)
            .slice(1)
            .map((order) => present.with(at, [...order]))
        : [],
    );
    this.thorough.set(title, spent + orders.length);
    return orders;
  }
}

/**
 * The packed members of each Set and Map in `value` that has more than one order. One that stands
 * in two places is listed twice, because each place may have an order of its own.
 */
function collectionsIn(value: unknown, found: Fields[] = []): Fields[] {
  if (!isObject(value)) return found;
  for (const name in value) {
    const field = value[name];
    if (name === MEMBERS && Object.keys(field as Fields).length > 1) found.push(field as Fields);
    collectionsIn(field, found);
  }
  return found;
}

/** Each combination of the orders of the collections in `read`. The present orders come first. */
function everyOrderOf(collections: readonly Fields[], read: ReadonlySet<Fields>): Orders[] {
  let combinations: Orders[] = [[]];
  for (const members of collections) {
    const keys = Object.keys(members);
    const orders = read.has(members) ? permutationsOf(keys) : [keys];
    combinations = combinations.flatMap((chosen) => orders.map((order) => [...chosen, order]));
  }
  return combinations;
}

/** A copy of `args` with these orders, and the original of each reordered collection. */
function withOrders<Q>(
  args: Q,
  orders: Orders,
): { readonly reordered: Q; readonly sources: ReadonlyMap<Fields, Fields> } {
  const sources = new Map<Fields, Fields>();
  let position = 0;
  const copyOf = (value: unknown, isMembers: boolean): unknown => {
    if (!isObject(value)) return value;
    if (Array.isArray(value)) return value.map((item) => copyOf(item, false));
    const keys = Object.keys(value);
    const order = isMembers && keys.length > 1 ? (orders[position++] as readonly string[]) : keys;
    const copy: Record<string, unknown> = {};
    for (const key of order) setField(copy, key, null);
    // The inner collections come in their original sequence, as in `collectionsIn`.
    for (const key of keys) copy[key] = copyOf(value[key], key === MEMBERS);
    if (isMembers) sources.set(copy, value);
    return copy;
  };
  return { reordered: copyOf(args, false) as Q, sources };
}

/** The keys of all objects in `value` in their order, as one text. Packed members are sorted. */
export function keyOrdersIn(value: unknown, isMembers = false): string {
  if (!isObject(value)) return "";
  const keys = isMembers ? Object.keys(value).sort() : Object.keys(value);
  return `{${keys.map((key) => JSON.stringify(key) + keyOrdersIn(value[key], key === MEMBERS))}}`;
}

/**
 * True only if both are plain data and identical, down to the order of their keys. Packed members
 * may have different orders. The `detail` of a step may be any value, so it is not looked into.
 */
export function isAlike(a: unknown, b: unknown, isMembers = false): boolean {
  if (Object.is(a, b)) return true;
  if (!isObject(a) || !isObject(b)) return false;
  const prototype = Array.isArray(a) ? Array.prototype : Object.prototype;
  if (Object.getPrototypeOf(a) !== prototype || Object.getPrototypeOf(b) !== prototype)
    return false;
  const [keys, others] = [Object.keys(a), Object.keys(b)];
  if (keys.length !== others.length || (Array.isArray(a) && a.length !== b["length"])) return false;
  return keys.every(
    (key, at) =>
      (isMembers ? Object.hasOwn(b, key) : key === others[at]) &&
      (key === "detail" ? Object.is(a[key], b[key]) : isAlike(a[key], b[key], key === MEMBERS)),
  );
}
