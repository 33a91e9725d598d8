/** Runs each block of a simulation in two processes, which must come to the same hash. */
import { type ChildProcess, spawn } from "node:child_process";
import type { Block } from "./simulate-block.ts";

interface Worker {
  readonly child: ChildProcess;
  isIdle: boolean;
  /** What another process made of the block that this one runs; null if it is the first. */
  first: Block | null;
}

export interface PoolOptions {
  readonly workers: number;
  readonly seed: number;
  readonly bug: string | null;
  /** Asked before each block but the first. A block that was begun is still run twice. */
  readonly isOver: () => boolean;
  /** Called for each block that came to the same hash twice, without a failure. */
  readonly onBlock: (block: Block) => void;
}

/** What was found: a failure, or a block that differs from one process to another. */
export type Found =
  | { readonly kind: "failure"; readonly block: Block }
  | { readonly kind: "difference"; readonly seed: number; readonly hashes: readonly string[] };

/** Runs blocks until something is found, or until it is over: then it gives null. */
export async function runPool(options: PoolOptions): Promise<Found | null> {
  const { workers, bug, isOver, onBlock } = options;
  const end = Promise.withResolvers<Found | null>();
  /** Blocks that only one process has run. */
  const waiting: { readonly block: Block; readonly by: Worker }[] = [];
  let next = options.seed;
  const give = (worker: Worker): void => {
    const at = waiting.findIndex(({ by }) => by !== worker);
    worker.first = at === -1 ? null : (waiting.splice(at, 1)[0]?.block ?? null);
    worker.isIdle = worker.first === null && next > options.seed && isOver();
    if (!worker.isIdle) worker.child.send({ seed: worker.first?.seed ?? next++ });
    else if (waiting.length === 0 && team.every(({ isIdle }) => isIdle)) end.resolve(null);
  };
  const take = (worker: Worker, block: Block): void => {
    const { first } = worker;
    const { seed, hash, failure } = block;
    if (first === null) waiting.push({ block, by: worker });
    else if (first.hash !== hash) {
      return end.resolve({ kind: "difference", seed, hashes: [first.hash, hash] });
    } else if (failure !== null) return end.resolve({ kind: "failure", block });
    else onBlock(block);
    give(worker);
    for (const other of team) if (other.isIdle && waiting.length > 0) give(other);
  };
  const team = Array.from({ length: workers }, (): Worker => {
    return { child: start(bug), isIdle: false, first: null };
  });
  for (const worker of team) {
    worker.child.on("message", (block) => take(worker, block as Block));
    worker.child.on("error", end.reject);
    worker.child.on("exit", (code) => end.reject(new Error(`a worker ended with code ${code}`)));
    give(worker);
  }
  try {
    return await end.promise;
  } finally {
    for (const { child } of team) child.removeAllListeners("exit").kill("SIGKILL");
  }
}

function start(bug: string | null): ChildProcess {
  const words = [...process.execArgv, process.argv[1] as string, "simulate", "--worker"];
  const flags = bug === null ? [] : ["--bug", bug];
  // Signals of the terminal reach this process only, which then ends the others.
  return spawn(process.execPath, [...words, ...flags], {
    detached: true,
    stdio: ["ignore", "inherit", "inherit", "ipc"],
  });
}
