/** Tests mutants in a process of its own, one after another, and counts the calls of kernels. */
import { kernelFrom, kernelSources } from "../../model-checker/raft/catalog/bugs/load.ts";
import { type Kernel, realKernel } from "../../model-checker/raft/model/kernel.ts";
import { fuzzKernel, fuzzSteps } from "../../model-checker/raft/random/testing/index.ts";
import { type Mutation, withMutation } from "./mutations.ts";

/** Whether a mutant was killed, and by which check. */
interface Verdict {
  readonly killedBy: { readonly trial: string; readonly fault: string } | null;
}

/** The worker's response: null if the mutant does not compile. */
export type Answer = Verdict | null;

/** The worker's input. */
export interface Task {
  readonly mutation: Mutation;
  readonly isThorough: boolean;
}

/** A message of the worker. It shows that the test of a mutant goes on, or has ended. */
export interface Progress {
  /** How often a kernel was called for this task, mutant or not. */
  readonly calls: number;
  /** Only the last message of a task has it. */
  readonly answer?: Answer;
}

const sources = kernelSources();

/** Most mutants fail early, so a few runs of both kinds come first. */
const QUICK = { schedules: 15, steps: 4, seed: 1 };
const THOROUGH = { schedules: 100, steps: 20, seed: 2 };

const PROGRESS_MS = 100;
let [calls, reportedAt] = [0, 0];

function report(progress: Progress): void {
  reportedAt = performance.now();
  process.send?.(progress);
}

/** The same kernel. Each call counts when it begins. */
function counted(kernel: Kernel): Kernel {
  const count = <Given extends unknown[], T>(ask: (...given: Given) => T) => {
    return (...given: Given): T => {
      calls += 1;
      if (performance.now() - reportedAt > PROGRESS_MS) report({ calls });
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

/** The verdict of the test kit that users have. */
async function fuzz(kernel: Kernel, isThorough: boolean): Promise<Verdict> {
  for (const { schedules, steps, seed } of isThorough ? [QUICK, THOROUGH] : [QUICK]) {
    const ofRun = fuzzKernel(kernel, { runs: schedules, seed, servers: [3, 5], shrink: false });
    const { violation } = ofRun.violation ? ofRun : await fuzzSteps(kernel, { runs: steps, seed });
    const trial = ofRun.violation ? "schedules" : "steps";
    if (violation !== null) return { killedBy: { trial, fault: violation.property } };
  }
  return { killedBy: null };
}

let control: Promise<Verdict> | undefined;

async function testMutation({ mutation, isThorough }: Task): Promise<Answer> {
  let kernel: Kernel;
  try {
    kernel = await kernelFrom(withMutation(sources, mutation), JSON.stringify(mutation));
  } catch {
    return null;
  }
  // Checks that fail every kernel would kill every mutant.
  control ??= fuzz(counted(realKernel), isThorough);
  const { killedBy } = await control;
  if (killedBy !== null) throw new Error(`the real kernel violates ${killedBy.fault}`);
  // A mutant may leave a log that no check can read.
  return fuzz(counted(kernel), isThorough).catch((error) => {
    return { killedBy: { trial: "all trials", fault: `A check throws: ${error}` } };
  });
}

process.on("message", async (task: Task) => {
  calls = 0;
  const answer = await testMutation(task);
  report({ calls, answer });
});
