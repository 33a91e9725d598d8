/** Model-checks a seeded bug in the scope that the bug names. */
import type { Bug } from "../../../../../model-checker/raft/catalog/bugs/bug.ts";
import { scopeOf } from "../../../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../../../model-checker/raft/catalog/bugs/load.ts";
import { check } from "../../../../../model-checker/raft/check/check.ts";
import type { CheckOptions, CheckResult } from "../../../../../model-checker/raft/check/result.ts";

/** The options of `quorate check --bug`. */
export async function optionsFor(bug: Bug): Promise<CheckOptions> {
  const { bounds, conform = false, progress = false, fair = false } = scopeOf(bug);
  return { bounds, conform, progress, fair, kernel: await kernelWith(bug) };
}

/** The property that is violated, or the one that the bug names if it is not reached, or null. */
export function propertyViolatedIn(result: CheckResult, bug: Bug): string | null {
  const missed = result.unreached.find((name) => name === bug.breaks);
  return result.trace?.property ?? missed ?? null;
}

export async function propertyViolatedBy(bug: Bug): Promise<string | null> {
  return propertyViolatedIn(await check(await optionsFor(bug)), bug);
}
