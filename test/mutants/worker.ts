/** Tests mutants in a thread of its own, one after another, and counts the calls of kernels. */
import { parentPort, workerData } from "node:worker_threads";
import { kernelFrom, kernelSources } from "../../model-checker/raft/catalog/bugs/load.ts";
import { type Kernel, realKernel } from "../../model-checker/raft/model/kernel.ts";
import { type Mutation, withMutation } from "./mutations.ts";
import { MutantTester, type Verdict } from "./trials.ts";

/** The worker's response: null if the mutant does not compile. */
export type Answer = Verdict | null;

/** The worker's input. */
export interface WorkerData {
  readonly isThorough: boolean;
  /** How often a kernel was called, mutant or not. It shows others that the thread goes on. */
  readonly calls: Int32Array<SharedArrayBuffer>;
}

const { isThorough, calls } = workerData as WorkerData;
const sources = kernelSources();
const tester = new MutantTester(counted(realKernel), isThorough);

/** The same kernel. Each call counts when it begins. */
function counted(kernel: Kernel): Kernel {
  const count = <Given extends unknown[], T>(ask: (...given: Given) => T) => {
    return (...given: Given): T => {
      Atomics.add(calls, 0, 1);
      return ask(...given);
    };
  };
  return {
    ...kernel,
    step: count(kernel.step),
    recover: count(kernel.recover),
    durableAfter: count(kernel.durableAfter),
  };
}

async function testMutation(mutation: Mutation): Promise<Answer> {
  let kernel: Kernel;
  try {
    kernel = await kernelFrom(withMutation(sources, mutation), JSON.stringify(mutation));
  } catch {
    return null;
  }
  return tester.test(counted(kernel));
}

parentPort?.on("message", (mutation: Mutation) => {
  void testMutation(mutation).then((answer) => parentPort?.postMessage(answer));
});
