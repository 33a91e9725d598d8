/**
 * `npm run bench -- deep-bugs FOLDER [NAME...]`: how often the random runs of `--random` find deep
 * bugs, here and in another checkout. Each search has a process, a seed and a budget of CPU time.
 * The two sides take turns, because a machine's speed drifts.
 */
import { execFileSync } from "node:child_process";
import { cpus } from "node:os";
import { join, resolve } from "node:path";
import { BUGS } from "./bugs.ts";

const HERE = resolve(import.meta.dirname, "../..");
const SEEDS = [1, 2, 3, 4, 5];
const CPU_SECONDS = 10;

/** The CPU seconds up to the shrunk and replayed counterexample; null if there is none. */
function search(root: string, name: string, seed: number): number | null {
  const args = [join(import.meta.dirname, "search.ts"), root, name, `${seed}`, `${CPU_SECONDS}`];
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" }));
}

function summary(searches: readonly (number | null)[]): string {
  const finds = searches.filter((it) => it !== null).length;
  const times = searches.map((it) => it?.toFixed(1) ?? "-");
  return `${finds} of ${searches.length} (${times.join(", ")})`;
}

const [folder, ...given] = process.argv.slice(2);
const known = Object.keys(BUGS);
if (folder === undefined || given.some((it) => !known.includes(it))) {
  console.error(`usage: npm run bench -- deep-bugs FOLDER [NAME...]\nnames: ${known.join(" ")}`);
  process.exit(2);
}
console.log(`Node ${process.version}, ${cpus()[0]?.model ?? "unknown"}`);
console.log(`Searches of ${CPU_SECONDS} CPU seconds that find the bug, and their CPU seconds:`);
for (const name of given.length > 0 ? given : known) {
  const pairs = SEEDS.map((seed) => ({
    its: search(resolve(folder), name, seed),
    ours: search(HERE, name, seed),
  }));
  const [its, ours] = [pairs.map((it) => it.its), pairs.map((it) => it.ours)];
  console.log(`  ${name}: ${folder} ${summary(its)}, here ${summary(ours)}`);
}
