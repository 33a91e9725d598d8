/**
 * `npm test`, `test:ci`, `test:all` and `test:nightly`: see CONTRIBUTING.md. The last line says
 * `N passed, N failed`; the exit code is 1 if anything failed or nothing ran.
 */
import { randomInt } from "node:crypto";
import { availableParallelism } from "node:os";
import { inspect, parseArgs } from "node:util";
import { sha256 } from "../../cli/common/package-files.ts";
import { filesInCi } from "./groups.ts";
import { filesOfPart, NIGHTLY_PARTS, NIGHTLY_STEPS, type NightlyStep } from "./nightly-parts.ts";
import { type Outcome, summaryOf } from "./outcome.ts";
import { COVERAGE, EVERY_SCOPE, QUICK_COMMANDS } from "./pieces.ts";
import { type FileReport, runTests } from "./run-tests.ts";
import { chooseSeed } from "./seed.ts";
import { filesNamed, type Tier } from "./tiers.ts";

/** One thing to run. It gives `show` its progress; test files that it ran are added to `files`. */
interface Step {
  readonly name: string;
  readonly run: (show: (piece: string) => void, files: FileReport[]) => Promise<Outcome>;
  /** Steps that run meanwhile, one after the other, so that no core is idle. */
  readonly beside?: readonly Step[];
}

const HOW = `npm test                     minutes: before every commit
npm run test:ci              the slow tests that CI runs on every push
npm run test:all             all slow tests, and the coverage of kernel and spec
npm run test:nightly         hours: everything, with a new seed
For test:changed and test:release, see their own --help.

After --:
  FILE       only this test file, whatever its tier
  FOLDER     only the command's test files in this folder
  --seed N   the seed of random inputs; 1 unless given, but test:nightly draws one
  --part P   only this part of test:nightly: ${NIGHTLY_PARTS.map(({ name }) => name).join(", ")}
`;

function tests(name: string, paths: readonly string[], maxWorkers?: number): Step {
  return {
    name,
    run: async (_, files) => {
      const ran = await runTests(paths, maxWorkers === undefined ? {} : { maxWorkers });
      files.push(...ran.files);
      return ran.outcome;
    },
  };
}

/**
 * The order of files, so that no core is idle: two of the longest, beside them those that mostly
 * wait for real servers, then the other long ones.
 */
const ORDER = [
  /\/(?:prover\/proof|matrix)\.slow/,
  /^test\/(?:e2e|service|shell|recipes)\b/,
  /\/(?:catalog|random|prover|tla-checker|tla|site|compatibility|explorer|examples|engine)\//,
  /^test\/(?:simulator|spec)\//,
  /./,
];

function filesOf(tier: Tier): readonly string[] {
  const rank = (file: string): number => ORDER.findIndex((it) => it.test(file));
  return filesNamed("test/", [tier]).toSorted((a, b) => rank(a) - rank(b));
}

/** The tests of real servers mostly wait, so one more worker keeps every core busy. */
const WORKERS = availableParallelism() + 1;

const quick: readonly Step[] = [{ ...tests("tests", filesOf("quick")), beside: QUICK_COMMANDS }];
const slow: readonly Step[] = [tests("slow tests", filesOf("slow"), WORKERS)];
const NAMED: Readonly<Record<NightlyStep, readonly Step[]>> = {
  quick,
  slow,
  coverage: [COVERAGE],
  "every scope": [EVERY_SCOPE],
};

function nightlySteps(names: readonly NightlyStep[], files: readonly string[]): readonly Step[] {
  const steps = names.flatMap((name) => NAMED[name]);
  return files.length === 0 ? steps : [...steps, tests("nightly tests", files)];
}

const nightly = nightlySteps(NIGHTLY_STEPS, filesOf("nightly"));
/** What each command runs if it is given no path, and the tiers that it looks at in a folder. */
const COMMANDS = new Map<string, { steps: readonly Step[]; tiers: readonly Tier[] }>([
  ["quick", { steps: quick, tiers: ["quick"] }],
  ["ci", { steps: [tests("the slow tests of CI", filesInCi(), WORKERS)], tiers: ["slow"] }],
  ["all", { steps: [COVERAGE, ...slow], tiers: ["slow"] }],
  ["nightly", { steps: nightly, tiers: ["quick", "slow", "nightly"] }],
]);

