/**
 * `npm run bench -- protocols FOLDER`: CPU time and peak memory of checks of protocols, beside
 * those of another checkout, which must be built, of `--no-reduce`, and of Spin if it is installed.
 * Each figure is the median of three runs, in which the two sides take turns. Use a quiet machine.
 */
import { execFileSync } from "node:child_process";
import { cpus } from "node:os";
import { join, resolve } from "node:path";
import { tableLines } from "../../cli/common/table.ts";
import { spinFigures } from "../spin.ts";
import { PARTICIPANTS } from "../two-phase-commit.ts";
import type { Workload } from "./workload.ts";

interface Cost {
  readonly verdict: string;
  /** Of an exhaustive check of a protocol. */
  readonly strength?: string | null;
  /** Of random runs. */
  readonly steps?: number;
  readonly seconds: number;
  readonly megabytes: number;
}

const HERE = resolve(import.meta.dirname, "../..");
const ROUNDS = 3;
const IN_BOTH: readonly Workload[] = [
  "ABD",
  "Paxos",
  "Multi-Paxos",
  "Multi-Paxos, no duplicates",
  "PBFT",
  "lease",
  "OR-set",
  "outbox",
];
const IN_SPIN: readonly Workload[] = [
  "a record with all its keys",
  "a sorted Set",
  "a sorted Set, without symmetry",
  "a record in any order",
  "a Set in any order",
];
const MODELS: readonly Workload[] = ["ABD", "Viewstamped", "lease", "OR-set", "outbox"];

/** Makes a checker, but not its supervisor, print the cost of all its threads as its last line. */
const REPORTER = `
  import { isMainThread } from "node:worker_threads";
  if (isMainThread && process.env.QUORATE_SUPERVISOR) process.on("exit", () => {
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
    const seconds = (userCPUTime + systemCPUTime) / 1e6;
    console.log(JSON.stringify({ verdict: "exhausted", seconds, megabytes: maxRSS / 1024 }));
  });`;

/** @throws Error unless the program exits with 0. */
function costOf(cwd: string, ...args: readonly string[]): Cost {
  const output = execFileSync(process.execPath, args, { cwd, encoding: "utf8", stdio: "pipe" });
  return JSON.parse(output.trim().split("\n").at(-1) ?? "");
}

function workload(...args: readonly string[]): Cost {
  return costOf(HERE, join(import.meta.dirname, "workload.ts"), ...args);
}

function mainCheck(root: string): Cost {
  const reporter = `data:text/javascript,${encodeURIComponent(REPORTER)}`;
  return costOf(root, "--import", reporter, "cli/main.ts", "check");
}

/** Its memory is not measured. Its time is NaN if Spin is not installed. */
function spinCost(): Cost {
  const seconds = spinFigures(PARTICIPANTS)?.processorSeconds ?? Number.NaN;
  return { verdict: "exhausted", seconds, megabytes: Number.NaN };
}

/** The runs of median time. The sides take turns, because a machine's speed drifts. */
function medians(other: () => Cost, ours: () => Cost): readonly [Cost, Cost] {
  const rounds = Array.from({ length: ROUNDS }, () => [other(), ours()] as const);
  const medianOf = (side: 0 | 1): Cost =>
    rounds.map((it) => it[side]).sort((a, b) => a.seconds - b.seconds)[ROUNDS >> 1] as Cost;
  return [medianOf(0), medianOf(1)];
}

function rowOf(name: string, runOther: () => Cost, runOurs: () => Cost): string[] {
  const [other, ours] = medians(runOther, runOurs);
  const isCut = other.verdict === "limit";
  if (!isCut && other.verdict !== ours.verdict) throw new Error(`${name}: the verdicts differ`);
  const ratio = (of: "seconds" | "megabytes"): string =>
    `${isCut ? "< " : ""}${(ours[of] / other[of]).toFixed(2)}`;
  const figures = [other, ours].flatMap((it) => [it.seconds.toFixed(1), it.megabytes.toFixed(0)]);
  return [name, ours.strength ?? ours.verdict, ...figures, ratio("seconds"), ratio("megabytes")];
}

function print(title: string, rows: readonly string[][]): void {
  const head = ["", "", "its CPU s", "its MB", "our CPU s", "our MB", "time", "memory"];
  console.log([title, ...tableLines([head, ...rows], { words: 2, isIndented: true })].join("\n"));
}

const [folder, ...others] = process.argv.slice(2);
if (folder === undefined || others.length > 0) {
  console.error("usage: npm run bench -- protocols FOLDER");
  process.exit(2);
}
console.log(`Node ${process.version}, ${cpus()[0]?.model ?? "unknown"}`);
print(
  "Beside --no-reduce, which is stopped at twice our time:",
  MODELS.map((name) => {
    const ours = (): Cost => workload(HERE, name);
    const limit = String(2 * ours().seconds);
    return rowOf(name, () => workload(HERE, name, limit), ours);
  }),
);
print(`Beside ${folder}:`, [
  ...IN_BOTH.map((name) =>
    rowOf(
      name,
      () => workload(resolve(folder), name),
      () => workload(HERE, name),
    ),
  ),
  rowOf(
    "npm run check",
    () => mainCheck(folder),
    () => mainCheck(HERE),
  ),
]);
const randomRuns = (root: string): Cost =>
  costOf(HERE, join(import.meta.dirname, "random-workload.ts"), root);
const [itsRate = 0, ourRate = 0] = medians(
  () => randomRuns(resolve(folder)),
  () => randomRuns(HERE),
).map(({ steps = 0, seconds }) => Math.round(steps / seconds));
const times = (ourRate / itsRate).toFixed(1);
console.log(`Random runs of Raft: ${ourRate} steps a CPU second, ${times} times its ${itsRate}`);
const againstSpin = IN_SPIN.map((name) => {
  const [spin, ours] = medians(spinCost, () => workload(HERE, name));
  const [verdict, seconds] = [ours.strength ?? ours.verdict, ours.seconds];
  if (Number.isNaN(spin.seconds)) return [name, verdict, "not installed", seconds.toFixed(1), ""];
  const ratio = (seconds / spin.seconds).toFixed(2);
  return [name, verdict, spin.seconds.toFixed(1), seconds.toFixed(1), ratio];
});
const lines = tableLines([["", "", "its CPU s", "our CPU s", "time"], ...againstSpin], {
  words: 2,
  isIndented: true,
});
console.log(
  [`Beside Spin, two-phase commit of ${PARTICIPANTS} with votes in:`, ...lines].join("\n"),
);
