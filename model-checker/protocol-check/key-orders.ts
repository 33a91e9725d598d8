/**
 * Objects that differ only in the order of their keys are one state to a search. That is sound only
 * if no function depends on the order. This file notes which orders occur, so that each is tried.
 */
import { MEMBERS } from "../protocol/values/packed.ts";

/** The orders that were seen, for each set of keys. */
export class KeyOrders {
  /** The most orders of any one set. */
  most = 1;
  private readonly bySet = new Map<string, (readonly string[])[]>();
  private readonly known = new Set<string>();
  private readonly noted = new WeakSet<object>();

  /** Notes every object in `value`, which is plain data. */
  note(value: unknown): void {
    if (typeof value !== "object" || value === null || this.noted.has(value)) return;
    this.noted.add(value);
    // `MemberOrders` tests the order of packed members.
    for (const [key, part] of Object.entries(value))
      this.note(key === MEMBERS ? Object.values(part) : part);
    const keys = Array.isArray(value) ? [] : Object.keys(value);
    if (keys.length < 2 || this.known.size === this.known.add(JSON.stringify(keys)).size) return;
    const orders = [...(this.bySet.get(setOf(keys)) ?? []), keys];
    this.bySet.set(setOf(keys), orders);
    this.most = Math.max(this.most, orders.length);
  }

  /** A copy of `value` in which each object has the `nth` order that was seen of its keys. */
  reordered(value: unknown, nth: number): unknown {
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map((item) => this.reordered(item, nth));
    const own = Object.keys(value);
    const orders = this.bySet.get(setOf(own)) ?? [own];
    const fields = value as Readonly<Record<string, unknown>>;
    const keys = orders[nth % orders.length] as readonly string[];
    return Object.fromEntries(keys.map((key) => [key, this.reordered(fields[key], nth)]));
  }
}

function setOf(keys: readonly string[]): string {
  return JSON.stringify(keys.toSorted());
}
