/** Timing: warm up, then several rounds of which the median counts. */
import { spawnSync } from "node:child_process";

/** Runs `count` iterations. Its result is kept, so that nothing is optimised away. */
export type Work = (count: number) => unknown;

const ROUNDS = 9;
let kept: unknown;

export function median(numbers: readonly number[]): number {
  const sorted = [...numbers].sort((a, b) => a - b);
  const middle = sorted.length >> 1;
  const [low, high] = [sorted[Math.ceil(sorted.length / 2) - 1], sorted[middle]];
  return ((low ?? Number.NaN) + (high ?? Number.NaN)) / 2;
}

/** Nanoseconds that one of `count` takes. */
function nanosecondsEach(work: Work, count: number): number {
  const started = process.hrtime.bigint();
  kept = work(count);
  return Number(process.hrtime.bigint() - started) / count;
}

/**
 * Nanoseconds an operation, for each of `works`: the median of rounds that take turns, so that
 * a busy moment of the machine hits all of them alike.
 */
export function nanoseconds(works: readonly Work[], count: number): readonly number[] {
  for (let i = 0; i < 3; i++) for (const work of works) nanosecondsEach(work, count);
  const rounds = works.map((): number[] => []);
  for (let round = 0; round < ROUNDS; round++) {
    for (const [i, work] of works.entries()) rounds[i]?.push(nanosecondsEach(work, count));
  }
  return rounds.map(median);
}

export interface TimedRun {
  readonly stdout: string;
  readonly seconds: number;
  /** User and system time of all threads. */
  readonly processorSeconds: number;
}

/** The whole run of a command in `cwd`. @throws Error unless it exits with 0. */
export function timedRun(tool: string, cwd: string, command: readonly string[]): TimedRun {
  const started = performance.now();
  // Only a shell tells the processor time of what it starts.
  const script = `TIMEFORMAT="%U %S"; time "$@"`;
  const run = spawnSync("bash", ["-c", script, "bash", ...command], { cwd, encoding: "utf8" });
  const seconds = (performance.now() - started) / 1000;
  if (run.status !== 0) throw new Error(`${tool} fails: ${run.stdout}${run.stderr}`);
  const times = run.stderr.trim().split("\n").at(-1)?.split(" ") ?? [];
  const processorSeconds = times.reduce((sum, time) => sum + Number(time), 0);
  return { stdout: run.stdout, seconds, processorSeconds };
}

/** What was kept, so that it counts as used. */
export function lastKept(): unknown {
  return kept;
}
