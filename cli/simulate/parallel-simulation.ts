/** Runs blocks in worker processes, and some in two. Equal hashes show that it is deterministic. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Worker } from "../common/workers.ts";
import type { Block } from "./simulate-block.ts";

/** One in so many blocks is run twice, beginning with the first. */
const REPEATED = 16;

export interface ParallelOptions {
  readonly workers: number;
  readonly seed: number;
  readonly bug: string | null;
  /** Asked before each block but the first. */
  readonly isOver: () => boolean;
  /** Ends all blocks at once. */
  readonly signal: AbortSignal;
  /** Called for each block without a failure. */
  readonly onBlock: (block: Block) => void;
}

/** A failed run, or a block with different hashes in two processes. */
export type Found =
  | { readonly kind: "failure"; readonly block: Block }
  | { readonly kind: "difference"; readonly seed: number; readonly hashes: readonly string[] };

/** Runs blocks until one fails or differs. Null if the time is over first. */
export async function simulateInParallel(options: ParallelOptions): Promise<Found | null> {
  const { workers, bug, isOver, signal, onBlock } = options;
  const end = Promise.withResolvers<Found | null>();
  const args = ["simulate", "--worker", ...(bug === null ? [] : ["--bug", bug])];
  signal.addEventListener("abort", () => end.resolve(null));
  // A worker that is killed cannot delete its scratch files.
  const scratch = mkdtempSync(join(tmpdir(), "quorate-simulate-"));
  const env = { ...process.env, TMPDIR: scratch };
  const all = Array.from({ length: workers }, () => Worker.process<number, Block>(args, env));
  const idle = new Set<Worker<number, Block>>();
  /** Blocks that only one worker has run. */
  const waiting: { readonly block: Block; readonly by: Worker<number, Block> }[] = [];
  let next = options.seed;
  const work = async (worker: Worker<number, Block>): Promise<void> => {
    for (;;) {
      const at = waiting.findIndex(({ by }) => by !== worker);
      const first = at === -1 ? undefined : waiting.splice(at, 1)[0]?.block;
      if (first === undefined && next > options.seed && isOver()) break;
      const block = await worker.call(first?.seed ?? next++);
      const isRepeated = block.failure === null && (block.seed - options.seed) % REPEATED === 0;
      if (first === undefined && isRepeated) {
        waiting.push({ block, by: worker });
        for (const other of [...idle]) start(other);
      } else if (first !== undefined && first.hash !== block.hash) {
        const hashes = [first.hash, block.hash];
        return end.resolve({ kind: "difference", seed: block.seed, hashes });
      } else if (block.failure !== null) return end.resolve({ kind: "failure", block });
      else onBlock(block);
    }
    idle.add(worker);
    if (idle.size === workers && waiting.length === 0) end.resolve(null);
  };
  const start = (worker: Worker<number, Block>): void => {
    idle.delete(worker);
    work(worker).catch(end.reject);
  };
  all.forEach(start);
  try {
    const found = await end.promise;
    // A process that is killed writes no coverage.
    if (found === null && !signal.aborted) await Promise.all(all.map((worker) => worker.end()));
    return found;
  } finally {
    for (const worker of all) worker.kill();
    await Promise.all(all.map(({ exited }) => exited));
    rmSync(scratch, { recursive: true });
  }
}
