/** The breadth-first frontier, in pieces: the rest of the current depth, and the next depth. */
import { type Checkpoint, readBlocks, writeBlocks } from "../search/checkpoint.ts";
import type { Block, SpilledBlock, SpillStore } from "../search/spill-store.ts";

/** A checkpoint shares no buffer with the search, which reuses them. */
function* copiesOf(pieces: Iterable<Block>): Iterable<Block> {
  for (const piece of pieces) yield piece.slice();
}

/** A FIFO queue of pieces, one depth at a time. */
export class Frontier {
  /** How many numbers are left of this depth. */
  remaining = 0;
  /** The pieces of this depth, backwards. */
  private level: SpilledBlock[] = [];
  private next: SpilledBlock[] = [];
  private readonly store: SpillStore;

  constructor(store: SpillStore) {
    this.store = store;
  }

  /** Adds to the next depth. */
  add(pieces: Iterable<Block>): void {
    for (const piece of pieces) this.next.push(this.store.put(piece));
  }

  /** The first pieces of this depth: `size` numbers or a little more, or all that is left. */
  take(size: number): readonly Block[] {
    const pieces: Block[] = [];
    const rest = Math.max(0, this.remaining - size);
    while (this.remaining > rest) {
      const piece = this.store.take(this.level.pop() as SpilledBlock);
      this.remaining -= piece.length;
      pieces.push(piece);
    }
    return pieces;
  }

  /** Goes on to the next depth; false if it has no states. */
  deepen(): boolean {
    this.level = this.next.reverse();
    this.next = [];
    this.remaining = this.level.reduce((sum, { length }) => sum + length, 0);
    return this.remaining > 0;
  }

  save(to: Checkpoint): void {
    for (const pieces of [this.level.toReversed(), this.next]) {
      writeBlocks(to, copiesOf(this.store.readAll(pieces)));
    }
  }

  load(from: Checkpoint): void {
    this.add(copiesOf(readBlocks(from)));
    this.deepen();
    this.add(copiesOf(readBlocks(from)));
  }
}
