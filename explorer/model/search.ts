/**
 * "Check from here": the exhaustive engine, started where a visitor stands. This runs in a worker;
 * `model/quest.ts` starts it and hears of it.
 */
import { lastIndex } from "../../kernel/index.ts";
import { bugNamed, scopeOf } from "../../model-checker/raft/bugs/index.ts";
import { check } from "../../model-checker/raft/check/check.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import type { World } from "../../model-checker/raft/model/world.ts";
import { replay } from "../../model-checker/raft/trace/replay.ts";
import { formatAction } from "../../model-checker/raft/trace/schedule.ts";
import { traceOf } from "../../model-checker/raft/trace/trace.ts";
import { visitOf } from "./address.ts";
import { clusterName } from "./cluster.ts";
import { kernelWith } from "./kernels.ts";
import type { Moment, Run } from "./run.ts";
import { storyNamed } from "./stories.ts";

/** How far a search goes beyond the moment it starts from. */
export interface Reach {
  readonly terms: number;
  readonly proposals: number;
  readonly reads: number;
  readonly crashes: number;
  readonly duplications: number;
}

export interface SearchRequest {
  readonly address: string;
  /** null: searches from the very beginning, in a cluster in which the bug of the run shows. */
  readonly reach: Reach | null;
  readonly maxSeconds: number;
}

/** What a search tells of itself. */
export type Report =
  | { readonly kind: "progress"; readonly distinct: number; readonly seconds: number }
  | {
      readonly kind: "found";
      readonly property: string;
      /** The steps that follow where the search began. */
      readonly lines: readonly string[];
      /** The cluster in which the search began, if not where the visitor stands. */
      readonly cluster?: string;
      /** How many of the last steps can go on for ever: a livelock. */
      readonly again?: number;
    }
  | { readonly kind: "none"; readonly distinct: number; readonly isAll: boolean }
  | { readonly kind: "failed"; readonly why: string };

/** A browser gives a page no more memory than some millions of states need. */
const MAX_STATES = 8_000_000;
/** A window or a batch without limit; the engine wants a number. */
const WIDE = 1000;

/** The renamings of more servers cost more than they save. */
const MOST_RENAMED = 5;

/** The most of something among all servers. */
function most({ processes }: World, of: (term: number, end: number) => number): number {
  const values = processes.map((process) => {
    if (process.kind === "up") return of(process.state.currentTerm, lastIndex(process.state.log));
    const { currentTerm, snapshot, entries } = process.durable;
    return of(currentTerm, snapshot.lastIndex + entries.length);
  });
  return Math.max(...values);
}

/** Room for as much as `reach` says, from this world on. */
export function boundsFrom(world: World, reach: Reach): Bounds {
  const { terms, proposals, reads, crashes, duplications } = reach;
  const { length: servers } = world.processes;
  const last = most(world, (_, end) => end);
  return {
    ...world.bounds,
    terms: most(world, (term) => term) + terms,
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

/** Visits all that can follow within reach, and says what it finds. Never rejects. */
export async function search(quest: SearchRequest, tell: (report: Report) => void): Promise<void> {
  try {
    tell(await answerTo(quest, tell));
  } catch (error) {
    tell({ kind: "failed", why: error instanceof Error ? error.message : String(error) });
  }
}

async function answerTo(
  { address, reach, maxSeconds }: SearchRequest,
  tell: (report: Report) => void,
): Promise<Report> {
  const { run, at } = visitOf(address);
  const limits: Limits = {
    kernel: kernelWith(run.bug),
    maxSeconds,
    maxStates: MAX_STATES,
    onProgress: ({ distinct, seconds }) => tell({ kind: "progress", distinct, seconds }),
  };
  return reach === null ? harmOf(run.bug, limits) : whatFollows(run, at, reach, limits);
}

/** The shortest way in which a bug breaks something. */
async function harmOf(bug: string | null, limits: Limits): Promise<Report> {
  if (bug === null) throw new RangeError("these servers have no bug");
  const { bounds, conform = false, progress = false, fair = false } = scopeOf(bugNamed(bug));
  const result = await check({ ...limits, bounds, conform, progress, fair });
  const report = reportOf(result, 0, clusterName(bounds));
  if (report.kind !== "found" || result.trace === null || !fair) return report;
  const replayed = replay(traceOf(result.trace), limits.kernel);
  const { once = [], forever = [] } = (replayed.ok && replayed.endless) || {};
  const lines = [...once, ...forever].map(({ before, action }) => formatAction(before, action));
  return { ...report, lines: [...report.lines, ...lines], again: forever.length };
}

async function whatFollows(run: Run, at: number, reach: Reach, limits: Limits): Promise<Report> {
  const past = run.moments.slice(1, at + 1).map(({ text }) => text);
  const { world } = (run.moments[at] as Moment).outcome;
  // A cut is no part of what is searched: a message that is never delivered does the same.
  const schedule = world.network.partition === null ? past : [...past, "heal"];
  const bounds = boundsFrom(world, reach);
  const { actions } = traceOf({ property: null, bounds, schedule });
  const story = storyNamed(run.start);
  const options: CheckOptions = {
    ...limits,
    bounds,
    from: { bounds: null, actions, ...(story === null ? {} : { begin: story.startWith }) },
    symmetry: world.processes.length <= MOST_RENAMED,
  };
  let result = await check(options);
  // Some bugs break no more than the specification, or keep a cluster from its work.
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
