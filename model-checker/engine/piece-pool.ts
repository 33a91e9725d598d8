/**
 * Reuses the buffers of expanded pieces. V8 answers a stream of new buffers with one full garbage
 * collection after another, which cost a Raft search a tenth of its time.
 */
import type { Block } from "../search/spill-store.ts";

/** The size of a buffer is a multiple of so many bytes. */
const GRAIN = 1 << 10;
/** Spare buffers of one size. */
const MAX_SPARE = 32;

/** Makes pieces from spare buffers. */
export class PiecePool {
  private readonly spare: ArrayBuffer[][] = [];

  /** A copy of `numbers`, at the start of a buffer that may be a little longer. */
  copyOf(numbers: Int32Array): Block {
    const grains = Math.ceil(numbers.byteLength / GRAIN);
    const buffer = this.spare[grains]?.pop() ?? new ArrayBuffer(grains * GRAIN);
    const piece = new Int32Array(buffer, 0, numbers.length);
    piece.set(numbers);
    return piece;
  }

  /** Takes the buffer of `piece`, which nobody may use any more. */
  release({ buffer }: Block): void {
    const grains = Math.floor(buffer.byteLength / GRAIN);
    this.spare[grains] ??= [];
    if (this.spare[grains].length < MAX_SPARE) this.spare[grains].push(buffer);
  }
}
