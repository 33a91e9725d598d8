/**
 * `node test/tools/random-pauses.ts COMMAND...` (Linux): runs a command whose processes pause now
 * and then, one by one or all at once, as they do on a busy machine. A test that fails so, and not
 * otherwise, takes a time for an event. Its exit code is that of the command.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { setTimeout as wait } from "node:timers/promises";

/** The longest pause, and the longest time between two, in milliseconds. */
const [STANDS_MS, RUNS_MS] = [4_000, 1_000];

/** The processes that came from `root`, itself left out, but for those that pause already. */
function runningBelow(root: number): readonly number[] {
  const parents = new Map<number, number>();
  const still = new Set<number>();
  for (const name of readdirSync("/proc").filter((it) => /^\d+$/.test(it))) {
    try {
      const text = readFileSync(`/proc/${name}/stat`, "utf8");
      const [state, parent] = text.slice(text.lastIndexOf(")") + 2).split(" ");
      parents.set(Number(name), Number(parent));
      if (state === "T") still.add(Number(name));
    } catch {
      // It has ended.
    }
  }
  const isBelow = (pid: number | undefined): boolean =>
    pid !== undefined && (parents.get(pid) === root || isBelow(parents.get(pid)));
  return [...parents.keys()].filter((pid) => isBelow(pid) && !still.has(pid));
}

function send(signal: NodeJS.Signals, pids: readonly number[]): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch {
      // It has ended.
    }
  }
}

const [program = "", ...words] = process.argv.slice(2);
const child = spawn(program, words, { stdio: "inherit" });
const closed = once(child, "close").then(([code]) => Number(code ?? 1));
while (child.exitCode === null && child.signalCode === null) {
  await wait(Math.random() * RUNS_MS);
  const all = runningBelow(process.pid);
  const chosen = Math.random() < 0.5 ? all : all.filter(() => Math.random() < 0.3);
  send("SIGSTOP", chosen);
  await wait(Math.random() ** 2 * STANDS_MS);
  send("SIGCONT", chosen);
}
process.exitCode = await closed;
