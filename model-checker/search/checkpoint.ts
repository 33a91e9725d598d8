/** Where a search that stops early is kept, so that another run goes on with it. */

/** A list of blocks, read in the order in which they were written. */
export interface Checkpoint {
  /** Whether a search is kept here. */
  readonly isUsed: boolean;
  /** The next block, which the reader may keep. */
  read(): Int32Array<ArrayBuffer>;
  /** The first call begins a new list. */
  write(block: Int32Array): void;
  /**
   * Called if what is kept does not fit the search. Returns true if it has become unused, so that
   * the search begins anew: its states were those of an earlier release's kernel.
   */
  discard?(): boolean;
}

/** A search cannot be kept, or what is kept is of no use. */
export class CheckpointError extends Error {}

/** Writes numbers of any size. */
export function writeNumbers(to: Checkpoint, ...numbers: readonly number[]): void {
  to.write(new Int32Array(Float64Array.from(numbers).buffer));
}

/** What `writeNumbers` wrote. */
export function readNumbers(from: Checkpoint): readonly number[] {
  return [...new Float64Array(from.read().buffer)];
}

/** Writes blocks, none of them empty, with their end. */
export function writeBlocks(to: Checkpoint, blocks: Iterable<Int32Array>): void {
  for (const block of blocks) to.write(block);
  to.write(new Int32Array(0));
}

/** What `writeBlocks` wrote. */
export function* readBlocks(from: Checkpoint): Generator<Int32Array<ArrayBuffer>> {
  for (let block = from.read(); block.length > 0; block = from.read()) yield block;
}
