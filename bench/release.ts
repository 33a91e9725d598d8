/**
 * Scopes of the release 1d4cac2, with its bounds: that release against this tree. Each search has a
 * process of its own and one thread. The release needs git's history and an npm registry.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { cloneAndBuild, REPOSITORY } from "../test/compatibility/clone.ts";
import { type Cost, checkerAt, costIn } from "./search-cost.ts";

export const RELEASE = "1d4cac2";

/** The search of this tree for each scope. The unbounded one covers the release's bounds. */
const SEARCHES = {
  deep: "checkUnbounded",
  reads: "check",
  membership: "check",
  sessions: "check",
} as const;

export interface ReleaseComparison {
  readonly scope: string;
  readonly search: "check" | "checkUnbounded";
  readonly before: Cost;
  readonly now: Cost;
}

export async function releaseComparisons(): Promise<readonly ReleaseComparison[]> {
  const root = mkdtempSync(join(tmpdir(), "quorate-release-"));
  try {
    cloneAndBuild(RELEASE, root, "ignore");
    const { scopes } = await checkerAt(root);
    const comparisons: ReleaseComparison[] = [];
    for (const [scope, search] of Object.entries(SEARCHES)) {
      const { bounds, conform, isReducible } = scopes.find((it) => it.name === scope) ?? {};
      if (bounds === undefined) throw new Error(`${RELEASE} has no scope ${scope}`);
      const reduce = isReducible ? "at once" : true;
      const options = { bounds, conform: conform === true, reduce, threads: 1 } as const;
      const before = await costIn(root, { search: "check", options });
      const now = await costIn(REPOSITORY, { search, options });
      comparisons.push({ scope, search, before, now });
    }
    return comparisons;
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}
