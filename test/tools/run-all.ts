/**
 * `npm test`, `npm run test:all` and `npm run test:nightly`: see CONTRIBUTING.md. The last line
 * says `N passed, N failed`; the exit code is 1 if anything failed or nothing ran.
 */
import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { finish, type Outcome, outcomeOfCommand } from "./outcome.ts";
import { type FileReport, runTests } from "./run-tests.ts";

/** One thing to run. It prints its progress; test files that it ran are added to `files`. */
interface Step {
  readonly name: string;
  readonly run: (files: FileReport[]) => Promise<Outcome>;
}

const SLOWEST = 10;
const HOW = `npm test [-- --seed N]       minutes: before every commit
npm run test:all             half an hour: what npm test leaves out
npm run test:nightly         hours: everything, with *.nightly.test.ts

  --seed N   draw the same samples as a run that printed this seed
`;

/** A command of this project; its samples are drawn by `seed` if there is one. */
function command(name: string, text: string, seed?: string): Step {
  const again = `${seed === undefined ? "" : `QUORATE_SEED=${seed} `}npx ${text}`;
  const variables = seed === undefined ? {} : { QUORATE_SEED: seed };
  return { name, run: async () => outcomeOfCommand(again, await finish(text, variables)) };
}

/** Test files by their names: see `vitest.config.ts`. */
function tests(name: string, ...projects: readonly string[]): Step {
  return {
    name,
    run: async (files) => {
      const ran = await runTests(projects);
      files.push(...ran.files);
      return ran.outcome;
    },
  };
}

const quick: readonly Step[] = [
  command("types", "tsc -p tsconfig.json"),
  command("types of the kernel alone", "tsc -p kernel/tsconfig.json"),
  command("types of the explorer", "tsc -p explorer/tsconfig.json"),
  command("lint", "biome check --error-on-warnings ."),
  tests("tests", "quick", "tla"),
  command("exhaustive check", "node cli/main.ts check"),
];
/** The tests of kernel and spec, and runs of clusters: only these reach what must be reachable. */
const COVERING = [
  "test/kernel",
  "test/spec",
  "test/state-machine",
  "test/scripts",
  "test/model-checker/raft/adversary",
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
  tests("slow tests", "slow"),
];
const TIERS: Readonly<Record<string, readonly Step[]>> = {
  quick,
  all: slow,
  nightly: [
    ...quick,
    ...slow,
    command("coverage of the product", "npm run coverage"),
    tests("nightly tests", "nightly"),
    command("every scope", "node cli/main.ts check --all"),
  ],
};

/** Runs a step; one that throws has failed. */
async function runStep({ name, run }: Step, files: FileReport[]): Promise<Outcome> {
  console.log(`\n--- ${name}`);
  const started = performance.now();
  const outcome = await run(files).catch((error: unknown): Outcome => {
    console.error(error);
    return { passed: 0, failed: 1, again: [] };
  });
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  console.log(`--- ${name}: ${outcome.failed > 0 ? "FAILED" : "ok"}, ${seconds} s`);
  return outcome;
}

function printSlowest(files: readonly FileReport[]): void {
  const slowest = files.toSorted((a, b) => b.seconds - a.seconds).slice(0, SLOWEST);
  if (slowest.length > 0) console.log("\nThe slowest test files:");
  for (const { file, seconds } of slowest)
    console.log(`${seconds.toFixed(1).padStart(7)} s  ${file}`);
}

async function main(): Promise<number> {
  const options = { seed: { type: "string" }, help: { type: "boolean" } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const steps = TIERS[positionals[0] ?? "quick"];
  const seed = Number(values.seed ?? process.env["QUORATE_SEED"] ?? randomInt(2 ** 31));
  if (values.help) console.log(HOW);
  if (values.help) return 0;
  if (steps === undefined || positionals.length > 1 || !Number.isSafeInteger(seed)) {
    console.error(HOW);
    return 2;
  }
  process.env["QUORATE_SEED"] = String(seed);
  console.log(`seed ${seed}: --seed ${seed} draws the same samples`);
  const files: FileReport[] = [];
  const outcomes: Outcome[] = [];
  for (const step of steps) outcomes.push(await runStep(step, files));
  printSlowest(files);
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
