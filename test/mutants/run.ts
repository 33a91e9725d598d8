/**
 * Mutation testing of the kernel: `npm run mutants -- --random 100 --seed 1`. Each mutant is the
 * kernel with one small change. `fuzzKernel` or `fuzzSteps` must notice it; unit tests do not
 * count. Prints each mutant that survives, as a diff.
 */
import { once } from "node:events";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { Worker } from "node:worker_threads";
import { kernelSources } from "../../model-checker/raft/catalog/bugs/load.ts";
import { sampled } from "../tools/seed.ts";
import { allMutations, diffOf, type Mutation } from "./mutations.ts";
import type { Answer, WorkerData } from "./worker.ts";

const HELP = `npm run mutants -- [--random N] [--seed S] [--file NAME] [--json]

  --random N   test N mutants, drawn at random (100)
  --seed S     which ones (1)
  --file NAME  only mutants of kernel/NAME, and all of them unless --random is given
  --json       print one line of JSON for each mutant
`;

/** A mutant and what became of it; null if the text is no program. */
export interface MutantResult {
  readonly mutation: Mutation;
  readonly answer: Answer;
  /** How often a kernel was called until then. */
  readonly calls: number;
}

/** How to test mutants. */
export interface TestOptions {
  /** How many are tested at once. */
  readonly threads: number;
  /** Without it there are only a few runs. */
  readonly isThorough: boolean;
  /** After so many seconds without a call of a kernel, a mutant is in a loop without an end. */
  readonly maxSilence?: number;
  /** After so many calls of a kernel, a mutant stays undecided. */
  readonly maxCalls?: number;
}

const MAX_SILENCE = 60;
/** Ten times what the costliest mutants need. */
const MAX_CALLS = 50_000_000;

const undecided: Answer = { killedBy: null };
const endless: Answer = { killedBy: { trial: "all trials", fault: "It does not end" } };

/** A thread that tests one mutant after another. It starts with the first. */
class TestThread {
  readonly #options: TestOptions;
  readonly #calls = new Int32Array(new SharedArrayBuffer(4));
  #worker: Worker | null = null;

  constructor(options: TestOptions) {
    this.#options = options;
  }

  async test(mutation: Mutation): Promise<MutantResult> {
    const { isThorough } = this.#options;
    const workerData: WorkerData = { isThorough, calls: this.#calls };
    this.#worker ??= new Worker(new URL("./worker.ts", import.meta.url), { workerData });
    Atomics.store(this.#calls, 0, 0);
    const cancellation = new AbortController();
    const watch = setInterval(this.#watch(cancellation), 1000);
    this.#worker.postMessage(mutation);
    let answer: Answer;
    try {
      [answer] = (await once(this.#worker, "message", cancellation)) as [Answer];
    } catch (error) {
      // An endless loop may fill the heap first. But so might a check, so it counts as no kill.
      const { code } = error as NodeJS.ErrnoException;
      if (code === "ERR_WORKER_OUT_OF_MEMORY") cancellation.abort(undecided);
      if (!cancellation.signal.aborted) throw error;
      answer = cancellation.signal.reason;
      // Only its end stops a thread that is in a loop.
      await this.end();
    } finally {
      clearInterval(watch);
    }
    return { mutation, answer, calls: Atomics.load(this.#calls, 0) };
  }

  async end(): Promise<void> {
    await this.#worker?.terminate();
    this.#worker = null;
  }

  /** The watchdog, called every second: it aborts a mutant that exceeds a limit. */
  #watch(cancellation: AbortController): () => void {
    const { maxSilence = MAX_SILENCE, maxCalls = MAX_CALLS } = this.#options;
    let [known, silence] = [0, 0];
    return () => {
      const calls = Atomics.load(this.#calls, 0);
      silence = calls === known ? silence + 1 : 0;
      known = calls;
      if (silence >= maxSilence) cancellation.abort(endless);
      else if (calls > maxCalls) cancellation.abort(undecided);
    };
  }
}

/** Tests all `mutations`, and tells each verdict. */
export async function testAll(
  mutations: readonly Mutation[],
  options: TestOptions,
  onResult: (result: MutantResult) => void,
): Promise<void> {
  const queue = [...mutations];
  const work = async (): Promise<void> => {
    const thread = new TestThread(options);
    for (let mutation = queue.shift(); mutation !== undefined; mutation = queue.shift()) {
      onResult(await thread.test(mutation));
    }
    await thread.end();
  };
  const { threads } = options;
  await Promise.all(Array.from({ length: Math.min(threads, mutations.length) }, work));
}

function wholeNumber(name: string, text: string): number {
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw new RangeError(`--${name} must be a whole number, not "${text}"`);
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      random: { type: "string" },
      seed: { type: "string", default: "1" },
      file: { type: "string" },
      json: { type: "boolean", default: false },
      help: { type: "boolean", default: false },
    },
  });
  if (values.help) return void process.stdout.write(HELP);
  const sources = kernelSources();
  const all = allMutations(sources).filter(
    ({ path }) => values.file === undefined || path === `kernel/${values.file}`,
  );
  if (all.length === 0) throw new RangeError(`no rule of the kernel is in "${values.file}"`);
  const count = wholeNumber("random", values.random ?? (values.file ? `${all.length}` : "100"));
  const drawn = sampled(all, count, wholeNumber("seed", values.seed));
  const survivors: MutantResult[] = [];
  let killed = 0;
  const options = { threads: availableParallelism(), isThorough: true };
  await testAll(drawn, options, (result) => {
    const { mutation, answer } = result;
    if (values.json) console.log(JSON.stringify({ ...result, diff: diffOf(sources, mutation) }));
    if (answer === null) return;
    if (answer.killedBy !== null) killed += 1;
    else survivors.push(result);
    if (process.stderr.isTTY) {
      process.stderr.write(`\r${killed} killed, ${survivors.length} survived `);
    }
  });
  if (process.stderr.isTTY) process.stderr.write("\n");
  if (values.json) return;
  for (const { mutation } of survivors) console.log(`${diffOf(sources, mutation)}\n`);
  console.log(`${killed} killed, ${survivors.length} survived (seed ${values.seed})`);
}

if (import.meta.main) {
  await main().catch((error: Error) => {
    console.error(`mutants: ${error.message}`);
    process.exitCode = 2;
  });
}
