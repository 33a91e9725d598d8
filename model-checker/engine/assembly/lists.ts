/**
 * Lists and hash tables in linear memory. Nothing is freed, so an address that was taken before a
 * list grew stays readable.
 */
import { UNKNOWN } from "../layout.ts";

/** Addresses have 32 bits, and would wrap around at 4 GiB. */
const MAX_BYTES: u64 = u64(3) << 30;
let allocated: u64 = 0;

/** Allocates zeroed memory. Aborts the search if there is none left. */
export function allocate(bytes: u64): usize {
  allocated += bytes;
  if (allocated > MAX_BYTES) abort();
  return heap.alloc(usize(bytes));
}

/** A growing list of 32-bit numbers. An index beyond its end stops the search with an error. */
@unmanaged
export class List {
  start: usize = 0;
  length: i32 = 0;
  private room: i32 = 0;

  /** The address of element `i`. */
  @inline address(i: i32): usize {
    if (u32(i) >= u32(this.length)) unreachable();
    return this.start + 4 * usize(i);
  }

  @inline at(i: i32): i32 {
    return load<i32>(this.address(i));
  }

  @inline set(i: i32, value: i32): void {
    store<i32>(this.address(i), value);
  }

  @inline push(value: i32): void {
    store<i32>(this.extend(1), value);
  }

  /** Appends `count` elements, and returns their address. */
  @inline extend(count: i32): usize {
    const end = this.reserve(count);
    this.length += count;
    return end;
  }

  /** Reserves `count` elements beyond the end, and returns their address. */
  @inline reserve(count: i32): usize {
    if (this.length + count > this.room) this.grow(count);
    return this.start + 4 * usize(this.length);
  }

  append(other: List): void {
    memory.copy(this.extend(other.length), other.start, 4 * usize(other.length));
  }

  /** Adds `value` until there are `length` numbers. */
  padTo(length: i32, value: i32): void {
    while (this.length < length) this.push(value);
  }

  private grow(count: i32): void {
    const old = this.start;
    this.room = max(this.length + count, 2 * this.room);
    this.start = allocate(4 * u64(this.room));
    memory.copy(this.start, old, 4 * usize(this.length));
  }
}

/** `key` is 0 while the entry is free. */
@unmanaged
class Entry {
  key: u64;
  value: i32;
}

/** A hash table that memoises one host function of two ids. */
@unmanaged
export class PairCache {
  private bits: i32 = 4;
  private size: i32 = 0;
  private start: usize = allocate(offsetof<Entry>() << 4);

  /** The cached value, or `UNKNOWN`. */
  @inline get(a: i32, b: i32): i32 {
    const entry = this.find(pairKey(a, b));
    return entry.key === 0 ? UNKNOWN : entry.value;
  }

  /** Caches `value` unless it is `UNKNOWN`, and returns it. */
  set(a: i32, b: i32, value: i32): i32 {
    if (value === UNKNOWN) return value;
    if (3 * ++this.size > 1 << this.bits) this.grow();
    this.put(pairKey(a, b), value);
    return value;
  }

  @inline private find(key: u64): Entry {
    let i = hashOf(key, this.bits);
    let entry = entryAt(this.start, i);
    while (entry.key !== key && entry.key !== 0) {
      i = (i + 1) & ((1 << this.bits) - 1);
      entry = entryAt(this.start, i);
    }
    return entry;
  }

  private put(key: u64, value: i32): void {
    const entry = this.find(key);
    entry.key = key;
    entry.value = value;
  }

  private grow(): void {
    const old = this.start;
    const capacity = 1 << this.bits++;
    this.start = allocate(offsetof<Entry>() << this.bits);
    for (let i = 0; i < capacity; i++) {
      const entry = entryAt(old, i);
      if (entry.key !== 0) this.put(entry.key, entry.value);
    }
  }
}

/** A cache of keys other than 0. A key displaces the one that has the same hash. */
@unmanaged
export class RecentKeys {
  private bits: i32;
  private start: usize;

  constructor(bits: i32) {
    this.bits = bits;
    this.start = allocate(8 << bits);
  }

  /** Adds `key`. False if it was there. */
  @inline add(key: u64): bool {
    const address = this.start + 8 * usize(hashOf(key, this.bits));
    if (load<u64>(address) === key) return false;
    store<u64>(address, key);
    return true;
  }

  clear(): void {
    memory.fill(this.start, 0, 8 << this.bits);
  }
}

/** Two ids as one key, which is not 0. */
export function pairKey(a: i32, b: i32): u64 {
  return (u64(u32(a + 1)) << 32) | u64(u32(b));
}

function entryAt(start: usize, i: i32): Entry {
  return changetype<Entry>(start + offsetof<Entry>() * usize(i));
}

/** 2^64 divided by the golden ratio (Knuth, volume 3, section 6.4). */
export const GOLDEN: u64 = (u64(0x9e3779b9) << 32) | 0x7f4a7c15;

/** Fibonacci hashing to `bits` bits. */
export function hashOf(key: u64, bits: i32): i32 {
  return i32((key * GOLDEN) >> u64(64 - bits));
}
