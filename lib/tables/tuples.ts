/** Lists of numbers with dense ids. */
import { Int32List } from "./growable.ts";

/** Interned tuples of ids: open addressing over tuples kept end to end. */
export class Tuples {
  private readonly contents = new Int32List();
  private readonly starts = new Int32List();
  private table = new Int32Array(1 << 12).fill(-1);

  constructor() {
    this.starts.push(0);
  }

  /** How many there are. */
  get size(): number {
    return this.starts.length - 1;
  }

  /** The id of `tuple`: equal tuples have equal ids, from 0 on. */
  intern(tuple: ArrayLike<number>): number {
    const mask = this.table.length - 1;
    let slot = hashOf(tuple) & mask;
    for (;;) {
      const id = this.table[slot] as number;
      if (id === -1) break;
      if (this.equals(id, tuple)) return id;
      slot = (slot + 1) & mask;
    }
    const id = this.starts.length - 1;
    for (let i = 0; i < tuple.length; i++) this.contents.push(tuple[i] as number);
    this.starts.push(this.contents.length);
    this.table[slot] = id;
    if (id * 2 > mask) this.grow();
    return id;
  }

  lengthOf(id: number): number {
    return (this.starts.data[id + 1] as number) - (this.starts.data[id] as number);
  }

  /** One number of a tuple. */
  at(id: number, place: number): number {
    return this.contents.data[(this.starts.data[id] as number) + place] as number;
  }

  /** A copy of a tuple, from the place `start` on. */
  listOf(id: number, start = 0): number[] {
    const list: number[] = [];
    for (let place = start; place < this.lengthOf(id); place++) list.push(this.at(id, place));
    return list;
  }

  private tuple(id: number): Int32Array {
    const [start, end] = [this.starts.data[id] as number, this.starts.data[id + 1] as number];
    return this.contents.data.subarray(start, end);
  }

  private equals(id: number, tuple: ArrayLike<number>): boolean {
    const start = this.starts.data[id] as number;
    if ((this.starts.data[id + 1] as number) - start !== tuple.length) return false;
    for (let i = 0; i < tuple.length; i++) {
      if (this.contents.data[start + i] !== tuple[i]) return false;
    }
    return true;
  }

  private grow(): void {
    this.table = new Int32Array(this.table.length * 2).fill(-1);
    const mask = this.table.length - 1;
    for (let id = 0; id < this.starts.length - 1; id++) {
      let slot = hashOf(this.tuple(id)) & mask;
      while (this.table[slot] !== -1) slot = (slot + 1) & mask;
      this.table[slot] = id;
    }
  }
}

function hashOf(tuple: ArrayLike<number>): number {
  let h = tuple.length;
  for (let i = 0; i < tuple.length; i++) {
    h = Math.imul(h ^ (tuple[i] as number), 0x9e3779b1);
    h ^= h >>> 15;
  }
  return h >>> 0;
}
