/**
 * Objects that differ only in the order of their keys are one state to a search. That is sound only
 * if no function depends on the order. This file notes which orders can occur, so that they are
 * tried.
 *
 * With symmetry, the search may only ever make `{ a, b }`, and let it stand for the run in which
 * `b` came first. So interchangeable names count as one key when orders are compared, and any two
 * of them in a record can swap.
 */
import { type NamePermutation, permutationsOf } from "../protocol/symmetry.ts";
import { type Fields, KEYS, MARKERS, MEMBERS, setField } from "../protocol/values/packed.ts";

type Order = readonly string[];

/** Of so many keys, every order is tried if any two of them can swap. */
const FEW_KEYS = 3;
/** A value gets so many orders of all its records, and so many of them are changed alone. */
const MOST_ORDERS = 6;
/** Stands for each interchangeable name. */
const ANY_NAME = "<any name>";

export class KeyOrders {
  private readonly interchangeable: ReadonlySet<string>;
  /** The orders that were seen, by the sorted keys. */
  private readonly bySet = new Map<string, Order[]>();
  /** As `bySet`, but only the first order, and with `ANY_NAME` for interchangeable names. */
  private readonly byPattern = new Map<string, Order>();
  private readonly known = new Set<string>();
  private readonly noted = new WeakSet<object>();
  /** The keys of patterns that can stand in two places among the same other keys. */
  private readonly movable = new Set<string>();
  /** The results of `ordersOf`, by the sorted keys. */
  private readonly toTry = new Map<string, readonly Order[]>();

  /** `permutations` are those under which the search merges states. */
  constructor(permutations: readonly NamePermutation[]) {
    this.interchangeable = new Set(
      permutations.flatMap((names) => [...names.keys()].filter((it) => names.get(it) !== it)),
    );
  }

  /** Whether any object can have two orders. */
  get areSeveral(): boolean {
    return this.movable.size > 0;
  }

  /**
   * The keys of a record that has too many orders to try them all, or null. A packed record with
   * `KEYS` does not count, because each of its orders is a state of its own.
   */
  get partlyTried(): Order | null {
    const isPartly = (keys: Order): boolean =>
      fieldsIn(keys).length > FEW_KEYS && !keys.includes(KEYS) && this.canSwap(keys);
    const keys = [...this.bySet.values()].flat().find(isPartly);
    return keys === undefined ? null : fieldsIn(keys);
  }

  /** Notes every object in `value`, which is plain data. */
  note(value: unknown): void {
    if (typeof value !== "object" || value === null || this.noted.has(value)) return;
    this.noted.add(value);
    // `MemberOrders` tests the order of packed members.
    for (const [key, part] of Object.entries(value))
      this.note(key === MEMBERS ? Object.values(part) : part);
    const keys = Array.isArray(value) ? [] : Object.keys(value);
    if (keys.length < 2 || this.known.size === this.known.add(JSON.stringify(keys)).size) return;
    this.bySet.set(setOf(keys), [...(this.bySet.get(setOf(keys)) ?? []), keys]);
    const pattern = this.patternOf(keys);
    const first = this.byPattern.get(setOf(pattern)) ?? pattern;
    this.byPattern.set(setOf(pattern), first);
    for (const [at, key] of pattern.entries())
      if (first[at] !== key || pattern.indexOf(key) !== at) this.movable.add(key);
    this.toTry.clear();
  }

  /** Copies of `value` in the orders to try. Some may equal `value`, or each other. */
  *reorderingsOf(value: unknown): Generator<unknown> {
    const counts = this.orderCountsIn(value);
    for (let nth = 0; nth < MOST_ORDERS && counts.some((count) => count > nth); nth++)
      yield this.reordered(value, (_, orders) => orders[nth % orders.length] as Order);
    if (counts.length < 2) return;
    // Records with equal keys have had equal orders so far, but a function may compare the two.
    for (let alone = 0; alone < Math.min(counts.length, MOST_ORDERS); alone++) {
      let position = 0;
      yield this.reordered(value, (keys) => (position++ === alone ? rotated(keys) : keys));
    }
  }

  /** A copy of `value` in which each record with several orders has the one that is chosen. */
  private reordered(
    value: unknown,
    choose: (keys: Order, orders: readonly Order[]) => Order,
  ): unknown {
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => this.reordered(item, choose));
    const keys = Object.keys(value);
    const orders = this.ordersOf(keys);
    const copy = {};
    for (const key of orders.length > 1 ? choose(keys, orders) : keys)
      setField(copy, key, this.reordered((value as Fields)[key], choose));
    return copy;
  }

  /** For each record in `value` that has several orders to try: how many. */
  private orderCountsIn(value: unknown, counts: number[] = []): number[] {
    if (typeof value !== "object" || value === null) return counts;
    const count = Array.isArray(value) ? 1 : this.ordersOf(Object.keys(value)).length;
    if (count > 1) counts.push(count);
    for (const part of Object.values(value)) this.orderCountsIn(part, counts);
    return counts;
  }

  /**
   * The orders that were seen are not all that can occur. Once `{ a, b }` stands for `{ b, a }`
   * too, the search makes only `{ a, b, c }` of it, and never `{ b, a, c }`.
   */
  private ordersOf(keys: Order): readonly Order[] {
    if (!this.canSwap(keys)) return [keys];
    const set = setOf(keys);
    const orders = this.toTry.get(set) ?? this.chooseOrders(keys);
    this.toTry.set(set, orders);
    return orders;
  }

  private chooseOrders(keys: Order): readonly Order[] {
    if (!this.byPattern.has(setOf(this.patternOf(keys)))) return [keys];
    const fields = fieldsIn(keys);
    const markers = keys.filter((key) => MARKERS.has(key));
    if (fields.length <= FEW_KEYS)
      return permutationsOf(fields).map((order) => [...markers, ...order]);
    // A record that the search has made by renaming was not noted under its own keys.
    const seen = this.bySet.get(setOf(keys)) ?? [];
    // Reversal alone would leave the middle key in its place.
    return seen.length > 1 ? seen : [keys, keys.toReversed(), rotated(keys)];
  }

  private canSwap(keys: Order): boolean {
    return this.patternOf(keys).filter((key) => this.movable.has(key)).length > 1;
  }

  private patternOf(keys: Order): Order {
    return keys.map((key) => (this.interchangeable.has(key) ? ANY_NAME : key));
  }
}

/** The keys that the user's code sees. A packed object has markers too, such as its class. */
function fieldsIn(keys: Order): Order {
  return keys.filter((key) => !MARKERS.has(key));
}

/** The last key comes first, so every field changes its place. */
function rotated(keys: Order): Order {
  return [...keys.slice(-1), ...keys.slice(0, -1)];
}

function setOf(keys: Order): string {
  return JSON.stringify(keys.toSorted());
}
