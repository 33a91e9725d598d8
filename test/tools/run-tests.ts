/** Runs test files with Vitest, and reports the results. */
import { join } from "node:path";
import { Writable } from "node:stream";
import { stripVTControlCharacters } from "node:util";
import {
  createVitest,
  type Reporter,
  type TestCase,
  type TestModule,
  VerboseReporter,
} from "vitest/node";
import { type Outcome, ROOT } from "./outcome.ts";
import { PASSED_BEFORE } from "./passed-before.ts";
import type { Resumption } from "./run-pieces.ts";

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
  /** The names of all its tests, and of those that were skipped. */
  readonly names: readonly string[];
  readonly skipped: readonly string[];
  /** Whether something failed outside of its tests, such as loading it. */
  readonly isBroken: boolean;
}

/** The results of a run of test files. */
export interface TestRun {
  readonly outcome: Outcome;
  readonly files: readonly FileReport[];
}

export interface RunOptions {
  readonly root?: string;
  readonly maxWorkers?: number;
  /** Takes what Vitest prints. */
  readonly log?: (text: string) => void;
  readonly resumption?: Resumption;
}

/** Runs test files of any tier. Vitest prints how far it is, and what failed. */
export async function runTests(
  paths: readonly string[],
  { root = ROOT, maxWorkers, log, resumption }: RunOptions = {},
): Promise<TestRun> {
  const options = {
    ...({ root, mode: "all", silent: "passed-only" } as const),
    ...(maxWorkers && { maxWorkers }),
  };
  const reporters = [
    new VerboseReporter({ isTTY: false }),
    ...(resumption ? [keeperOf(resumption)] : []),
  ];
  const streams = log && { stdout: streamTo(log), stderr: streamTo(log) };
  const vitest = await createVitest("test", { ...options, ...(log && { reporters }) }, {}, streams);
  if (resumption) vitest.provide("passedBefore", resumption.passedBefore);
  try {
    await vitest.standalone();
    const chosen = paths.flatMap((path) => vitest.getModuleSpecifications(join(root, path)));
    const { testModules, unhandledErrors } = await vitest.runTestSpecifications(chosen, true);
    const files = testModules.map(reportOf);
    const missing = paths.length - files.length;
    const errors = unhandledErrors.map((error) => `outside of tests: ${inOneLine(error)}`);
    if (missing > 0) errors.push(`${missing} test files did not run`);
    // Such a failure may come from any test, so all must run again.
    if (errors.length > 0 || files.some(({ isBroken }) => isBroken)) resumption?.keep([]);
    return { files, outcome: outcomeOfTests(files, errors) };
  } finally {
    await vitest.close();
  }
}

function streamTo(log: (text: string) => void): Writable {
  return new Writable({
    write(chunk, _encoding, done) {
      log(stripVTControlCharacters(String(chunk)));
      done();
    },
  });
}

/** Keeps each pass at once, because the run may be killed. */
function keeperOf({ passedBefore, keep }: Resumption): Reporter {
  const passed = [...passedBefore];
  return {
    onTestCaseResult(test) {
      if (test.result().state !== "passed") return;
      passed.push(test.id);
      keep(test.project.vitest.state.getUnhandledErrors().length > 0 ? [] : passed);
    },
  };
}

function stateOf(test: TestCase): string {
  const result = test.result();
  return result.state === "skipped" && result.note === PASSED_BEFORE ? "passed" : result.state;
}

function reportOf(module: TestModule): FileReport {
  const tests = [...module.children.allTests()];
  const passed = tests.filter((test) => stateOf(test) === "passed").length;
  const failed = tests.filter((test) => !["passed", "skipped"].includes(stateOf(test)));
  const hasErrors = [module, ...module.children.allSuites()].some((it) => it.errors().length > 0);
  const { duration, collectDuration } = module.diagnostic();
  return {
    file: module.relativeModuleId,
    seconds: (duration + collectDuration) / 1000,
    passed,
    failed: failed.map(failureOf),
    names: tests.map(({ fullName }) => fullName),
    skipped: tests.filter((test) => stateOf(test) === "skipped").map(({ fullName }) => fullName),
    isBroken: tests.length === 0 || hasErrors || (!module.ok() && failed.length === 0),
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
 * Counts every test, every file that is broken, and `errors` that belong to no file. If there
 * was no test, that is a failure, too.
 */
export function outcomeOfTests(files: readonly FileReport[], errors: readonly string[]): Outcome {
  const passed = files.reduce((sum, file) => sum + file.passed, 0);
  const again = [...files.flatMap(commandsFor), ...errors.map((error) => `# ${error}`)];
  const skipped = files.flatMap((it) => it.skipped.map((name) => `${it.file} > ${name}`));
  const isEmpty = passed + skipped.length === 0;
  return { passed, failed: Math.max(again.length, Number(isEmpty)), again, skipped };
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
