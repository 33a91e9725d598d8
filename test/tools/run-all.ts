/**
 * `npm test`, `npm run test:all` and `npm run test:nightly`: see CONTRIBUTING.md. The last line
 * says `N passed, N failed`; the exit code is 1 if anything failed or nothing ran.
 */
import { randomInt } from "node:crypto";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { inspect, parseArgs } from "node:util";
import { filesOfPart, NIGHTLY_PARTS, NIGHTLY_STEPS, type NightlyStep } from "./nightly-parts.ts";
import { finish, type Outcome, outcomeOfCommand } from "./outcome.ts";
import { type FileReport, runTests } from "./run-tests.ts";
import { filesNamed, type Tier } from "./tiers.ts";

/** One thing to run. It gives `show` its progress; test files that it ran are added to `files`. */
interface Step {
  readonly name: string;
  readonly run: (files: FileReport[], show: (piece: string) => void) => Promise<Outcome>;
  /** Steps that run meanwhile, one after the other, so that no core is idle. */
  readonly beside?: readonly Step[];
}

const HOW = `npm test                     minutes: before every commit
npm run test:all             half an hour: the slow tests, with samples of their long tables
npm run test:nightly         hours: everything, with *.nightly.test.ts

After --:
  FILE       only this test file, whatever its tier
  FOLDER     only the command's test files in this folder
  --seed N   draw the same samples as a run that printed this seed
  --part P   only this part of test:nightly: ${NIGHTLY_PARTS.map(({ name }) => name).join(", ")}
`;

/** A command of this project; its samples are drawn by `seed` if there is one. */
function command(name: string, text: string, seed?: string): Step {
  const again = `${seed === undefined ? "" : `QUORATE_SEED=${seed} `}npx ${text}`;
  const variables = seed === undefined ? {} : { QUORATE_SEED: seed };
  return {
    name,
    run: async (_, show) => outcomeOfCommand(again, await finish(text, variables, show)),
  };
}

