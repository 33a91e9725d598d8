/** The outcome of each step of a test run, and steps that run a command. */
import { spawn, spawnSync } from "node:child_process";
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

/** The process `root` and all that descend from it. Without `ps`, as on Windows, only `root`. */
function familyOf(root: number): readonly number[] {
  const { stdout } = spawnSync("ps", ["-A", "-o", "pid=,ppid="], { encoding: "utf8" });
  const rows = [...(stdout ?? "").matchAll(/(\d+) +(\d+)/g)];
  const family = [root];
  for (const parent of family) {
    family.push(...rows.filter((it) => Number(it[2]) === parent).map((it) => Number(it[1])));
  }
  return family;
}

/** A command has no process group of its own, because Ctrl-C would then not reach it. */
function killFamily(root: number): void {
  for (const pid of familyOf(root)) {
    try {
      process.kill(pid, "SIGKILL");
    } catch {
      // It has ended meanwhile.
    }
  }
}

/**
 * Runs a command of this project in its root folder, to its end. `show` gets what it prints. After
 * `minutes`, the command is killed with all that it has started, and has failed.
 */
export function finish(
  text: string,
  minutes: number,
  show: (piece: string) => void,
): Promise<Finished> {
  const path = `${join(ROOT, "node_modules/.bin")}${delimiter}${process.env["PATH"] ?? ""}`;
  const [program = "", ...words] = text.split(" ");
  return new Promise((resolve) => {
    // Tests that ran before have set this, and cached code changes the coverage.
    const env = { ...process.env, PATH: path, NODE_COMPILE_CACHE: undefined };
    const child = spawn(program, words, { cwd: ROOT, env, stdio: ["ignore", "pipe", "pipe"] });
    let stdout = "";
    const end = (code: number): void => {
      clearTimeout(deadline);
      resolve({ code, stdout });
    };
    const deadline = setTimeout(() => {
      show(`\nStopped: \`${text}\` has not ended within ${minutes} minutes.\n`);
      const isRunning = child.exitCode === null && child.signalCode === null;
      if (isRunning && child.pid !== undefined) killFamily(child.pid);
      // An orphan of the command may still hold these open.
      child.stdout.destroy();
      child.stderr.destroy();
      end(1);
    }, minutes * 60_000);
    child.stdout.setEncoding("utf8").on("data", (piece: string) => {
      show(piece);
      stdout += piece;
    });
    child.stderr.setEncoding("utf8").on("data", show);
    child.on("error", (error) => {
      show(`${error.message}\n`);
      end(1);
    });
    child.on("close", (code) => end(code ?? 1));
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
