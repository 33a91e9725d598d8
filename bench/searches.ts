/**
 * Searches of one scope in pairs: every state and reduced, by one thread and by all. Each has a
 * process of its own, one after the other. Read the ratios, and processor time on a busy machine.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { fileURLToPath } from "node:url";
import { check } from "../model-checker/raft/check/check.ts";
import { type Workload, workloads } from "./workloads.ts";

/** The cost of one search. */
export interface SearchCost {
  readonly reduce: boolean;
  readonly threads: number;
  readonly distinct: number;
  readonly seconds: number;
  readonly processorSeconds: number;
  /** Peak memory beyond what the process held before, by state. */
  readonly bytesPerState: number;
}

const file = fileURLToPath(import.meta.url);

export async function searchCosts(name: Workload): Promise<readonly SearchCost[]> {
  const costs: SearchCost[] = [];
  for (const reduce of [false, true]) {
    for (const threads of new Set([1, availableParallelism()])) {
      const child = fork(file, [name, String(reduce), String(threads)]);
      const [cost] = (await once(child, "message")) as [SearchCost];
      costs.push(cost);
    }
  }
  return costs;
}

async function costOf(name: Workload, reduce: boolean, threads: number): Promise<SearchCost> {
  const { bounds, isReducible } = workloads[name];
  const [before, memory] = [process.cpuUsage(), process.memoryUsage.rss()];
  const { distinct, seconds, peakMemoryBytes } = await check({
    bounds,
    reduce: reduce && isReducible ? "at once" : reduce,
    threads,
  });
  const { user, system } = process.cpuUsage(before);
  return {
    reduce,
    threads,
    distinct,
    seconds,
    processorSeconds: (user + system) / 1e6,
    bytesPerState: (peakMemoryBytes - memory) / distinct,
  };
}

if (process.argv[1] === file) {
  const [name = "", reduce, threads] = process.argv.slice(2);
  process.send?.(await costOf(name as Workload, reduce === "true", Number(threads)));
  process.disconnect();
}