/** @throws if a path names no test file: a typo must not pass. */
function stepsFor(words: readonly string[]): readonly Step[] {
  const [first = "", ...paths] = words;
  const chosen = COMMANDS.get(first);
  if (chosen === undefined) return stepsFor(["quick", ...words]);
  if (paths.length === 0) return chosen.steps;
  const files = paths.flatMap((path) => {
    const all = filesNamed(path, chosen.tiers);
    const isCiFolder = first === "ci" && !path.endsWith(".ts");
    const named = isCiFolder ? filesInCi().filter((file) => all.includes(file)) : all;
    if (named.length === 0) throw new Error(`${path} names no test of this command`);
    return named;
  });
  return [tests("tests", [...new Set(files)])];
}

function stepsOfPart(name: string, words: readonly string[]): readonly Step[] {
  if (words.join() !== "nightly") throw new Error("--part needs test:nightly, and takes no path");
  const part = NIGHTLY_PARTS.find((it) => it.name === name);
  if (name === "harmless") throw new Error("this part is now a command: npm run harmless");
  if (part === undefined) throw new Error(`there is no part ${name}`);
  return nightlySteps(part.steps ?? [], filesOfPart(part));
}

/** Runs a step; one that throws has failed. */
async function runStep(
  { name, run }: Step,
  files: FileReport[],
  show: (piece: string) => void,
): Promise<Outcome> {
  show(`\n--- ${name}\n`);
  const started = performance.now();
  const outcome = await run(show, files).catch((error: unknown): Outcome => {
    show(`${inspect(error)}\n`);
    return { passed: 0, failed: 1, again: [] };
  });
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  show(`--- ${name}: ${outcome.failed > 0 ? "FAILED" : "ok"}, ${seconds} s\n`);
  return outcome;
}

/** Runs steps in order. What runs beside a step is shown after it. */
async function runSteps(
  steps: readonly Step[],
  files: FileReport[],
  show: (piece: string) => void,
): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  for (const step of steps) {
    const held: string[] = [];
    const beside = runSteps(step.beside ?? [], files, (piece) => held.push(piece));
    outcomes.push(await runStep(step, files, show), ...(await beside));
    show(held.join(""));
  }
  return outcomes;
}

/** The slowest come last, where the eye falls. */
function printSeconds(files: readonly FileReport[]): void {
  if (files.length > 0) console.log("\nThe seconds of each test file:");
  for (const { file, seconds } of files.toSorted((a, b) => a.seconds - b.seconds))
    console.log(`${seconds.toFixed(1).padStart(7)} s  ${file}`);
}

/** Two runs with the same digest had the same tests. */
function printDigest(files: readonly FileReport[]): void {
  const all = files.flatMap(({ file, names }) => names.map((name) => `${file} > ${name}`)).sort();
  const digest = sha256(all.join("\n")).slice(0, 12);
  if (all.length > 0)
    console.log(`\nThe digest of the names of these ${all.length} tests: ${digest}`);
}

async function main(): Promise<number> {
  const options = {
    seed: { type: "string" },
    part: { type: "string" },
    help: { type: "boolean" },
  } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  if (values.help) console.log(HOW);
  if (values.help) return 0;
  const seed = chooseSeed(values.seed, positionals[0] === "nightly" ? randomInt(2 ** 31) : 1);
  const steps =
    values.part === undefined ? stepsFor(positionals) : stepsOfPart(values.part, positionals);
  console.log(`seed ${seed}: --seed ${seed} draws the same inputs`);
  const files: FileReport[] = [];
  const outcomes = await runSteps(steps, files, (piece) => process.stdout.write(piece));
  printSeconds(files);
  printDigest(files);
  const { lines, passed, failed } = summaryOf(outcomes);
  console.log(lines.join("\n"));
  return failed > 0 || passed === 0 ? 1 : 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(`${error instanceof Error ? error.message : error}\n${HOW}`);
  process.exitCode = 2;
}
