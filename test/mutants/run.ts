/**
 * Mutation testing of the kernel: `npm run mutants -- --random 100 --seed 1`. Each mutant is the
 * kernel with one small change. `fuzzKernel` or `fuzzSteps` must notice it; unit tests do not
 * count. Prints each mutant that survives, as a diff.
 */
import { type ChildProcess, fork } from "node:child_process";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { kernelSources } from "../../model-checker/raft/catalog/bugs/load.ts";
import { sampled } from "../tools/seed.ts";
import { allMutations, diffOf, type Mutation } from "./mutations.ts";
import type { Answer, Progress, Task } from "./worker.ts";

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
  readonly processes: number;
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

/**
 * A process that tests one mutant after another. It starts with the first. A thread would not do:
 * if a mutant fills the heap of a thread, Node may abort the whole process.
 */
class TestProcess {
  readonly #options: TestOptions;
  #child: ChildProcess | null = null;

  constructor(options: TestOptions) {
    this.#options = options;
  }

  async test(mutation: Mutation): Promise<MutantResult> {
    const { isThorough, maxSilence = MAX_SILENCE, maxCalls = MAX_CALLS } = this.#options;
    this.#child ??= fork(new URL("./worker.ts", import.meta.url));
    const child = this.#child;
    const { promise, resolve, reject } = Promise.withResolvers<Answer>();
    const giveUp = (answer: Answer): void => {
      this.end();
      resolve(answer);
    };
    const silence = setTimeout(giveUp, 1000 * maxSilence, endless);
    let calls = 0;
    child.on("message", (progress: Progress) => {
      calls = progress.calls;
      silence.refresh();
      if (calls > maxCalls) giveUp(undecided);
      else if (progress.answer !== undefined) resolve(progress.answer);
    });
    child.on("exit", (code, signal) => {
      // An endless loop may fill the heap first. But so might a check, so it counts as no kill.
      if (signal !== null) giveUp(undecided);
      else reject(new Error(`the process that tests mutants has failed with exit code ${code}`));
    });
    child.send({ mutation, isThorough } satisfies Task);
    try {
      const answer = await promise;
      return { mutation, answer, calls };
    } finally {
      clearTimeout(silence);
      child.removeAllListeners("message").removeAllListeners("exit");
    }
  }

  /** Only a signal stops a process that is in a loop. */
  end(): void {
    this.#child?.kill("SIGKILL");
    this.#child = null;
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
    const tester = new TestProcess(options);
    for (let mutation = queue.shift(); mutation !== undefined; mutation = queue.shift()) {
      onResult(await tester.test(mutation));
    }
    tester.end();
  };
  const { processes } = options;
  await Promise.all(Array.from({ length: Math.min(processes, mutations.length) }, work));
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
  const options = { processes: availableParallelism(), isThorough: true };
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
