/** Runs parts side by side, each in processes of its own, so that a crash ends only that part. */
import { execFile } from "node:child_process";
import { printableMessage } from "../../lib/text/printable.ts";
import { EXIT } from "../common/exit-codes.ts";
import { ownCommand } from "../common/own-command.ts";
import { duration } from "../common/progress.ts";
import { OWN_SUPERVISION } from "../supervisor/supervised.ts";
import { Crash, type Outcome, outcome, type Part, type Printed } from "./part.ts";
import { longestFirst } from "./plan.ts";
import { installedVersion } from "./subject.ts";

const MAX_OUTPUT_BYTES = 2 ** 28;
/** How much of a crashed process's error output is kept. */
const ERROR_CHARACTERS = 4000;
/** The longest delay of a timer. */
const MAX_MILLISECONDS = 2 ** 31 - 1;

export interface Finished extends Outcome {
  readonly id: string;
  /** Elapsed time. */
  readonly seconds: number;
}

export interface RunOptions {
  readonly jobs: number;
  readonly folder: string;
  /** Infinity for no limit. */
  readonly maxSecondsOf: (part: Part) => number;
  readonly signal: AbortSignal;
  readonly onStart: (part: Part) => void;
  readonly onFinish: (finished: Finished) => void;
}

/** Never rejects: whatever goes wrong is the outcome of a part. */
export async function runParts(parts: readonly Part[], options: RunOptions): Promise<Finished[]> {
  const waiting = [...longestFirst(parts)];
  const all: Finished[] = [];
  const work = async (): Promise<void> => {
    for (let part = waiting.shift(); part !== undefined; part = waiting.shift()) {
      const started = performance.now();
      options.onStart(part);
      const result = await outcomeOf(part, options);
      const seconds = Math.round((performance.now() - started) / 100) / 10;
      const finished = { id: part.id, ...result, seconds };
      all.push(finished);
      options.onFinish(finished);
    }
  };
  await Promise.all(Array.from({ length: options.jobs }, work));
  return all;
}

async function outcomeOf(part: Part, options: RunOptions): Promise<Outcome> {
  const { needs } = part;
  if (options.signal.aborted) return outcome("skipped", "Interrupted before it began.");
  if (needs !== undefined && installedVersion(needs) === null) {
    return outcome("skipped", `The package ${needs} is missing: npm install ${needs}`);
  }
  const seconds = options.maxSecondsOf(part);
  const timeout = AbortSignal.timeout(Math.min(Math.ceil(1000 * seconds), MAX_MILLISECONDS));
  const signal = AbortSignal.any([options.signal, timeout]);
  try {
    return await part.run({ folder: options.folder, quorate: (args) => quorate(args, signal) });
  } catch (error) {
    if (options.signal.aborted) return outcome("stopped", "Interrupted.");
    if (timeout.aborted) return outcome("stopped", `Not finished after ${duration(seconds)}.`);
    const output = error instanceof Crash ? error.output : ((error as Error).stack ?? "");
    const summary = `No verdict: ${printableMessage((error as Error).message)}.`;
    return outcome("crashed", summary, { output: output.slice(-ERROR_CHARACTERS) || null });
  }
}

function quorate<Data>(args: readonly string[], signal: AbortSignal): Promise<Printed<Data>> {
  const words = ownCommand(args);
  return new Promise((resolve, reject) => {
    signal.throwIfAborted();
    const child = execFile(
      process.execPath,
      words,
      { maxBuffer: MAX_OUTPUT_BYTES, env: { ...process.env, ...OWN_SUPERVISION } },
      (e, out, err) => {
        signal.removeEventListener("abort", kill);
        // A refusal with a report, such as of a construct that the prover lacks, decides nothing.
        const isRefusal = e?.code === EXIT.usage && out.startsWith("{");
        const code = isRefusal ? EXIT.limit : e === null ? EXIT.ok : e.code;
        const crash = new Crash(`its process ended with ${e?.signal ?? `code ${code}`}`, err);
        if (code !== EXIT.ok && code !== EXIT.violated && code !== EXIT.limit) return reject(crash);
        try {
          resolve({ code, data: JSON.parse(out) });
        } catch {
          reject(new Crash(`${crash.message}, and printed no JSON`, err));
        }
      },
    );
    // A search may not yield for a long time, so it is not asked.
    const kill = (): void => void child.kill("SIGKILL");
    signal.addEventListener("abort", kill);
  });
}
