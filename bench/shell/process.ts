/** The child processes and temporary directories of a run, and their clean-up. */
import { type ChildProcess, type SpawnOptions, spawn, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** The magic number of a file system in memory, by statfs(2). */
const TMPFS = 0x01021994;

const running = new Set<ChildProcess>();
const directories = new Set<string>();
const closers: (() => unknown)[] = [];
let isEnding = false;

export function isInstalled(command: string): boolean {
  return spawnSync(command, ["--version"], { stdio: "ignore" }).error === undefined;
}

/** Starts a process that `cleanUp` ends. */
export function start(
  command: string,
  words: readonly string[],
  options: SpawnOptions,
): ChildProcess {
  const child = spawn(command, words, options);
  running.add(child);
  child.once("close", () => running.delete(child));
  return child;
}

/** A new directory in `parent`, or on a disk: in the temporary folder, or here if that is a tmpfs. */
export function makeTempDirectory(parent?: string): string {
  const isMemory = statfsSync(tmpdir()).type === TMPFS;
  const onDisk = isMemory ? process.cwd() : tmpdir();
  const directory = mkdtempSync(join(parent ?? onDisk, "quorate-bench-"));
  directories.add(directory);
  return directory;
}

export function atCleanUp(close: () => unknown): void {
  closers.push(close);
}

/** Asks all processes to end, waits until they have, and removes what they wrote. */
export async function cleanUp(): Promise<void> {
  isEnding = true;
  for (const close of closers.splice(0)) await close();
  // One that was about to be started again may still join.
  while (running.size > 0) {
    const ends = [...running].map((child) => {
      child.kill("SIGTERM");
      return new Promise((done) => child.once("close", done));
    });
    await Promise.all(ends);
  }
  for (const directory of directories) rmSync(directory, { recursive: true, force: true });
  directories.clear();
  isEnding = false;
}

/** Ends the run because a cluster cannot go on: figures of what is left would mislead. */
export function giveUp(reason: string): void {
  if (isEnding) return;
  console.error(reason);
  void cleanUp().then(() => process.exit(1));
}

/** Memory that a process holds (VmRSS of proc(5)), or its peak (VmHWM), in bytes. */
export function residentBytes(pid: number, field: "VmRSS" | "VmHWM" = "VmRSS"): number {
  const text = readFileSync(`/proc/${pid}/status`, "utf8");
  const kilobytes = new RegExp(`^${field}:\\s+(\\d+) kB$`, "m").exec(text)?.[1];
  if (kilobytes === undefined) throw new Error(`/proc/${pid}/status has no ${field}`);
  return Number(kilobytes) * 1024;
}

/** Processor time that a process has used (proc(5), in ticks of 10 ms), in microseconds. */
export function processorMicros(pid: number): number {
  const text = readFileSync(`/proc/${pid}/stat`, "utf8");
  const [user, system] = text
    .slice(text.lastIndexOf(")") + 2)
    .split(" ")
    .slice(11, 13);
  return (Number(user) + Number(system)) * 10_000;
}
