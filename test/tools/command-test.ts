/** Tests that run a command of this project, such as the compiler or the nemesis. */
import { spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { delimiter, join } from "node:path";
import { it } from "vitest";
import { ROOT } from "./root.ts";

/**
 * Kills each process that has `mark` in its environment, and its descendants. A process group
 * would miss the detached children of a command, and Ctrl-C would not reach it.
 */
function killMarked(mark: string): void {
  const options = { encoding: "utf8", maxBuffer: Number.POSITIVE_INFINITY } as const;
  const { stdout } = spawnSync("ps", ["axeww", "-o", "pid=,ppid=,command="], options);
  const rows = [...(stdout ?? "").matchAll(/^ *(\d+) +(\d+) .*/gm)];
  const family = new Set(rows.filter(([line]) => line.includes(mark)).map(([, pid]) => pid));
  for (const member of family) {
    for (const [, pid, parent] of rows) if (parent === member) family.add(pid);
    try {
      process.kill(Number(member), "SIGKILL");
    } catch {
      // The process has ended meanwhile.
    }
  }
}

/**
 * Runs a command until it ends or `signal` aborts, and then kills all that it has started.
 * @throws with the command's output, unless it exits with 0.
 */
export async function runCommand(line: string, signal: AbortSignal): Promise<void> {
  const [program = "", ...words] = line.split(" ");
  const mark = `COMMAND_${randomUUID().replaceAll("-", "")}`;
  const PATH = `${join(ROOT, "node_modules/.bin")}${delimiter}${process.env["PATH"]}`;
  const env = { ...process.env, PATH, [mark]: "1" };
  const child = spawn(program, words, { cwd: ROOT, env, stdio: ["ignore", "pipe", "pipe"] });
  const output: Buffer[] = [];
  child.stdout.on("data", (piece) => output.push(piece));
  child.stderr.on("data", (piece) => output.push(piece));
  child.on("exit", () => killMarked(mark));
  signal.addEventListener("abort", () => {
    console.log(`\`${line}\` was stopped after this output:\n${Buffer.concat(output)}`);
    killMarked(mark);
    child.kill("SIGKILL");
  });
  const [code, killedBy] = await once(child, "close");
  if (code === 0) return;
  throw new Error(`\`${line}\` ended with ${code ?? killedBy}:\n${Buffer.concat(output)}`);
}

/** Declares a test that passes if the command exits with 0. */
export function testCommand(name: string, line: string): void {
  it(name, ({ signal }) => runCommand(line, signal));
}
