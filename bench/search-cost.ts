/** What one search costs in a checkout of any commit. Each has a process of its own. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Checker from "../model-checker/index.ts";
import { EVERY_STATE, NETWORK, twoPhaseCommit } from "./two-phase-commit.ts";

export type Search =
  | { readonly search: "check" | "checkUnbounded"; readonly options: Checker.CheckOptions }
  | { readonly search: "two-phase commit"; readonly participants: number };

export interface Cost {
  readonly verdict: string;
  /** States, or boxes. */
  readonly size: number;
  readonly processorSeconds: number;
  readonly peakBytes: number;
}

export function checkerAt(root: string): Promise<typeof Checker> {
  return import(pathToFileURL(join(root, "model-checker/index.ts")).href);
}

/** The cost of `search` in the built checkout `root`, without that of loading the sources. */
export async function costIn(root: string, search: Search): Promise<Cost> {
  const child = fork(import.meta.filename, [root], { serialization: "advanced" });
  child.send(search);
  const costs: Cost[] = [];
  child.on("message", (cost) => costs.push(cost as Cost));
  const [code] = await once(child, "close");
  if (costs[0] !== undefined) return costs[0];
  throw new Error(`the search in ${root} ended with code ${code}`);
}

async function costOf(checker: typeof Checker, wanted: Search): Promise<Cost> {
  const before = process.cpuUsage();
  const result = await (wanted.search === "two-phase commit"
    ? checker.checkProtocol(twoPhaseCommit(wanted.participants), NETWORK, EVERY_STATE)
    : checker[wanted.search](wanted.options));
  const { user, system } = process.cpuUsage(before);
  return {
    verdict: result.verdict,
    size: "boxes" in result ? result.boxes : result.distinct,
    processorSeconds: (user + system) / 1e6,
    peakBytes: process.resourceUsage().maxRSS * 1024,
  };
}

if (process.argv[1] === import.meta.filename) {
  const [search] = (await once(process, "message")) as [Search];
  const checker = await checkerAt(process.argv[2] as string);
  process.send?.(await costOf(checker, search), () => process.disconnect());
}
