/**
 * Checks a TLA+ model in a fresh worker. Strings are ordered by first occurrence in a process, so
 * CHOOSE agrees with TLC only if no other model was loaded before.
 */
import { isMainThread, parentPort, Worker, workerData } from "node:worker_threads";
import { explore } from "../../tla-checker/exploration/explore.ts";
import { loadFile } from "../../tla-checker/load.ts";
import { type GraphDigest, graphOf } from "../tla-checker/graph.ts";

/** The figures of a model, and its graph. */
export interface WorkerResult {
  readonly generated: number;
  readonly distinct: number;
  readonly depth: number;
  readonly violated: string | null;
  readonly graph: GraphDigest;
}

/** Explores a model. */
export function exploreInWorker(module: string, config: string): Promise<WorkerResult> {
  return new Promise((resolve, reject) => {
    const worker = new Worker(new URL(import.meta.url), { workerData: { module, config } });
    worker.once("message", resolve);
    worker.once("error", reject);
  });
}

async function work({ module, config }: { module: string; config: string }): Promise<WorkerResult> {
  const model = await loadFile(module, config);
  const { generated, distinct, depth, violation } = await explore(model);
  const graph = await graphOf(model);
  return { generated, distinct, depth, violated: violation?.name ?? null, graph };
}

const given = workerData as { module?: string; config?: string } | null;
if (!isMainThread && given?.module !== undefined && given.config !== undefined) {
  parentPort?.postMessage(await work({ module: given.module, config: given.config }));
}
