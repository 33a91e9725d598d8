/** Runs test files with Vitest, and reports the results. */
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { createVitest, type TestCase, type TestModule } from "vitest/node";
import { type Outcome, ROOT } from "./outcome.ts";

/** A test that did not pass. */
export interface Failure {
  /** Its name with those of its suites, as `vitest -t` finds it. */
  readonly name: string;
  /** What it threw, in one line. */
  readonly why: string;
}

/** The results of one test file. */
export interface FileReport {
  /** From the root of the repository. */
  readonly file: string;
  readonly seconds: number;
  readonly passed: number;
  readonly failed: readonly Failure[];
  /** Whether something failed outside of its tests, such as loading it. */
  readonly isBroken: boolean;
}

/** The results of a run of test files. */
export interface TestRun {
  readonly outcome: Outcome;
  readonly files: readonly FileReport[];
}

/** Runs test files of any tier. Vitest prints how far it is, and what failed. */
export async function runTests(paths: readonly string[], maxWorkers?: number): Promise<TestRun> {
  const options = { root: ROOT, mode: "all", silent: "passed-only" } as const;
  const vitest = await createVitest("test", { ...options, ...(maxWorkers && { maxWorkers }) });
  try {
    await vitest.standalone();
    const chosen = paths.flatMap((path) => vitest.getModuleSpecifications(join(ROOT, path)));
    const { testModules, unhandledErrors } = await vitest.runTestSpecifications(chosen, true);
    const files = testModules.map(reportOf);
    const missing = paths.length - files.length;
    const errors = unhandledErrors.map((error) => `outside of tests: ${inOneLine(error)}`);
    if (missing > 0) errors.push(`${missing} test files did not run`);
    return { files, outcome: outcomeOfTests(files, errors) };
  } finally {
    await vitest.close();
  }
}

function reportOf(module: TestModule): FileReport {
  const tests = [...module.children.allTests()];
  const passed = tests.filter((test) => test.result().state === "passed").length;
  const failed = tests.filter((test) => !["passed", "skipped"].includes(test.result().state));
  const { duration, collectDuration } = module.diagnostic();
  return {
    file: module.relativeModuleId,
    seconds: (duration + collectDuration) / 1000,
    passed,
    failed: failed.map(failureOf),
    isBroken: tests.length === 0 || (!module.ok() && failed.length === 0),
  };
}

function failureOf(test: TestCase): Failure {
  const [error] = test.result().errors ?? [];
  return { name: test.fullName.replaceAll(" > ", " "), why: inOneLine(error) };
}

/** The first line of an error's message, short enough for a list. */
function inOneLine(error: unknown): string {
  const { message = "no result" } = (error ?? {}) as { readonly message?: string };
  return stripVTControlCharacters(message).split("\n", 1).join("").slice(0, 200);
}

/**
 * Counts every test, every file that is broken, and `errors` that belong to no file. If nothing
 * ran, that is a failure, too.
 */
export function outcomeOfTests(files: readonly FileReport[], errors: readonly string[]): Outcome {
  const passed = files.reduce((sum, file) => sum + file.passed, 0);
  const again = [...files.flatMap(commandsFor), ...errors.map((error) => `# ${error}`)];
  return { passed, failed: passed === 0 ? Math.max(again.length, 1) : again.length, again };
}

/** The commands that run again what failed in a file, one for each failure, with the reason. */
function commandsFor({ file, failed, isBroken }: FileReport): readonly string[] {
  const seed = process.env["QUORATE_SEED"];
  const run = `${seed === undefined ? "" : `QUORATE_SEED=${seed} `}npx vitest run ${file}`;
  // The name is a pattern: what means something there, or to a shell, becomes "any character".
  const patternOf = (name: string): string => name.replaceAll(/[^\p{L}\p{N} ,:;=_-]/gu, ".");
  const commands = failed.map(({ name, why }) => `${run} -t "${patternOf(name)}" # ${why}`);
  return [...(isBroken ? [run] : []), ...commands];
}
