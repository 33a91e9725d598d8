/** Asks any program that reads a file of SMT-LIB. */
import { type ExecFileException, execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import type { Answer } from "../../prover/smt/session.ts";
import { UsageError } from "../common/exit-codes.ts";

export interface Asking {
  /** Where the query is written. It is the solver's last argument. */
  readonly file: string;
  readonly seconds: number;
  readonly signal: AbortSignal;
}

/** A loaded machine must not make a working solver look broken. */
const PROBE_SECONDS = 60;

interface Output {
  readonly said: string;
  readonly stderr: string;
  readonly error: ExecFileException | null;
  readonly wasStopped: boolean;
}

/** `solver` is a program and its arguments, with spaces between them. */
async function run(solver: string, text: string, how: Asking): Promise<Output> {
  const { file, seconds, signal } = how;
  const [program, ...args] = solver.match(/\S+/g) ?? [];
  if (program === undefined) throw new UsageError("--confirm: a solver's command is empty");
  if (signal.aborted) return { said: "", stderr: "", error: null, wasStopped: true };
  writeFileSync(file, text);
  const timeout = Math.min(Math.ceil(1000 * seconds), 2 ** 31 - 1);
  const output = await new Promise<Output>((resolve) => {
    const options = { timeout, killSignal: "SIGKILL" } as const;
    const child = execFile(program, [...args, file], options, (error, stdout, stderr) => {
      signal.removeEventListener("abort", kill);
      resolve({ said: stdout.trim(), stderr, error, wasStopped: child.killed });
    });
    const kill = (): boolean => child.kill("SIGKILL");
    signal.addEventListener("abort", kill);
    child.stdin?.end();
  });
  if (output.error?.code !== "ENOENT") return output;
  throw new UsageError(`--confirm: there is no program ${program}: install it, or use --solver`);
}

/**
 * `about` names the query.
 * @throws UsageError if the solver prints anything but an answer: after an error it may go on, with
 * another problem than was asked.
 */
export async function ask(
  solver: string,
  query: string,
  about: string,
  how: Asking,
): Promise<Answer> {
  const { said, stderr, error, wasStopped } = await run(solver, query, how);
  if (said === "sat" || (said === "unsat" && error === null)) return said;
  const isCutShort = wasStopped && (said === "" || said === "unsat");
  if (isCutShort || said === "unknown" || said === "timeout") return "unknown";
  const output = `${said} ${stderr}`.trim().slice(0, 300) || "no output";
  const end = error?.signal ?? `exit code ${error?.code ?? 0}`;
  throw new UsageError(`--confirm: "${solver}" failed at ${about} (${end}): ${output}`);
}

const isAnswer = (word: string): word is Answer => ["sat", "unsat", "unknown"].includes(word);

/** The answers to a whole script. Null unless the solver ends well, with one for each query. */
export async function askAll(
  solver: string,
  script: string,
  how: Asking,
): Promise<Answer[] | null> {
  const count = script.split("(check-sat)").length - 1;
  if (count === 0) return [];
  const { said, error } = await run(solver, script, { ...how, seconds: count * how.seconds });
  const words = said.split(/\s+/);
  return error === null && words.length === count && words.every(isAnswer) ? words : null;
}

/** @throws UsageError unless the solver can tell a true condition from a false one. */
export async function probe(solver: string, how: Asking): Promise<void> {
  for (const [expected, formula] of Object.entries({ sat: "(< x 1)", unsat: "(< x x)" })) {
    const query = `(set-logic ALL)\n(declare-const x Int)\n(assert ${formula})\n(check-sat)\n`;
    const answer = await ask(solver, query, formula, { ...how, seconds: PROBE_SECONDS });
    if (answer !== expected && !how.signal.aborted)
      throw new UsageError(`--confirm: "${solver}" says ${answer} of ${formula}, not ${expected}`);
  }
}
