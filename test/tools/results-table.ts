/** The table at the end of the release check. */
import type { Outcome } from "./outcome.ts";
import { type FileReport, outcomeOfTests, type TestRun } from "./run-tests.ts";
import { tierOf } from "./tiers.ts";

export interface StepResult extends TestRun {
  readonly name: string;
  readonly seconds: number;
}

function rowOf(name: string, { passed, failed, skipped = [] }: Outcome, seconds: number): string {
  const result = failed > 0 ? "FAILED" : skipped.length > 0 ? "INCOMPLETE" : "passed";
  const cells = [name, result, passed, failed, skipped.length, (seconds / 60).toFixed(1)];
  return `| ${cells.join(" | ")} |`;
}

/** A nightly file has a row of its own, and slow ones share that of their folder. */
function groupOf({ file }: FileReport): string {
  if (tierOf(file) === "quick") return "quick files";
  const path = file.slice("test/".length, -".test.ts".length);
  return tierOf(file) === "nightly" ? path : path.replace(/\/.*/, "/");
}

function rowsOfFiles(files: readonly FileReport[]): readonly string[] {
  const groups = [...new Set(files.map(groupOf))].sort();
  if (groups.length === 1) return [];
  return groups.map((group) => {
    const own = files.filter((it) => groupOf(it) === group);
    const seconds = own.reduce((sum, it) => sum + it.seconds, 0);
    return rowOf(`- ${group}`, outcomeOfTests(own, []), seconds);
  });
}

/** In Markdown. The minutes are by the clock, and overlap. */
export function tableOf(results: readonly StepResult[]): readonly string[] {
  return [
    "| Step | Result | Passed | Failed | Skipped | Minutes |",
    "| --- | --- | ---: | ---: | ---: | ---: |",
    ...results.flatMap((it) => [rowOf(it.name, it.outcome, it.seconds), ...rowsOfFiles(it.files)]),
  ];
}
