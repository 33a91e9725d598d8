/** Checkpoints: a search that stops early is saved, and a later run resumes it. */

/** A list of blocks, read in the order in which they were written. */
export interface Checkpoint {
  /** Whether it holds a saved search. */
  readonly isUsed: boolean;
  /** The next block, which the reader may keep. */
  read(): Int32Array<ArrayBuffer>;
  /** The first call begins a new list. */
  write(block: Int32Array): void;
}

/** A search cannot be saved, or a checkpoint cannot be resumed. */
export class CheckpointError extends Error {}

/** Writes numbers of any size. */
export function writeNumbers(to: Checkpoint, ...numbers: readonly number[]): void {
  to.write(new Int32Array(Float64Array.from(numbers).buffer));
}

/** What `writeNumbers` wrote. */
export function readNumbers(from: Checkpoint): readonly number[] {
  return [...new Float64Array(from.read().buffer)];
}

/** Writes blocks, none of them empty, and an end marker. */
export function writeBlocks(to: Checkpoint, blocks: Iterable<Int32Array>): void {
  for (const block of blocks) to.write(block);
  to.write(new Int32Array(0));
}

/** What `writeBlocks` wrote. */
export function* readBlocks(from: Checkpoint): Generator<Int32Array<ArrayBuffer>> {
  for (let block = from.read(); block.length > 0; block = from.read()) yield block;
}
