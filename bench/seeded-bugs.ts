/**
 * `npm run bench -- bugs [--seed N] [--seconds S] [--budget S] [BUG...]`: the CPU time in which
 * `kernelProperty` finds each seeded bug that harms safety, without shrinking. Figure 8 comes first
 * and the others in a seeded order, so that the bugs which fit into the budget are a random sample.
 */
import { parseArgs } from "node:util";
import * as fc from "fast-check";
import { randomNumbers } from "../lib/tables/random-numbers.ts";
import {
  type Bug,
  bugNamed,
  bugs,
  KernelViolation,
  kernelProperty,
  kernelWith,
} from "../model-checker/raft/random/testing/index.ts";
import { runDetailsOf } from "../test/tools/run-details.ts";

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: "string", default: "1" },
    seconds: { type: "string", default: "30" },
    budget: { type: "string", default: "Infinity" },
  },
});
const [seed, limit, budget] = [Number(values.seed), Number(values.seconds), Number(values.budget)];
if (!(Number.isInteger(seed) && limit > 0 && budget > 0)) {
  throw new RangeError("--seed takes a whole number, --seconds and --budget positive numbers");
}

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

async function measure(bug: Bug) {
  const property = kernelProperty(await kernelWith(bug), { shrink: false });
  const start = cpuSeconds();
  const interrupt = new fc.PreconditionFailure(true);
  const untilLimit: fc.UniversalPlugin = () => ({
    decorateRun: (run) => (value, context) =>
      cpuSeconds() - start < limit ? run(value, context) : interrupt,
  });
  const parameters = { seed, numRuns: 1e9, plugins: [untilLimit] };
  const { errorInstance: error } = await runDetailsOf(property, parameters);
  if (error !== null && !(error instanceof KernelViolation)) throw error;
  const seconds = cpuSeconds() - start;
  const found = error !== null && seconds <= limit ? error.property : null;
  return { seconds, found, runs: property.coverage().runs };
}

const random = randomNumbers(seed);
const shuffled = bugs
  .filter(({ harms }) => harms === "safety")
  .map((bug) => ({ bug, key: bug.name === "figure-8" ? -1 : random() }))
  .sort((a, b) => a.key - b.key)
  .map(({ bug }) => bug);
const chosen = positionals.length > 0 ? positionals.map(bugNamed) : shuffled;
const times: number[] = [];
const missed: string[] = [];
for (const bug of chosen) {
  if (cpuSeconds() + limit > budget) break;
  const { seconds, found, runs } = await measure(bug);
  if (found === null) missed.push(bug.name);
  else times.push(seconds);
  const figures = `${seconds.toFixed(2).padStart(6)} s ${String(runs).padStart(6)} runs`;
  console.log(`${bug.name.padEnd(38)}${figures}  ${found ?? "NOT FOUND"}`);
}
const median = times.sort((a, b) => a - b)[times.length >> 1] ?? Number.NaN;
console.log(
  `\nSeed ${seed}: tried ${times.length + missed.length} of ${chosen.length} bugs, and found ` +
    `${times.length} within ${limit} CPU seconds each (median ${median.toFixed(2)} s).`,
);
console.log(
  `Not found: ${missed.join(", ") || "none"}. In all ${cpuSeconds().toFixed(0)} CPU seconds.`,
);
