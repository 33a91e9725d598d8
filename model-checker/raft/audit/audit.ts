/**
 * The audit of a cluster by its servers' journals: each is replayed through the kernel, each step
 * checked against `tla/Raft.tla`, and what the servers did together against Raft's safety
 * properties. Memory grows with the logs and a few bytes a message, not with the journals.
 */
import { KERNEL_REVISION } from "../../../kernel/index.ts";
import { loadConformanceOf } from "../conformance/conformance.ts";
import type { Conformance } from "../conformance/contract.ts";
import { ClusterFacts } from "./cluster-facts.ts";
import { type Share, StepCheck, type StepCheckOptions, type StepTally } from "./conform.ts";
import { EventLoopYield, type YieldOptions } from "./event-loop-yield.ts";
import { type JournalFile, journalFiles } from "./files.ts";
import { reportLogDivergence } from "./log-divergence.ts";
import { type Prescan, prescan } from "./prescan.ts";
import { type Divergence, type Observer, ServerReplay } from "./replay.ts";
import {
  type AuditCounts,
  AuditFailure,
  type AuditReport,
  type AuditViolation,
  type Missing,
  type ServerReport,
} from "./report.ts";

export interface AuditOptions extends YieldOptions {
  readonly directories: readonly string[];
  /** Where false, steps are replayed, but not compared with the specification. */
  readonly conformance?: boolean;
  /** Compare each step on the whole log, and not on the part that the step can touch. */
  readonly wholeLogs?: boolean;
}

interface Progress {
  readonly facts: ClusterFacts;
  readonly steps: StepCheck | null;
  readonly replays: Map<string, ServerReplay>;
  readonly turns: EventLoopYield;
}

/** What one of several threads found. Plain data, to be sent to the one that reports. */
export interface AuditPart extends Omit<AuditReport, "counts" | "actionsExercised"> {
  readonly counts: Omit<AuditCounts, "conforming" | "invariants">;
  /** null if no step was compared. */
  readonly tally: StepTally | null;
}

/**
 * Audits the journals in `directories`; stops at the first fault, which the report names.
 * @throws AuditInputError where there is nothing to audit; TlaError where the specification's
 * text is not as it should be.
 */
export async function audit(options: AuditOptions): Promise<AuditReport> {
  return reportOf([await auditPart(options, { index: 0, of: 1 })]);
}

/**
 * Audits all that `audit` does, but compares only a share of the steps with the specification: that
 * takes most of the time. Threads that have one share each do the whole audit together.
 */
export async function auditPart(options: AuditOptions, share: Share): Promise<AuditPart> {
  const servers = journalFiles(options.directories);
  const turns = new EventLoopYield(options);
  const surveyed = await surveyOf(servers, turns);
  const progress: Progress = {
    facts: new ClusterFacts(servers.keys()),
    steps:
      options.conformance === false
        ? null
        : await stepCheck(surveyed, { ...options, share }, turns),
    replays: new Map(),
    turns,
  };
  let fault: AuditViolation | null = null;
  try {
    await run(servers, surveyed.cluster, progress);
    if (!turns.isStopped) progress.facts.finish(missingOf(progress));
  } catch (error) {
    if (!(error instanceof AuditFailure)) throw error;
    fault = await inFull(error, surveyed.cluster, servers, progress);
  }
  return partOf(servers, surveyed, progress, fault, options);
}

/** The fault of `failure`. If logs disagree, it says what each server has. */
async function inFull(
  { fault, disputed }: AuditFailure,
  cluster: string,
  servers: ReadonlyMap<string, readonly JournalFile[]>,
  { turns }: Progress,
): Promise<AuditViolation> {
  if (disputed === null) return fault;
  const looking = reportLogDivergence(fault, disputed, cluster, servers);
  let look = looking.next();
  while (look.done !== true) {
    if (turns.isOver && !(await turns.next(look.value))) return fault;
    look = looking.next();
  }
  return look.value;
}

function missingOf({ replays }: Progress): ReadonlyMap<string, Missing> {
  return new Map([...replays].map(([server, { missing }]) => [server, missing]));
}

async function surveyOf(
  servers: ReadonlyMap<string, readonly JournalFile[]>,
  turns: EventLoopYield,
): Promise<Prescan> {
  const reading = prescan(servers);
  let read = reading.next();
  while (read.done !== true) {
    if (turns.isOver) await turns.next(0);
    read = reading.next(turns.isStopped);
  }
  return read.value;
}

async function stepCheck(
  { members, founding, configs }: Prescan,
  options: StepCheckOptions,
  turns: EventLoopYield,
): Promise<StepCheck> {
  const known = new Map<string, Conformance>();
  for (const config of configs) {
    const key = StepCheck.settingsOf(config);
    if (known.has(key)) continue;
    if (!(await turns.next(0))) break;
    known.set(key, await loadConformanceOf(members, founding, config));
  }
  return new StepCheck(known, members, options);
}

async function run(
  servers: ReadonlyMap<string, readonly JournalFile[]>,
  cluster: string,
  { facts, steps, replays, turns }: Progress,
): Promise<void> {
  const observer: Observer = {
    started: (place, config, host, isFirst) => {
      facts.started(place, config, host, isFirst);
      steps?.started(place, config, host);
    },
    skipped: (event, place) => facts.skipped(event, place),
    stepped: (transition) => {
      facts.stepped(transition);
      steps?.stepped(transition);
    },
  };
  let before = 0;
  for (const [server, files] of servers) {
    if (turns.isStopped) return;
    const replay = new ServerReplay(server, cluster, observer);
    replays.set(server, replay);
    for (const done of replay.replay(files)) {
      if (turns.isOver && !(await turns.next(before + done))) return;
    }
    before += replay.report(files).steps;
  }
}

