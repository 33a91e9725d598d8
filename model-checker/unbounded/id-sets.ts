/** Interned sets of ids, with memoised unions. */
import { PairTable } from "../../lib/tables/pair-table.ts";

/** The id of the empty set. */
export const EMPTY = 0;

/** Members in one allocation. */
const CHUNK = 1 << 16;

/** Equal sets have one id, so comparing two is comparing numbers. */
export class IdSets {
  private readonly values: Int32Array[] = [];
  /** By hash, and by the number of earlier sets with that hash. */
  private readonly ids = new PairTable();
  private readonly unions = new PairTable();
  /** A set is built at `free`, and stays there if it is new. */
  private chunk = new Int32Array(0);
  private free = 0;
  /** By id: the last call of `collect` that met it. */
  private marks = new Int32Array(1024);
  private calls = 0;

  constructor() {
    this.intern([]);
  }

  intern(members: Iterable<number>): number {
    return this.collect([Array.isArray(members) ? members : [...members]]);
  }

  /** The union of many sets, without the unions on the way. */
  unionOf(sets: Iterable<number>): number {
    const distinct = [...new Set(sets)].filter((it) => it !== EMPTY);
    if (distinct.length <= 1) return distinct[0] ?? EMPTY;
    return this.collect(distinct.map((it) => this.membersOf(it)));
  }

  private collect(lists: readonly ArrayLike<number>[]): number {
    const chunk = this.roomFor(lists.reduce((sum, { length }) => sum + length, 0));
    const call = ++this.calls;
    let [end, isSorted] = [this.free, true];
    for (const list of lists) {
      for (let i = 0; i < list.length; i++) {
        const member = list[i] as number;
        if (member >= this.marks.length) this.marks = widened(this.marks, 2 * member);
        if (this.marks[member] === call) continue;
        this.marks[member] = call;
        if (end > this.free && member < (chunk[end - 1] as number)) isSorted = false;
        chunk[end++] = member;
      }
    }
    if (!isSorted) chunk.subarray(this.free, end).sort();
    return this.internBuilt(end - this.free);
  }

  private roomFor(count: number): Int32Array {
    if (this.free + count > this.chunk.length) {
      [this.chunk, this.free] = [new Int32Array(Math.max(count, CHUNK)), 0];
    }
    return this.chunk;
  }

  /** The id of the `length` ascending members at `free`. */
  private internBuilt(length: number): number {
    const { chunk, free } = this;
    let hash = length;
    for (let i = 0; i < length; i++) {
      hash = Math.imul(hash ^ (hash >>> 15) ^ (chunk[free + i] as number), 0x9e3779b1);
    }
    for (let collisions = 0; ; collisions++) {
      const id = this.ids.get(hash >>> 2, collisions, -1);
      if (id === -1) {
        this.ids.add(hash >>> 2, collisions, this.values.length);
        this.free += length;
        return this.values.push(chunk.subarray(free, free + length)) - 1;
      }
      const known = this.membersOf(id);
      let same = 0;
      while (same < length && known[same] === chunk[free + same]) same++;
      if (same === length && known.length === length) return id;
    }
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
    const [ones, others] = [this.membersOf(a), this.membersOf(b)];
    const length = merge(ones, others, this.roomFor(ones.length + others.length), this.free);
    const union =
      length === ones.length ? a : length === others.length ? b : this.internBuilt(length);
    this.unions.add(a, b, union);
    return union;
  }

  /** The unions, place by place. It is `sets` itself if `more` adds nothing. */
  unionEach(sets: readonly number[], more: readonly number[]): readonly number[] {
    let result: number[] | null = null;
    for (let i = 0; i < more.length; i++) {
      const union = this.union(sets[i] as number, more[i] as number);
      if (union === sets[i]) continue;
      result ??= sets.slice();
      result[i] = union;
    }
    return result ?? sets;
  }
}

/** Writes the union of two ascending lists to `into`, from `start` on. Returns its length. */
function merge(a: Int32Array, b: Int32Array, into: Int32Array, start: number): number {
  let i = 0;
  let j = 0;
  let end = start;
  while (i < a.length && j < b.length) {
    const x = a[i] as number;
    const y = b[j] as number;
    into[end++] = Math.min(x, y);
    if (x <= y) i++;
    if (y <= x) j++;
  }
  while (i < a.length) into[end++] = a[i++] as number;
  while (j < b.length) into[end++] = b[j++] as number;
  return end - start;
}

/** A copy of `list`, with zeros up to `length`. */
export function widened(list: Int32Array, length: number): Int32Array<ArrayBuffer> {
  const wider = new Int32Array(length);
  wider.set(list);
  return wider;
}
