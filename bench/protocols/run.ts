/**
 * `npm run bench:protocols -- FOLDER`: CPU time and peak memory of checks of protocols, beside
 * those of another checkout, which must be built, of `--no-reduce`, and of Spin if it is installed.
 * Each figure is one run, so use a quiet machine.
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
  readonly seconds: number;
  readonly megabytes: number;
}

const HERE = resolve(import.meta.dirname, "../..");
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
  "two-phase commit, votes in a Set",
  "two-phase commit, with symmetry",
];
const MODELS: readonly Workload[] = ["ABD", "Viewstamped", "lease", "OR-set", "outbox"];

/** Makes a command print the cost of all its threads, with start-up, as its last line. */
const REPORTER = `
  import { isMainThread } from "node:worker_threads";
  if (isMainThread) process.on("exit", () => {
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

function rowOf(name: string, other: Cost, ours: Cost): string[] {
  const isCut = other.verdict === "limit";
  if (!isCut && other.verdict !== ours.verdict) throw new Error(`${name}: the verdicts differ`);
  const ratio = (of: "seconds" | "megabytes"): string =>
    `${isCut ? "< " : ""}${(ours[of] / other[of]).toFixed(2)}`;
  const figures = [other, ours].flatMap((it) => [it.seconds.toFixed(1), it.megabytes.toFixed(0)]);
  return [name, ours.verdict, ...figures, ratio("seconds"), ratio("megabytes")];
}

function print(title: string, rows: readonly string[][]): void {
  const head = ["", "", "its CPU s", "its MB", "our CPU s", "our MB", "time", "memory"];
  console.log([title, ...tableLines([head, ...rows], { words: 2, isIndented: true })].join("\n"));
}

const [folder, ...others] = process.argv.slice(2);
if (folder === undefined || others.length > 0) {
  console.error("usage: npm run bench:protocols -- FOLDER");
  process.exit(2);
}
console.log(`Node ${process.version}, ${cpus()[0]?.model ?? "unknown"}`);
print(
  "Beside --no-reduce, which is stopped at twice our time:",
  MODELS.map((name) => {
    const ours = workload(HERE, name);
    return rowOf(name, workload(HERE, name, String(2 * ours.seconds)), ours);
  }),
);
print(`Beside ${folder}:`, [
  ...IN_BOTH.map((name) => rowOf(name, workload(resolve(folder), name), workload(HERE, name))),
  rowOf("npm run check", mainCheck(folder), mainCheck(HERE)),
]);
const spin = spinFigures(PARTICIPANTS)?.processorSeconds;
const againstSpin = IN_SPIN.map((name) => {
  const { verdict, seconds } = workload(HERE, name);
  const ratio = spin === undefined ? "" : (seconds / spin).toFixed(2);
  return [name, verdict, spin?.toFixed(1) ?? "not installed", seconds.toFixed(1), ratio];
});
const lines = tableLines([["", "", "its CPU s", "our CPU s", "time"], ...againstSpin], {
  words: 2,
  isIndented: true,
});
console.log([`Beside Spin, with ${PARTICIPANTS} participants:`, ...lines].join("\n"));
