/** Interned sets of ids, with memoised unions. */
import { PairTable } from "../../tables/pair-table.ts";
import { Tuples } from "../../tables/tuples.ts";

/** The id of the empty set. */
export const EMPTY = 0;

/** Equal sets have one id, so comparing two is comparing numbers. */
export class IdSets {
  private readonly values: Int32Array[] = [];
  private readonly ids = new Tuples();
  private readonly unions = new PairTable();

  constructor() {
    this.intern([]);
  }

  intern(members: Iterable<number>): number {
    const sorted = new Int32Array(members instanceof Int32Array ? members : [...members]).sort();
    let length = 0;
    for (let i = 0; i < sorted.length; i++) {
      if (i === 0 || sorted[i] !== sorted[length - 1]) sorted[length++] = sorted[i] as number;
    }
    return this.internSorted(sorted.subarray(0, length));
  }

  /** The union of many sets, without the unions on the way. */
  unionOf(sets: Iterable<number>): number {
    const distinct = new Set(sets);
    distinct.delete(EMPTY);
    if (distinct.size <= 1) return distinct.values().next().value ?? EMPTY;
    const members: number[] = [];
    for (const set of distinct) for (const it of this.membersOf(set)) members.push(it);
    return this.intern(members);
  }

  private internSorted(members: Int32Array): number {
    const id = this.ids.intern(members);
    if (id === this.values.length) this.values.push(members.slice());
    return id;
  }

  /** The members in ascending order. Do not change them. */
  membersOf(set: number): Int32Array {
    return this.values[set] as Int32Array;
  }

  union(a: number, b: number): number {
    if (a === b || b === EMPTY) return a;
    if (a === EMPTY) return b;
    const known = this.unions.get(a, b, -1);
    if (known !== -1) return known;
    const union = this.internSorted(merge(this.membersOf(a), this.membersOf(b)));
    this.unions.add(a, b, union);
    return union;
  }

  /** The unions, place by place. It is `sets` itself if `more` adds nothing. */
  unionEach(sets: readonly number[], more: readonly number[]): readonly number[] {
    let result = sets;
    for (let i = 0; i < more.length; i++) {
      const union = this.union(sets[i] as number, more[i] as number);
      if (union !== sets[i]) result = result.with(i, union);
    }
    return result;
  }
}

function merge(a: Int32Array, b: Int32Array): Int32Array {
  const merged = new Int32Array(a.length + b.length);
  let [i, j, length] = [0, 0, 0];
  while (i < a.length || j < b.length) {
    const x = i < a.length ? (a[i] as number) : Number.POSITIVE_INFINITY;
    const y = j < b.length ? (b[j] as number) : Number.POSITIVE_INFINITY;
    merged[length++] = Math.min(x, y);
    if (x <= y) i++;
    if (y <= x) j++;
  }
  return merged.subarray(0, length);
}
