/**
 * The exhaustive search from the current frame. This runs in a worker, which `search-client.ts`
 * starts.
 */
import { bugNamed, scopeOf } from "../../model-checker/raft/catalog/bugs/index.ts";
import { check } from "../../model-checker/raft/check/check.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import type { World } from "../../model-checker/raft/model/world.ts";
import { replay } from "../../model-checker/raft/trace/replay.ts";
import { formatAction } from "../../model-checker/raft/trace/schedule.ts";
import { highest, statusOf } from "../../model-checker/raft/trace/server-status.ts";
import { traceOf } from "../../model-checker/raft/trace/trace.ts";
import { parseAddress } from "./address.ts";
import { clusterName } from "./cluster.ts";
import { kernelWith } from "./kernels.ts";
import type { Frame, Run } from "./run.ts";
import { type Unfinished, withinLimits } from "./search-limits.ts";
import { storyNamed } from "./stories.ts";

/** How far a search goes beyond the frame it starts from. */
export interface SearchBounds {
  readonly terms: number;
  readonly proposals: number;
  readonly reads: number;
  readonly crashes: number;
  readonly duplications: number;
}

export interface SearchRequest {
  readonly address: string;
  /**
   * With null, the search ignores the current frame. It starts a new cluster instead, within bounds
   * in which the seeded bug of the run is known to cause a violation.
   */
  readonly searchBounds: SearchBounds | null;
}

export type Report =
  | Unfinished
  | {
      readonly kind: "found";
      readonly property: string;
      /** The steps that follow where the search began. */
      readonly lines: readonly string[];
      /** Set if the search began in a new cluster, and not at the current frame. */
      readonly cluster?: string;
      /** For a lasso: the length of its cycle, which ends `lines`. */
      readonly cycleLength?: number;
    }
  | { readonly kind: "none"; readonly distinct: number; readonly isAll: boolean };

/** A window or a batch without limit; the engine wants a number. */
const WIDE = 1000;

/** With more servers, symmetry reduction costs more than it saves. */
const MAX_SYMMETRIC_SERVERS = 5;

/** Absolute bounds that allow `searchBounds` more than `world` has used. */
export function boundsFrom(world: World, searchBounds: SearchBounds): Bounds {
  const { terms, proposals, reads, crashes, duplications } = searchBounds;
  const { length: servers } = world.processes;
  const last = highest(world.processes, "lastIndex");
  return {
    ...world.bounds,
    terms: highest(world.processes, "term") + terms,
    // A leader of each term begins with an entry of its own.
    log: last + proposals + terms,
    // Room for two candidates that ask everybody.
    messages: Math.max(2 * (servers - 1), world.network.messages.length + 1),
    window: Math.min(WIDE, world.bounds.window),
    batch: Math.min(WIDE, world.bounds.batch),
    proposals,
    reads,
    crashes,
    duplications,
    loss: false,
    snapshots: 0,
    changes: [],
    transfers: 0,
    campaigns: 0,
    disconnections: 0,
  };
}

type Limits = Omit<CheckOptions, "bounds">;

export function search(request: SearchRequest, send: (report: Report) => void): Promise<void> {
  return withinLimits<Report>(send, (given) => {
    const { run, at } = parseAddress(request.address);
    const bounds = request.searchBounds;
    const limits = { ...given, kernel: kernelWith(run.bug, bounds === null || run.hasAssertions) };
    return bounds === null ? searchBug(run.bug, limits) : searchFrom(run, at, bounds, limits);
  });
}

/** The shortest counterexample of a seeded bug. */
async function searchBug(bug: string | null, limits: Limits): Promise<Report> {
  if (bug === null) throw new RangeError("these servers have no bug");
  const { bounds, conform = false, progress = false, fair = false } = scopeOf(bugNamed(bug));
  const result = await check({ ...limits, bounds, conform, progress, fair });
  const report = reportOf(result, 0, clusterName(bounds));
  if (report.kind !== "found" || result.trace === null || !fair) return report;
  const replayed = replay(traceOf(result.trace), limits.kernel);
  const { stem = [], cycle = [] } = (replayed.ok && replayed.lasso) || {};
  const lines = [...stem, ...cycle].map(({ before, action }) => formatAction(before, action));
  return { ...report, lines: [...report.lines, ...lines], cycleLength: cycle.length };
}

async function searchFrom(
  run: Run,
  at: number,
  searchBounds: SearchBounds,
  limits: Limits,
): Promise<Report> {
  const past = run.frames.slice(1, at + 1).map(({ text }) => text);
  const { world } = (run.frames[at] as Frame).outcome;
  // The search has no partitions: a message that is never delivered has the same effect.
  const schedule = world.network.partition === null ? past : [...past, "heal"];
  const tight = boundsFrom(world, searchBounds);
  // A candidate that wins appends an entry too, and needs no new term for it.
  const isElecting = world.processes.some((it) => statusOf(it).role === "candidate");
  const bounds = { ...tight, log: Math.max(1, tight.log + (isElecting ? 1 : 0)) };
  const { actions } = traceOf({ property: null, bounds, schedule });
  const story = storyNamed(run.start);
  const options: CheckOptions = {
    ...limits,
    bounds,
    from: { bounds: null, actions, ...(story === null ? {} : { begin: story.startWith }) },
    symmetry: world.processes.length <= MAX_SYMMETRIC_SERVERS,
  };
  let result = await check(options);
  // Some bugs violate only conformance or Progress.
  if (run.bug !== null && result.verdict === "exhausted") {
    const progress = bounds.network === "unordered";
    result = await check({ ...options, conform: true, progress });
  }
  return reportOf(result, past.length);
}

function reportOf(result: CheckResult, known: number, cluster?: string): Report {
  const { trace, distinct, verdict } = result;
  if (trace === null) return { kind: "none", distinct, isAll: verdict === "exhausted" };
  const lines = trace.schedule.slice(known);
  return { kind: "found", property: trace.property, lines, ...(cluster && { cluster }) };
}
