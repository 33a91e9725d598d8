/**
 * The set of visited states, each a 64-bit key in two 32-bit lanes: linear probing in one
 * interleaved typed array. Looking up a random key misses the cache, so the search probes in
 * batches whose slots it touches first: the misses then overlap.
 *
 * The top bits of a hash choose the slot. So keys keep their order when the table grows, and move
 * up within it: it needs no second table.
 */
import { LargeNumbers } from "./large-numbers.ts";

/** More than this would not fit a 32-bit integer. */
const MAX_SLOTS = 2 ** 30;
const MAX_LOAD = 0.75;
/** Overflow slots after the last one that a hash can choose, so that probing never wraps. */
const TAIL = 1 << 12;
/** From so many slots on, the table grows by half, not to twice its size. */
const MANY_SLOTS = 1 << 24;
/** Keys whose slots are prefetched together. */
const BATCH = 512;
/** Numbers of the table that are read together. */
const BLOCK = 1 << 20;

/** A set of 64-bit keys. */
export class VisitedSet {
  private slots = 1 << 16;
  private scale = this.slots / 2 ** 32;
  private readonly numbers = new LargeNumbers(2 * (this.slots + TAIL));
  private table = this.numbers.data;
  size = 0;
  /** Keeps `touch` from being optimised away. */
  touched = 0;

  /** Bytes of the table. */
  get bytes(): number {
    return this.table.byteLength;
  }

  /** Slots needed for `more` keys beside those that are here. */
  private slotsFor(more: number): number {
    let { slots } = this;
    while (this.size + more > slots * MAX_LOAD) slots *= slots < MANY_SLOTS ? 2 : 1.5;
    return Math.ceil(slots);
  }

  /** Bytes needed to make room for `more` keys: 0 if they fit, Infinity if they never will. */
  bytesToGrowFor(more: number): number {
    const slots = this.slotsFor(more);
    return slots > MAX_SLOTS ? Number.POSITIVE_INFINITY : (slots - this.slots) * 2 * 4;
  }

  /** Makes room for `more` keys; false where the table cannot grow any further. */
  reserve(more: number): boolean {
    const slots = this.slotsFor(more);
    if (slots === this.slots) return true;
    if (slots > MAX_SLOTS || !this.numbers.grow(2 * (slots + TAIL))) return false;
    const end = this.slots + TAIL;
    this.slots = slots;
    this.scale = slots / 2 ** 32;
    this.table = this.numbers.data;
    this.spread(end);
    return true;
  }

  /** Moves the keys before slot `end` to where they belong now, the last one first. */
  private spread(end: number): void {
    const { table, scale } = this;
    let slot = end - 1;
    for (; slot >= 0; slot--) {
      const low = table[slot * 2] as number;
      const high = table[slot * 2 + 1] as number;
      if ((low | high) === 0) continue;
      // Near the beginning, a key may belong among those that did not move yet.
      if (slotOf(low, high, scale) < slot) break;
      table[slot * 2] = 0;
      table[slot * 2 + 1] = 0;
      this.place(low, high);
    }
    const rest = table.slice(0, 2 * (slot + 1));
    table.fill(0, 0, rest.length);
    for (let at = 0; at < rest.length; at += 2) {
      const [low, high] = [rest[at] as number, rest[at + 1] as number];
      if ((low | high) !== 0) this.place(low, high);
    }
  }

  private place(low: number, high: number): void {
    const { table } = this;
    let slot = slotOf(low, high, this.scale);
    while (((table[slot * 2] as number) | (table[slot * 2 + 1] as number)) !== 0) slot += 1;
    this.write(slot, low, high);
  }

  private write(slot: number, low: number, high: number): void {
    if (slot >= this.slots + TAIL) throw new RangeError("too many keys with similar hashes");
    this.table[slot * 2] = low;
    this.table[slot * 2 + 1] = high;
  }

  /** Reads the slots of the keys up to `count`, so that they are in the cache when `add` comes. */
  touch(lows: Int32Array, highs: Int32Array, count: number, from = 0): number {
    const { table, scale } = this;
    let sum = 0;
    for (let i = from; i < count; i++) {
      sum ^= table[slotOf(lows[i] as number, highs[i] as number, scale) * 2] as number;
    }
    return sum;
  }

  /** Adds `count` keys, and says of each whether it is new. Room must have been reserved. */
  addAll(lows: Int32Array, highs: Int32Array, count: number, isNew: Uint8Array): void {
    for (let from = 0; from < count; from += BATCH) {
      const to = Math.min(from + BATCH, count);
      this.touched ^= this.touch(lows, highs, to, from);
      for (let i = from; i < to; i++) {
        isNew[i] = this.add(lows[i] as number, highs[i] as number) ? 1 : 0;
      }
    }
  }

  /** All keys in the order of their hashes: both lanes of one, then of the next. */
  *blocks(): Generator<Int32Array<ArrayBuffer>> {
    const { table } = this;
    for (let from = 0; from < table.length; from += BLOCK) {
      const block = table.slice(from, from + BLOCK);
      let end = 0;
      for (let at = 0; at < block.length; at += 2) {
        const [low, high] = [block[at] as number, block[at + 1] as number];
        if ((low | high) === 0) continue;
        block[end++] = low;
        block[end++] = high;
      }
      if (end > 0) yield block.slice(0, end);
    }
  }

  /** Adds a block from `blocks`. Room for all blocks must be reserved before the first. */
  addBlock(keys: Int32Array): void {
    for (let at = 0; at < keys.length; at += 2) {
      this.add(keys[at] as number, keys[at + 1] as number);
    }
  }

  /** Adds a key; false if it was there. Room must have been reserved. */
  add(low: number, high: number): boolean {
    // Two zero lanes mean an empty slot, so that key shares its place with (1, 0).
    const first = (low | high) === 0 ? 1 : low;
    const { table } = this;
    let slot = slotOf(first, high, this.scale);
    for (;;) {
      const a = table[slot * 2] as number;
      const b = table[slot * 2 + 1] as number;
      if (a === first && b === high) return false;
      if ((a | b) === 0) break;
      slot += 1;
    }
    this.write(slot, first, high);
    this.size += 1;
    return true;
  }
}

/** Fingerprints are uniform, but the ids of exact mode are not: mix both lanes. */
function slotOf(low: number, high: number, scale: number): number {
  let h = Math.imul(low, 0x9e3779b1) ^ Math.imul(high, 0x85ebca6b);
  h ^= h >>> 15;
  return (((Math.imul(h, 0x2c1b3c6d) ^ high) >>> 0) * scale) | 0;
}

/** States expected to be lost because two among `n` share a 64-bit key: n^2 / 2^65. */
export function expectedCollisions(n: number): number {
  return n ** 2 / 2 ** 65;
}