function partOf(
  servers: ReadonlyMap<string, readonly JournalFile[]>,
  surveyed: Prescan,
  { facts, steps, replays, turns }: Progress,
  fault: AuditViolation | null,
  { wholeLogs = false }: AuditOptions,
): AuditPart {
  const reports = [...replays].map(([server, replay]) => replay.report(servers.get(server) ?? []));
  const divergences = [...replays.values()].flatMap((it) => it.divergences);
  const finished = divergences.length > 0 ? "incomplete" : "verified";
  return {
    verdict: fault !== null ? "violated" : turns.isStopped ? "interrupted" : finished,
    cluster: surveyed.cluster,
    servers: reports,
    counts: {
      steps: reports.reduce((sum, it) => sum + it.steps, 0),
      elections: facts.elections,
      votes: facts.votes,
      entries: facts.logs.entries,
      committed: facts.logs.committed,
      restarts: facts.restarts,
      snapshots: facts.logs.checkedSnapshots,
      received: facts.received,
    },
    tally: steps?.tally ?? null,
    notCovered: [
      ...divergences.map(leftOut),
      ...gaps(reports, replays, facts),
      ...strangersIn(surveyed, servers, facts),
      ...(steps === null ? [NOT_COMPARED] : wholeLogs ? [] : [COMPARED_IN_PART]),
      ...ALWAYS_OPEN,
    ],
    fault,
  };
}

/** The report of all threads: that of the one with the first fault, with what all have compared. */
export function reportOf(parts: readonly AuditPart[]): AuditReport {
  const faulty = parts.filter(({ fault }) => fault !== null);
  const [first] = (faulty.length > 0 ? faulty : parts).toSorted(
    (a, b) => a.counts.steps - b.counts.steps,
  );
  if (first === undefined) throw new RangeError("an audit has at least one part");
  const { tally: _, ...report } = first;
  const tallies = parts.flatMap(({ tally }) => tally ?? []);
  const sum = (key: "conforming" | "invariants" | "skipped" | "uncountable"): number =>
    tallies.reduce((total, tally) => total + tally[key], 0);
  const actions = tallies.flatMap(({ actionsExercised }) => actionsExercised);
  return {
    ...report,
    counts: { ...first.counts, conforming: sum("conforming"), invariants: sum("invariants") },
    actionsExercised: [...new Set(actions)].sort(),
    notCovered: [
      ...notCompared(sum("skipped"), "messages from servers that never were members"),
      ...notCompared(sum("uncountable"), "steps with an index or a term above 2147483647"),
      ...report.notCovered,
    ],
  };
}

function notCompared(count: number, what: string): readonly string[] {
  return count === 0 ? [] : [`${count} ${what}: replayed, not compared with tla/Raft.tla.`];
}

const NOT_COMPARED = "No step was compared with tla/Raft.tla or the step invariants.";
const COMPARED_IN_PART =
  "Each step was compared with tla/Raft.tla on the part of the log that it can touch. " +
  "Earlier entries, which are committed, stand as a snapshot (--whole-logs compares all).";

/** What no journal can show. */
const ALWAYS_OPEN = [
  "Hashes without a key show changes, not a forger who wrote all of them anew: compare the heads " +
    "with copies kept elsewhere.",
  "What state machines and clients made of the entries is not in the journals.",
  "Clocks are not in the journals: that leases rest on bounded ones is taken for granted.",
];

function leftOut({ place, kernel, steps }: Divergence): string {
  return (
    `${place.server}: kernel revision ${kernel} wrote run ${place.run}, and revision ` +
    `${KERNEL_REVISION} differs at ${place.file}:${place.line}. Steps from there on: ${steps}. ` +
    "Their hashes and received messages were checked. Left out: replay, tla/Raft.tla, " +
    "invariants, and what the server stored, committed and sent. " +
    "The quorate that wrote them checks these."
  );
}

function gaps(
  reports: readonly ServerReport[],
  replays: ReadonlyMap<string, ServerReplay>,
  { unproven }: ClusterFacts,
): readonly string[] {
  return reports.flatMap(({ server, isSealed }) => {
    const first = replays.get(server)?.beginsLate ?? null;
    const count = unproven.get(server) ?? 0;
    return [
      ...(isSealed ? [] : [`${server}: unsealed, its last steps may be missing.`]),
      ...(first === null ? [] : [`${server}: ${missingRuns(first)} ${TRUSTED}`]),
      ...(count === 0
        ? []
        : [`${server}: messages that it may have sent in what is missing: ${count}.`]),
    ];
  });
}

const TRUSTED = "What it had stored by then is taken as it is.";

/** What is not given before the run `first`. */
function missingRuns(first: number): string {
  if (first === 1) return "it ran before its journal began.";
  return first === 2 ? "run 1 is missing." : `runs 1 to ${first - 1} are missing.`;
}

function strangersIn(
  { members }: Prescan,
  servers: ReadonlyMap<string, unknown>,
  { strangers }: ClusterFacts,
): readonly string[] {
  const absent = [...new Set([...members, ...strangers])].filter((id) => !servers.has(id)).sort();
  if (absent.length === 0) return [];
  const who = absent.join(", ");
  return [`No journal of ${who}: what it did, and whether it sent what came from it.`];
}
