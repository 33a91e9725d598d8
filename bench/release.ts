/**
 * Scopes of the release 1d4cac2, with its bounds: that release against this tree. Each search has a
 * process of its own and one thread. The release needs git's history and an npm registry.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Checker from "../model-checker/index.ts";
import { cloneAndBuild, REPOSITORY } from "../test/compatibility/clone.ts";

export const RELEASE = "1d4cac2";

/** The search of this tree for each scope. The unbounded one covers the release's bounds. */
const SEARCHES = {
  deep: "checkUnbounded",
  reads: "check",
  membership: "check",
  sessions: "check",
} as const;

interface Request {
  readonly root: string;
  readonly search: "check" | "checkUnbounded";
  readonly options: Checker.CheckOptions;
}

interface Cost {
  readonly verdict: string;
  /** States, or boxes. */
  readonly size: number;
  readonly processorSeconds: number;
  readonly peakBytes: number;
}

export interface ReleaseComparison {
  readonly scope: string;
  readonly search: Request["search"];
  readonly before: Cost;
  readonly now: Cost;
}

function checkerAt(root: string): Promise<typeof Checker> {
  return import(pathToFileURL(join(root, "model-checker/index.ts")).href);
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
      const before = await inProcessOfItsOwn({ root, search: "check", options });
      const now = await inProcessOfItsOwn({ root: REPOSITORY, search, options });
      comparisons.push({ scope, search, before, now });
    }
    return comparisons;
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

async function inProcessOfItsOwn(request: Request): Promise<Cost> {
  const child = fork(import.meta.filename, { serialization: "advanced" });
  child.send(request);
  const costs: Cost[] = [];
  child.on("message", (cost) => costs.push(cost as Cost));
  const [code] = await once(child, "close");
  if (costs[0] !== undefined) return costs[0];
  throw new Error(`the search in ${request.root} ended with code ${code}`);
}

async function costOf({ root, search, options }: Request): Promise<Cost> {
  const checker = await checkerAt(root);
  const before = process.cpuUsage();
  const result = await checker[search](options);
  const { user, system } = process.cpuUsage(before);
  return {
    verdict: result.verdict,
    size: "boxes" in result ? result.boxes : result.distinct,
    processorSeconds: (user + system) / 1e6,
    peakBytes: process.resourceUsage().maxRSS * 1024,
  };
}

if (process.argv[1] === import.meta.filename) {
  const [request] = (await once(process, "message")) as [Request];
  process.send?.(await costOf(request), () => process.disconnect());
}