function tests(name: string, paths: readonly string[], workers?: number): Step {
  return {
    name,
    run: async (files) => {
      const ran = await runTests(paths, workers);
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
  /\/(?:prover\/proof|matrix-even)\.slow/,
  /^test\/(?:e2e|service|shell|recipes)\b/,
  /\/(?:catalog|random|prover|tla-checker|tla|site|compatibility|explorer|examples|engine)\//,
  /^test\/(?:simulator|spec)\//,
  /./,
];

function filesOf(tier: Tier): readonly string[] {
  const rank = (file: string): number => ORDER.findIndex((it) => it.test(file));
  return filesNamed("test/", [tier]).toSorted((a, b) => rank(a) - rank(b));
}

/** With the compiler's record of the last run, it checks only what a change can have affected. */
function types(name: string, folder: string): Step {
  const record = join("node_modules/.cache/types", folder, "tsconfig.tsbuildinfo");
  const config = join(folder, "tsconfig.json");
  // Each further thread would work out the types that the files share once more.
  return command(
    name,
    `tsc -p ${config} --singleThreaded --incremental --tsBuildInfoFile ${record}`,
  );
}

const quick: readonly Step[] = [
  {
    ...tests("tests", filesOf("quick")),
    beside: [
      types("types", "."),
      types("types of the kernel alone", "kernel"),
      types("types of the host core alone", "host"),
      types("types of the explorer", "explorer"),
      command("lint", "biome check --error-on-warnings ."),
      command("exhaustive check", "node cli/main.ts check"),
    ],
  },
];
/** The tests of kernel and spec, and runs of clusters: only these reach what must be reachable. */
const COVERING = [
  "test/kernel",
  "test/spec",
  "test/state-machine",
  "test/scripts",
  "test/model-checker/raft/random/adversary",
];
/** Only these folders have a threshold. `npm run coverage` reports on the whole product. */
const THRESHOLD = "--check-coverage --include=kernel --include=spec";
const slow: readonly Step[] = [
  command(
    "coverage of kernel and spec",
    `c8 ${THRESHOLD} vitest run --project quick --reporter dot ${COVERING.join(" ")}`,
    // A fixed seed, so that the coverage is reproducible.
    "1",
  ),
  // The tests of real servers mostly wait, so one more worker keeps every core busy.
  tests("slow tests", filesOf("slow"), availableParallelism() + 1),
];
const NAMED: Readonly<Record<NightlyStep, readonly Step[]>> = {
  quick,
  slow,
  coverage: [command("coverage of the product", "npm run coverage")],
  "every scope": [command("every scope", "node cli/main.ts check --all")],
};

function nightlySteps(names: readonly NightlyStep[], files: readonly string[]): readonly Step[] {
  const steps = names.flatMap((name) => NAMED[name]);
  return files.length === 0 ? steps : [...steps, tests("nightly tests", files)];
}

const nightly = nightlySteps(NIGHTLY_STEPS, filesOf("nightly"));
/** What each command runs if it is given no path, and the tiers that it looks at in a folder. */
const COMMANDS = new Map<string, { steps: readonly Step[]; tiers: readonly Tier[] }>([
  ["quick", { steps: quick, tiers: ["quick"] }],
  ["all", { steps: slow, tiers: ["slow"] }],
  ["nightly", { steps: nightly, tiers: ["quick", "slow", "nightly"] }],
]);

/** @throws if a path names no test file: a typo must not pass. */
function stepsFor(words: readonly string[]): readonly Step[] {
  const [first = "", ...paths] = words;
  const chosen = COMMANDS.get(first);
  if (chosen === undefined) return stepsFor(["quick", ...words]);
  if (paths.length === 0) return chosen.steps;
  const files = paths.flatMap((path) => {
    const named = filesNamed(path, chosen.tiers);
    if (named.length === 0) throw new Error(`${path} names no ${chosen.tiers.join(" or ")} test`);
    return named;
  });
  return [tests("tests", [...new Set(files)])];
}

function stepsOfPart(name: string, words: readonly string[]): readonly Step[] {
  if (words.join() !== "nightly") throw new Error("--part needs test:nightly, and takes no path");
  const part = NIGHTLY_PARTS.find((it) => it.name === name);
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
  const outcome = await run(files, show).catch((error: unknown): Outcome => {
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

async function main(): Promise<number> {
  const options = {
    seed: { type: "string" },
    part: { type: "string" },
    help: { type: "boolean" },
  } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const seed = Number(values.seed ?? process.env["QUORATE_SEED"] ?? randomInt(2 ** 31));
  if (values.help) console.log(HOW);
  if (values.help) return 0;
  if (!Number.isSafeInteger(seed)) throw new Error("the seed must be a whole number");
  const steps =
    values.part === undefined ? stepsFor(positionals) : stepsOfPart(values.part, positionals);
  process.env["QUORATE_SEED"] = String(seed);
  // See `ci-sample.ts`.
  process.env["QUORATE_SAMPLE"] = steps === slow ? "1" : "0";
  console.log(`seed ${seed}: --seed ${seed} draws the same samples`);
  const files: FileReport[] = [];
  const outcomes = await runSteps(steps, files, (piece) => process.stdout.write(piece));
  printSeconds(files);
  const again = outcomes.flatMap((outcome) => outcome.again);
  if (again.length > 0) console.log(["\nAgain what failed:", ...again].join("\n"));
  const sum = (key: "passed" | "failed"): number => outcomes.reduce((n, it) => n + it[key], 0);
  const [passed, failed] = [sum("passed"), sum("failed")];
  console.log(`\n${passed} passed, ${failed} failed`);
  return failed > 0 || passed === 0 ? 1 : 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(`${error instanceof Error ? error.message : error}\n${HOW}`);
  process.exitCode = 2;
}
