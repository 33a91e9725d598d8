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
import { KEYS, MARKERS, MEMBERS } from "../protocol/values/packed.ts";

type Order = readonly string[];

/** Of so many keys, every order is tried if any two of them can swap. */
const FEW_KEYS = 3;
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
      keys.length > FEW_KEYS && !keys.includes(KEYS) && this.canSwap(keys);
    const keys = [...this.bySet.values()].flat().find(isPartly);
    return keys?.filter((key) => !MARKERS.has(key)) ?? null;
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

  /** A copy of `value` in which each object has the `nth` of the orders to try for its keys. */
  reordered(value: unknown, nth: number): unknown {
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => this.reordered(item, nth));
    const orders = this.ordersOf(Object.keys(value));
    const fields = value as Readonly<Record<string, unknown>>;
    const keys = orders[nth % orders.length] as Order;
    return Object.fromEntries(keys.map((key) => [key, this.reordered(fields[key], nth)]));
  }

  /** The most orders to try for any one object in `value`. */
  mostIn(value: unknown): number {
    if (typeof value !== "object" || value === null) return 1;
    let most = Array.isArray(value) ? 1 : this.ordersOf(Object.keys(value)).length;
    for (const part of Object.values(value)) most = Math.max(most, this.mostIn(part));
    return most;
  }

  /**
   * The orders that were seen are not all that can occur. Once `{ a, b }` stands for `{ b, a }`
   * too, the search makes only `{ a, b, c }` of it, and never `{ b, a, c }`.
   */
  private ordersOf(keys: Order): readonly Order[] {
    const set = setOf(keys);
    const known = this.toTry.get(set);
    if (known !== undefined) return known;
    if (!this.byPattern.has(setOf(this.patternOf(keys)))) return [keys];
    // A record that the search has made by renaming was not noted under its own keys.
    let orders: readonly Order[] = this.bySet.get(set) ?? [keys];
    if (this.canSwap(keys)) {
      if (keys.length <= FEW_KEYS) orders = permutationsOf(keys);
      // Reversal alone would leave the middle key in its place.
      else if (orders.length === 1) orders = [keys, keys.toReversed(), rotated(keys)];
    }
    this.toTry.set(set, orders);
    return orders;
  }

  private canSwap(keys: Order): boolean {
    return this.patternOf(keys).filter((key) => this.movable.has(key)).length > 1;
  }

  private patternOf(keys: Order): Order {
    return keys.map((key) => (this.interchangeable.has(key) ? ANY_NAME : key));
  }
}

function rotated(keys: Order): Order {
  return [...keys.slice(1), ...keys.slice(0, 1)];
}

function setOf(keys: Order): string {
  return JSON.stringify(keys.toSorted());
}
