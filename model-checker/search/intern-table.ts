/**
 * Collapse compression. The components of global states (local states, packets, auxiliary states)
 * are few, while their combinations are many. Each gets a dense id, and a 64-bit key that is hashed
 * once from its content.
 */

import { Int32List } from "../../lib/tables/growable.ts";
import { encode, type Key, keyOf } from "./canonical.ts";

/** An element of the symmetry group. */
export interface GroupElement {
  readonly names: ReadonlyMap<string, string>;
}
export type Rename = <T>(value: T, names: GroupElement["names"]) => T;

/** Interned values of one kind, with their keys under every permutation. */
export class InternTable<T> {
  readonly values: T[] = [];
  /** Key of `id` under permutation `r`: entries 2 * (id * group.length + r) and the next. */
  readonly keys = new Int32List();
  /** Set it to false before a search that reads no keys: they cost a hash for each permutation. */
  hasKeys = true;
  private readonly ids = new Map<string, number>();
  private readonly images = new Int32List();
  /** By id: an earlier value of which it is an image, and under which permutation. */
  private readonly origins = new Map<number, readonly [id: number, r: number]>();
  private readonly products: (readonly number[] | undefined)[] = [];
  private readonly kind: string;
  private readonly group: readonly GroupElement[];
  private readonly rename: Rename;
  private readonly onNew: (value: T) => void;

  /**
   * `kind` keeps the keys of different kinds apart; `onNew` is called for every new id, in order.
   */
  constructor(
    kind: string,
    group: readonly GroupElement[],
    rename: Rename,
    onNew: (value: T) => void,
  ) {
    this.kind = kind;
    this.group = group;
    this.rename = rename;
    this.onNew = onNew;
  }

  /** The id of `value`; equal values have equal ids. */
  intern(value: T): number {
    return this.add(value, (r, text) => {
      const { names } = this.group[r] as GroupElement;
      return keyOf(`${this.kind} ${r === 0 ? text : encode(this.rename(value, names))}`);
    });
  }

  private add(value: T, keyUnder: (r: number, text: string) => Key): number {
    const text = encode(value);
    const known = this.ids.get(text);
    if (known !== undefined) return known;
    // Calls that may throw come first: the search may go on, and all tables must have equal ids.
    const keys = this.group.map((_, r): Key => (this.hasKeys ? keyUnder(r, text) : [0, 0]));
    this.onNew(value);
    const id = this.values.push(value) - 1;
    this.ids.set(text, id);
    for (const [low, high] of keys) {
      this.keys.push(low);
      this.keys.push(high);
      this.images.push(-1);
    }
    return id;
  }

  /** The value of `id`. */
  valueOf(id: number): T {
    return this.values[id] as T;
  }

  /** The id of the value under permutation `r`; interns it where it is new. */
  image(id: number, r: number): number {
    const at = id * this.group.length + r;
    const known = this.images.data[at] as number;
    if (known !== -1) return known;
    const origin = this.origins.get(id);
    const result = origin ? this.image(origin[0], this.product(origin[1], r)) : this.renamed(id, r);
    this.images.data[at] = result;
    return result;
  }

  /** An image has the keys and the images of its origin, in another order. */
  private renamed(id: number, r: number): number {
    const { names } = this.group[r] as GroupElement;
    const result = this.add(this.rename(this.valueOf(id), names), (next) => {
      const at = 2 * (id * this.group.length + this.product(r, next));
      return [this.keys.data[at] as number, this.keys.data[at + 1] as number];
    });
    if (result > id) this.origins.set(result, [id, r]);
    return result;
  }

  /** An earlier value of which `id` was made as an image, and under which permutation. */
  originOf(id: number): readonly [id: number, r: number] | undefined {
    return this.origins.get(id);
  }

  /** The permutation that undoes `r`. */
  inverse(r: number): number {
    return this.group.findIndex((_, next) => this.product(r, next) === 0);
  }

  /** The permutation that is `first`, followed by `next`. */
  product(first: number, next: number): number {
    this.products[first] ??= productsOf((this.group[first] as GroupElement).names, this.group);
    return this.products[first][next] as number;
  }
}

/** For each permutation of `group`: its composition with `first`, which is applied first. */
function productsOf(
  first: GroupElement["names"],
  group: readonly GroupElement[],
): readonly number[] {
  const textOf = (all: Iterable<string>, { names }: GroupElement): string =>
    JSON.stringify(Array.from(all, (name) => names.get(name)));
  const byText = new Map(group.map((it, r) => [textOf(first.keys(), it), r]));
  return group.map((next) => {
    const product = byText.get(textOf(first.values(), next));
    if (product === undefined) throw new Error("the permutations are not a group");
    return product;
  });
}
