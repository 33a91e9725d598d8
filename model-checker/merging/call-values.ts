/**
 * The values that go into the calls of the closure, and come out of them. A variant is passed in
 * two ways. A new *copy* shows what a function does to its arguments. The frozen *original*, as a
 * function once returned it, also holds the very constants of the user's module.
 */
import { deepFreeze } from "../protocol/plain-data.ts";
import { isObject } from "../protocol/values/packed.ts";
import { ValueTable } from "../protocol/values/value-table.ts";
import type { NormalFormOf } from "./call-table.ts";
import { Variants } from "./variants.ts";

export class CallValues {
  readonly table = new ValueTable();
  readonly variants = new Variants(this.table);
  private readonly isPacked: boolean;
  /** Of the objects that recur as arguments. */
  private readonly trees = new WeakMap<object, number>();
  /** The first value that a function has returned with this data in this order. */
  private readonly byTree = new Map<number, object>();
  private readonly originals = new Map<number, object>();
  /** By normal form: the search's argument. Null if its arguments had several orders. */
  private readonly searched = new Map<number, { value: object; tree: number } | null>();

  constructor(isPacked: boolean) {
    this.isPacked = isPacked;
  }

  /** Notes that a run can have this very variant, and returns its normal form. */
  readonly reach: NormalFormOf = (value) =>
    // A packed value has its sharing and its locks in its data.
    this.variants.reach(this.isPacked ? this.keep(value) : this.table.variantOf(value));

  /** The normal form of plain data that a call on originals has returned. */
  readonly normalFormOf: NormalFormOf = (value) => this.table.normalFormOf(this.keep(value));

  /** The normal form of an argument of the search. */
  noteArgument(value: unknown): number {
    if (!isObject(value)) return this.table.treeOf(value);
    const tree = this.keep(value);
    const normal = this.table.normalFormOf(tree);
    const known = this.searched.get(normal);
    if (known?.value === value) return normal;
    this.trees.set(value, tree);
    if (known === undefined) this.searched.set(normal, { value, tree });
    else if (known?.tree !== tree) this.searched.set(normal, null);
    return normal;
  }

  /** What the search has passed for this normal form. Null if it has passed several orders. */
  searchedFor(normal: number): { readonly value: unknown; readonly tree: number } | null {
    if (normal < 0) return { value: this.table.copyOf(normal), tree: normal };
    return this.searched.get(normal) ?? null;
  }

  /** A packed value needs no copy here, because the user's function gets a copy of it anyway. */
  copyOf(variant: number): unknown {
    return this.isPacked ? this.originalOf(variant) : this.table.copyOf(variant);
  }

  originalOf(variant: number): unknown {
    const { table } = this;
    if (variant < 0) return table.copyOf(variant);
    if (this.isPacked) return this.byTree.get(variant) ?? table.copyOf(variant);
    const known = this.originals.get(variant);
    if (known !== undefined) return known;
    // The first value with this tree may have other sharing, or other locks.
    const first = this.byTree.get(variant) ?? this.byTree.get(table.treeOf(table.copyOf(variant)));
    const fits = first !== undefined && table.variantOf(first, "plain") === variant;
    const original = fits ? first : (table.copyOf(variant) as object);
    deepFreeze(original, "a value");
    this.originals.set(variant, original);
    this.trees.set(original, table.treeOf(original));
    return original;
  }

  /** The tree of `value`, for which `value` is kept if it is the first. */
  private keep(value: unknown): number {
    if (!isObject(value)) return this.table.treeOf(value);
    const known = this.trees.get(value);
    if (known !== undefined) return known;
    const tree = this.table.treeOf(value);
    if (this.byTree.has(tree)) return tree;
    this.byTree.set(tree, value);
    this.trees.set(value, tree);
    return tree;
  }
}
