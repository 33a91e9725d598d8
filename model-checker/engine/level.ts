/** New states of one depth, as records of numbers end to end in chunks. */
import type { Block } from "../basics/shelf.ts";

/** Numbers in a chunk. Threads share a depth chunk by chunk. */
const CHUNK = 1 << 13;

/** Collects records until somebody takes them. */
export class Level {
  private readonly chunks: Int32Array[] = [];
  private readonly ends: number[] = [];

  get chunkCount(): number {
    return this.ends.length;
  }

  /** Room for a record of up to `length` numbers, in `chunk` from `end` on. */
  makeRoom(length: number): void {
    if (this.ends.length > 0 && this.end + length <= this.chunk.length) return;
    const next = this.ends.length;
    const spare = this.chunks[next];
    const isFit = spare !== undefined && spare.length >= length;
    this.chunks[next] = isFit ? spare : new Int32Array(Math.max(CHUNK, length));
    this.ends.push(0);
  }

  /** The chunk that is written. */
  get chunk(): Int32Array {
    return this.chunks[this.ends.length - 1] as Int32Array;
  }

  /** Where the next record starts in it. */
  get end(): number {
    return this.ends[this.ends.length - 1] as number;
  }

  /** A copy of what is in each chunk. Then the level is empty, and can be used again. */
  take(): readonly Block[] {
    const pieces = this.ends.map((end, i) => (this.chunks[i] as Int32Array).slice(0, end));
    this.ends.length = 0;
    return pieces;
  }

  /** A record of this length was written. */
  close(length: number): void {
    const last = this.ends.length - 1;
    this.ends[last] = (this.ends[last] as number) + length;
  }
}
