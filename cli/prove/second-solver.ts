/** Asks any program that reads a file of SMT-LIB. Each query gets a process of its own. */
import { execFile } from "node:child_process";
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

/**
 * `solver` is a program and its arguments, with spaces between them. `about` names the query.
 * @throws UsageError if it prints anything but an answer: after an error a solver may go on, with
 * another problem than was asked.
 */
export function ask(solver: string, query: string, about: string, how: Asking): Promise<Answer> {
  const { file, seconds, signal } = how;
  const [program, ...args] = solver.match(/\S+/g) ?? [];
  if (program === undefined) throw new UsageError("--solver: expected a program");
  if (signal.aborted) return Promise.resolve("unknown");
  writeFileSync(file, query);
  const timeout = Math.min(Math.ceil(1000 * seconds), 2 ** 31 - 1);
  return new Promise((resolve, reject) => {
    const options = { timeout, killSignal: "SIGKILL" } as const;
    const child = execFile(program, [...args, file], options, (error, stdout, stderr) => {
      signal.removeEventListener("abort", kill);
      const said = stdout.trim();
      if (said === "sat" || (said === "unsat" && error === null)) return resolve(said);
      const isCutShort = child.killed && (said === "" || said === "unsat");
      const hasGivenUp = said === "unknown" || said === "timeout";
      if (isCutShort || hasGivenUp || signal.aborted) return resolve("unknown");
      const output = `${said} ${stderr}`.trim().slice(0, 300) || "no output";
      const why =
        error?.code === "ENOENT"
          ? `there is no program ${program}: install it, or name another`
          : `"${solver}" failed (${error?.signal ?? error?.code ?? 0}) at ${about}: ${output}`;
      reject(new UsageError(`--solver: ${why}`));
    });
    const kill = (): boolean => child.kill("SIGKILL");
    signal.addEventListener("abort", kill);
    child.stdin?.end();
  });
}

/** @throws UsageError unless the solver can tell a true condition from a false one. */
export async function probe(solver: string, how: Asking): Promise<void> {
  for (const [expected, formula] of Object.entries({ sat: "(< x 1)", unsat: "(< x x)" })) {
    const query = `(set-logic ALL)\n(declare-const x Int)\n(assert ${formula})\n(check-sat)\n`;
    const answer = await ask(solver, query, formula, { ...how, seconds: PROBE_SECONDS });
    if (answer !== expected && !how.signal.aborted)
      throw new UsageError(`--solver: "${solver}" says ${answer} of ${formula}, not ${expected}`);
  }
}
