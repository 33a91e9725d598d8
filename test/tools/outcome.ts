/** The outcome of each step of a test run, and steps that run a command. */
import { spawn } from "node:child_process";
import { delimiter, join } from "node:path";

/** The root of the repository. */
export const ROOT = join(import.meta.dirname, "../..");

/** How a step fared. */
export interface Outcome {
  readonly passed: number;
  readonly failed: number;
  /** Commands that run again what failed. */
  readonly again: readonly string[];
  /** What was not checked, such as a test whose program is not installed. */
  readonly skipped?: readonly string[];
}

const NOT_CHECKED = "Not checked: ";

/** The exit status and output of a command. */
export interface Finished {
  /** 0 where it went well. A command that could not start, or died of a signal, is not 0. */
  readonly code: number;
  readonly stdout: string;
}

/** Runs a command of this project in its root folder, to its end. `show` gets what it prints. */
export function finish(text: string, show: (piece: string) => void): Promise<Finished> {
  const path = `${join(ROOT, "node_modules/.bin")}${delimiter}${process.env["PATH"] ?? ""}`;
  const [program = "", ...words] = text.split(" ");
  return new Promise((resolve) => {
    // Tests that ran before have set this, and cached code changes the coverage.
    const env = { ...process.env, PATH: path, NODE_COMPILE_CACHE: undefined };
    const child = spawn(program, words, { cwd: ROOT, env, stdio: ["ignore", "pipe", "pipe"] });
    let stdout = "";
    child.stdout.setEncoding("utf8").on("data", (piece: string) => {
      show(piece);
      stdout += piece;
    });
    child.stderr.setEncoding("utf8").on("data", show);
    child.on("error", (error) => {
      show(`${error.message}\n`);
      resolve({ code: 1, stdout });
    });
    child.on("close", (code) => resolve({ code: code ?? 1, stdout }));
  });
}

/**
 * A command counts as one, or says itself how many passed and failed, in a line `N passed, N
 * failed`. Where it does not exit with 0, something has failed, whatever it says.
 */
export function outcomeOfCommand(text: string, { code, stdout }: Finished): Outcome {
  const counts = /^(\d+) passed, (\d+) failed/m.exec(stdout)?.slice(1).map(Number);
  const [passed = 0, counted = 0] = counts ?? [code === 0 ? 1 : 0];
  const failed = counted === 0 && (code !== 0 || passed === 0) ? 1 : counted;
  const skipped = stdout.match(new RegExp(`(?<=^${NOT_CHECKED})test/.*`, "gm")) ?? [];
  return { passed, failed, again: failed > 0 ? [text] : [], skipped };
}

/** The end of a run's output, whose last line is `N passed, N failed`. */
export function summaryOf(
  outcomes: readonly Outcome[],
  maySkip: boolean,
): {
  readonly lines: readonly string[];
  readonly passed: number;
  readonly failed: number;
} {
  const sum = (key: "passed" | "failed"): number => outcomes.reduce((n, it) => n + it[key], 0);
  const skipped = [...new Set(outcomes.flatMap((it) => it.skipped ?? []))];
  const passed = sum("passed");
  const failed = sum("failed") + (maySkip ? 0 : skipped.length);
  const again = outcomes.flatMap((it) => it.again);
  const lines = [
    ...(skipped.length > 0 ? ["", ...skipped.map((it) => `${NOT_CHECKED}${it}`)] : []),
    ...(again.length > 0 ? ["", "Again what failed:", ...again] : []),
    ...["", `${passed} passed, ${failed} failed`],
  ];
  return { lines, passed, failed };
}
