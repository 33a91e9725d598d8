/** Shows the progress of a run of tests, and ends it with the line `N passed, N failed`. */
import type {
  Reporter,
  SerializedError,
  TestCase,
  TestModule,
  TestRunEndReason,
  TestSpecification,
  Vitest,
} from "vitest/node";
import type { Passes } from "./passes.ts";
import { SEED } from "./seed.ts";

const PROGRESS_SECONDS = 30;
const IS_RELEASE_CHECK = process.env["npm_lifecycle_event"] === "test:release";

/** A test that is still pending has lost its worker. A file that did not load counts as one. */
function failuresIn(file: TestModule): number {
  const failed = [...file.children.allTests("failed"), ...file.children.allTests("pending")];
  return Math.max(failed.length, file.ok() ? 0 : 1);
}

function skippedIn(file: TestModule): readonly string[] {
  const empty = [...file.children.allSuites()].filter((it) => it.children.size === 0);
  const skipped = [...file.children.allTests("skipped"), ...empty];
  return skipped.map(({ fullName }) => `${file.relativeModuleId} > ${fullName}`);
}

const passedIn = (file: TestModule): number => [...file.children.allTests("passed")].length;

/** Quick files share processes, so an error of one may show in another. They always run again. */
const isLong = (file: TestModule): boolean => !file.project.name.startsWith("quick");

/**
 * An error outside a test, such as an unhandled rejection or the death of a worker, may come from
 * any file unless it names one.
 */
function mayComeFrom(file: TestModule, error: unknown): boolean {
  const { VITEST_TEST_PATH, cause } = Object(error);
  const named = `${VITEST_TEST_PATH ?? cause?.message}`;
  return named.includes(file.moduleId) || !named.includes(".test.ts");
}

export class Summary implements Reporter {
  /** Only the whole release check has them. */
  readonly #passes: Passes | null;
  readonly #ended: TestModule[] = [];
  readonly #printed = new Set<unknown>();
  #vitest!: Vitest;
  #planned = 0;
  #progress: NodeJS.Timeout | undefined;

  constructor(passes: Passes | null) {
    this.#passes = passes;
  }

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestRunStart(files: readonly TestSpecification[]): void {
    const earlier = Object.keys(this.#passes?.earlier ?? {}).length;
    if (earlier > 0) console.log(`... ${earlier} files have passed in an earlier run`);
    this.#planned = files.length - earlier;
    this.#progress = setInterval(() => {
      const failed = this.#ended.filter((it) => !it.ok()).length;
      const flaw = this.#passes?.hasTreeChanged ? ", but the tree has changed" : "";
      console.log(`... ${this.#ended.length} of ${this.#planned} files, ${failed} failed${flaw}`);
    }, PROGRESS_SECONDS * 1000).unref();
  }

  onTestCaseResult(test: TestCase): void {
    const { state, errors = [] } = test.result();
    if (state === "failed")
      this.#print(`${test.module.relativeModuleId} > ${test.fullName}`, errors);
  }

  onTestModuleEnd(file: TestModule): void {
    this.#ended.push(file);
    if (!file.ok()) console.log(`... ${file.relativeModuleId} has failed`);
    for (const part of [file, ...file.children.allSuites()]) {
      this.#print(file.relativeModuleId, part.errors());
    }
    if (IS_RELEASE_CHECK) for (const name of skippedIn(file)) console.log(`... ${name} is skipped`);
    const errors = this.#vitest.state.getUnhandledErrors();
    this.#print("outside a test", errors);
    if (errors.length > 0 || isLong(file)) this.#savePasses(errors);
  }

  onTestRunEnd(
    files: readonly TestModule[],
    errors: readonly SerializedError[],
    reason: TestRunEndReason,
  ): void {
    clearInterval(this.#progress);
    const isFilteredByName = this.#vitest.config.testNamePattern !== undefined;
    const skipped = isFilteredByName ? [] : files.flatMap(skippedIn);
    for (const name of skipped) console.log(`Not checked: ${name}`);
    for (const { relativeModuleId } of files.filter(failuresIn)) {
      console.log(`To repeat: QUORATE_SEED=${SEED} npx vitest run ${relativeModuleId}`);
    }
    const counts = [...files.map(passedIn), ...Object.values(this.#passes?.earlier ?? {})];
    const passed = counts.reduce((sum, it) => sum + it, 0);
    let failed = files.reduce((sum, it) => sum + failuresIn(it), errors.length);
    // In the release check, a skipped test has not passed.
    if (IS_RELEASE_CHECK) failed += skipped.length;
    // A mistyped path or name must not pass.
    if (passed + failed + skipped.length === 0) failed = 1;
    const flaw = this.#flawOfRun(reason);
    this.#savePasses(errors);
    if (failed > 0 || flaw !== null) process.exitCode = 1;
    else this.#passes?.clear();
    console.log(`${passed} passed, ${failed} failed${flaw ?? this.#kindOfRun()}`);
  }

  /** Vitest prints errors at the end of the run, which in the release check may be hours away. */
  #print(where: string, errors: readonly unknown[]): void {
    if (!IS_RELEASE_CHECK) return;
    for (const error of errors.filter((it) => !this.#printed.has(it))) {
      this.#printed.add(error);
      this.#vitest.logger.error(`FAIL ${where}`);
      this.#vitest.logger.printError(error);
    }
  }

  #savePasses(errors: readonly unknown[]): void {
    const passed = this.#ended
      .filter((file) => isLong(file) && failuresIn(file) + skippedIn(file).length === 0)
      .filter((file) => !errors.some((error) => mayComeFrom(file, error)));
    this.#passes?.save(Object.fromEntries(passed.map((it) => [it.moduleId, passedIn(it)])));
  }

  /** Why a release check has not passed, whatever its tests did. */
  #flawOfRun(reason: TestRunEndReason): string | null {
    if (this.#passes === null) return null;
    if (reason === "interrupted" || this.#ended.length < this.#planned) return ", interrupted";
    return this.#passes.hasTreeChanged ? ", void: the tree changed during the run" : null;
  }

  #kindOfRun(): string {
    if (this.#passes === null) return "";
    const earlier = Object.keys(this.#passes.earlier).length;
    return earlier === 0
      ? ", in one run"
      : `, resumed: earlier runs passed ${earlier} of the files`;
  }
}
