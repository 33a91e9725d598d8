/**
 * A large array that grows in place. An ordinary one is copied when it grows, which doubles the
 * peak. A `WebAssembly.Memory` is not, and needs no module to go with it.
 */

const PAGE = 1 << 16;
const GIB = 2 ** 30;
/** Up to so many bytes, a copy is cheap. */
const SMALL = 1 << 24;

/** `WebAssembly.Memory`, which has no types here. */
interface Memory {
  readonly buffer: ArrayBuffer;
  grow(pages: number | bigint): unknown;
}
type Maker = new (size: object) => Memory;

/** An array of 32-bit integers, all 0 at first. `data` is replaced when it grows. */
export class LargeNumbers {
  data: Int32Array<ArrayBuffer>;
  private memory: Memory | null = null;

  constructor(length: number) {
    this.data = new Int32Array(length);
  }

  /** Makes it at least `length` long, with 0 at the end; false where there is no room for it. */
  grow(length: number): boolean {
    const old = this.data;
    if (length * 4 <= SMALL) {
      this.data = new Int32Array(length);
      this.data.set(old);
      return true;
    }
    const isFirst = this.memory === null;
    this.memory ??= emptyMemory();
    const pages = Math.ceil((length * 4 - this.memory.buffer.byteLength) / PAGE);
    if (!hasGrown(this.memory, pages)) return false;
    this.data = new Int32Array(this.memory.buffer);
    if (isFirst) this.data.set(old);
    return true;
  }
}

/** It may grow to 16 GiB, or to 4 where memory is addressed by 32 bits. */
function emptyMemory(): Memory {
  const { Memory } = (globalThis as unknown as { WebAssembly: { Memory: Maker } }).WebAssembly;
  try {
    return new Memory({ address: "i64", initial: 0n, maximum: BigInt((16 * GIB) / PAGE) });
  } catch {
    return new Memory({ initial: 0, maximum: (4 * GIB) / PAGE });
  }
}

function hasGrown(memory: Memory, pages: number): boolean {
  // Large memories count in BigInt, others do not know it.
  for (const count of [BigInt(pages), pages]) {
    try {
      memory.grow(count);
      return true;
    } catch {}
  }
  return false;
}
