/** Blocks of numbers that a search needs only later: in memory, or spilled to a file. */

/** Undefined in a browser. */
const fs = globalThis.process?.getBuiltinModule?.("node:fs");

/** Numbers that can be transferred to another thread. */
export type Block = Int32Array<ArrayBuffer>;

/** A block in memory, or its place in the file: `length` numbers from byte `start` on. */
export type SpilledBlock = Block | { readonly start: number; readonly length: number };

/** Keeps blocks. If the disk is full, they stay in memory, and the search goes on. */
export class SpillStore {
  private file: number | null = null;
  private end = 0;
  /** A free list of file offsets, by size in bytes. */
  private readonly free = new Map<number, number[]>();

  /**
   * Keeps blocks in a file in `folder`, or else in memory.
   * @throws RangeError where no file can be made there.
   */
  constructor(folder?: string) {
    if (folder === undefined) return;
    try {
      const path = `${folder || "."}/quorate-${crypto.randomUUID()}`;
      this.file = fs.openSync(path, "wx+", 0o600);
      // Without a name, the file goes away however the process ends.
      fs.unlinkSync(path);
    } catch (error) {
      throw new RangeError(`cannot spill to the folder ${folder}: ${(error as Error).message}`);
    }
  }

  /** Keeps `block`, which the caller must not change any more. */
  put(block: Block): SpilledBlock {
    if (this.file === null) return block;
    const room = roomFor(block);
    const start = this.free.get(room)?.at(-1) ?? this.end;
    try {
      if (fs.writeSync(this.file, block, 0, block.byteLength, start) < block.byteLength) {
        return block;
      }
    } catch {
      return block;
    }
    if (start === this.end) this.end += room;
    else this.free.get(room)?.pop();
    return { start, length: block.length };
  }

  /** Reads a block, and keeps it stored. */
  read(spilled: SpilledBlock): Block {
    if (spilled instanceof Int32Array) return spilled;
    const block = new Int32Array(spilled.length);
    const bytes = fs.readSync(this.file as number, block, 0, block.byteLength, spilled.start);
    if (bytes < block.byteLength) throw new Error("the disk lost a part of the search");
    return block;
  }

  /** The blocks, one at a time: together they may not fit into memory. */
  *readAll(all: readonly SpilledBlock[]): Iterable<Block> {
    for (const spilled of all) yield this.read(spilled);
  }

  /** Reads a block, and frees its space. */
  take(spilled: SpilledBlock): Block {
    if (spilled instanceof Int32Array) return spilled;
    const room = roomFor(spilled);
    if (!this.free.has(room)) this.free.set(room, []);
    this.free.get(room)?.push(spilled.start);
    return this.read(spilled);
  }

  /** Deletes the file. */
  close(): void {
    if (this.file !== null) fs.closeSync(this.file);
    this.file = null;
  }
}

/** Bytes for a block: a power of 2, so that many other blocks fit its place later. */
function roomFor({ length }: SpilledBlock): number {
  return Int32Array.BYTES_PER_ELEMENT * 2 ** (32 - Math.clz32(Math.max(length - 1, 0)));
}
