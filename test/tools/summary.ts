/** Shows the progress of a run of tests, and ends it with the line `N passed, N failed`. */
import type { Reporter, TestModule } from "vitest/node";
import { SEED } from "./seed.ts";

const PROGRESS_SECONDS = 30;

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

export function summary(): Reporter {
  const ended: TestModule[] = [];
  let isFilteredByName = false;
  let progress: NodeJS.Timeout | undefined;
  return {
    onInit({ config }) {
      isFilteredByName = config.testNamePattern !== undefined;
    },
    onTestRunStart(files) {
      progress = setInterval(() => {
        const failed = ended.filter((it) => !it.ok()).length;
        console.log(`... ${ended.length} of ${files.length} files, ${failed} failed`);
      }, PROGRESS_SECONDS * 1000).unref();
    },
    onTestModuleEnd(file) {
      ended.push(file);
      // The details come only at the end of the run, which may be hours away.
      if (!file.ok()) console.log(`... ${file.relativeModuleId} has failed`);
    },
    onTestRunEnd(files, errors) {
      clearInterval(progress);
      const skipped = isFilteredByName ? [] : files.flatMap(skippedIn);
      for (const name of skipped) console.log(`Not checked: ${name}`);
      for (const { relativeModuleId } of files.filter(failuresIn)) {
        console.log(`To repeat: QUORATE_SEED=${SEED} npx vitest run ${relativeModuleId}`);
      }
      const passed = files.flatMap((it) => [...it.children.allTests("passed")]).length;
      let failed = files.reduce((sum, it) => sum + failuresIn(it), errors.length);
      // In the release check, a skipped test has not passed.
      if (process.env["npm_lifecycle_event"] === "test:release") failed += skipped.length;
      // A mistyped path or name must not pass.
      if (passed + failed + skipped.length === 0) failed = 1;
      if (failed > 0) process.exitCode = 1;
      console.log(`${passed} passed, ${failed} failed`);
    },
  };
}
