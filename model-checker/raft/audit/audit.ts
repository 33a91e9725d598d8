/**
 * Trace validation of a cluster's journals. The kernel replays each journal, each step is checked
 * against `tla/Raft.tla`, and the servers together are checked against Raft's safety properties.
 * Memory grows with the logs and by a few bytes a message, not with the journals.
 */
import { KERNEL_REVISION } from "../../../kernel/index.ts";
import { loadConformanceOf } from "../conformance/conformance.ts";
import type { Conformance } from "../conformance/contract.ts";
import { AssumptionFacts } from "./assumptions.ts";
import { ClusterFacts } from "./cluster-facts.ts";
import { type Shard, StepCheck, type StepCheckOptions, type StepCounts } from "./conform.ts";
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
  type JournalGaps,
  type ServerReport,
} from "./report.ts";

export interface AuditOptions extends YieldOptions {
  readonly directories: readonly string[];
  /** Where false, steps are replayed, but not compared with the specification. */
  readonly conformance?: boolean;
  /** Compare each step on the whole log, and not on the part that the step can touch. */
  readonly wholeLogs?: boolean;
}

interface AuditState {
  readonly facts: ClusterFacts;
  readonly assumptions: AssumptionFacts;
  readonly steps: StepCheck | null;
  readonly replays: Map<string, ServerReplay>;
  readonly yielder: EventLoopYield;
}

/** The result of one shard. Plain data, so that a worker can send it. */
export interface AuditPart extends Omit<AuditReport, "counts" | "actionsExercised"> {
  readonly counts: Omit<AuditCounts, "conforming" | "invariants">;
  /** null if no step was compared. */
  readonly tally: StepCounts | null;
}

/**
 * Audits the journals in `directories`, up to the first violation.
 * @throws AuditInputError if there is nothing to audit; TlaError for an error in the specification.
 */
export async function audit(options: AuditOptions): Promise<AuditReport> {
  return reportOf([await auditPart(options, { index: 0, of: 1 })]);
}

/** As `audit`, but checks conformance, which takes most of the time, for one shard of the steps. */
export async function auditPart(options: AuditOptions, shard: Shard): Promise<AuditPart> {
  const servers = journalFiles(options.directories);
  const yielder = new EventLoopYield(options);
  const scanned = await runPrescan(servers, yielder);
  const state: AuditState = {
    facts: new ClusterFacts(servers.keys()),
    assumptions: new AssumptionFacts(),
    steps:
      options.conformance === false
        ? null
        : await stepCheck(scanned, { ...options, shard }, yielder),
    replays: new Map(),
    yielder,
  };
  let violation: AuditViolation | null = null;
  let failure: AuditFailure | null = null;
  try {
    await run(servers, scanned.cluster, state);
    if (!yielder.isStopped) state.facts.finish(missingOf(state));
  } catch (error) {
    if (!(error instanceof AuditFailure)) throw error;
    failure = error;
    violation = await withDivergence(error, scanned.cluster, servers, state);
  }
  const part = partOf(servers, scanned, state, violation, options);
  const isWhole = part.verdict === "verified" && hasAllJournals(scanned, state);
  const hasUnprovenMessages = state.facts.unproven.size > 0;
  return {
    ...part,
    assumptions: state.assumptions.report({ isWhole, hasUnprovenMessages, failure }),
  };
}

/** Whether each member and each sender has a journal that begins with its first start. */
function hasAllJournals({ members }: Prescan, { facts, replays }: AuditState): boolean {
  return [...members, ...facts.withoutJournal].every((id) => replays.get(id)?.beginsLate === null);
}

/** The violation of `failure`. If logs diverge, it lists each server's entry. */
async function withDivergence(
  { violation, divergentEntry }: AuditFailure,
  cluster: string,
  servers: ReadonlyMap<string, readonly JournalFile[]>,
  { yielder }: AuditState,
): Promise<AuditViolation> {
  if (divergentEntry === null) return violation;
  const scan = reportLogDivergence(violation, divergentEntry, cluster, servers);
  let next = scan.next();
  while (next.done !== true) {
    if (yielder.isOver && !(await yielder.next(next.value))) return violation;
    next = scan.next();
  }
  return next.value;
}

function missingOf({ replays }: AuditState): ReadonlyMap<string, JournalGaps> {
  return new Map([...replays].map(([server, { missing }]) => [server, missing]));
}

async function runPrescan(
  servers: ReadonlyMap<string, readonly JournalFile[]>,
  yielder: EventLoopYield,
): Promise<Prescan> {
  const reading = prescan(servers);
  let read = reading.next();
  while (read.done !== true) {
    if (yielder.isOver) await yielder.next(0);
    read = reading.next(yielder.isStopped);
  }
  return read.value;
}

async function stepCheck(
  { members, bootstrap, configs }: Prescan,
  options: StepCheckOptions,
  yielder: EventLoopYield,
): Promise<StepCheck> {
  const known = new Map<string, Conformance>();
  for (const config of configs) {
    const key = StepCheck.settingsOf(config);
    if (known.has(key)) continue;
    if (!(await yielder.next(0))) break;
    known.set(key, await loadConformanceOf(members, bootstrap, config));
  }
  return new StepCheck(known, members, options);
}

async function run(
  servers: ReadonlyMap<string, readonly JournalFile[]>,
  cluster: string,
  { facts, assumptions, steps, replays, yielder }: AuditState,
): Promise<void> {
  const observer: Observer = {
    started: (place, config, host, isFirst) => {
      facts.started(place, config, host, isFirst);
      assumptions.started(place, config, host);
      steps?.started(place, config, host);
    },
    skipped: (event, place) => {
      facts.skipped(event, place);
      assumptions.skipped(event, place);
    },
    stepped: (transition) => {
      facts.stepped(transition);
      assumptions.stepped(transition);
      steps?.stepped(transition);
    },
  };
  let before = 0;
  for (const [server, files] of servers) {
    if (yielder.isStopped) return;
    const replay = new ServerReplay(server, cluster, observer);
    replays.set(server, replay);
    for (const done of replay.replay(files)) {
      if (yielder.isOver && !(await yielder.next(before + done))) return;
    }
    before += replay.report(files).steps;
  }
}

function partOf(
  servers: ReadonlyMap<string, readonly JournalFile[]>,
  scanned: Prescan,
  { facts, steps, replays, yielder }: AuditState,
  violation: AuditViolation | null,
  { wholeLogs = false }: AuditOptions,
): Omit<AuditPart, "assumptions"> {
  const reports = [...replays].map(([server, replay]) => replay.report(servers.get(server) ?? []));
  const divergences = [...replays.values()].flatMap((it) => it.divergences);
  const count = reports.reduce((sum, it) => sum + it.steps, 0);
  const senders = [...facts.withoutJournal].filter((id) => scanned.members.includes(id)).sort();
  const open = [
    divergences.length > 0 && "steps of an older kernel were not replayed",
    senders.length > 0 && `no journal shows what ${senders.join(", ")} did: name every directory`,
    count === 0 && "the journals have no step",
  ].filter((it) => it !== false);
  const finished = open.length > 0 ? "incomplete" : "verified";
  return {
    verdict: violation !== null ? "violated" : yielder.isStopped ? "interrupted" : finished,
    gaps: violation === null && !yielder.isStopped ? open : [],
    cluster: scanned.cluster,
    servers: reports,
    counts: {
      steps: count,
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
      ...missingJournals(scanned, servers, facts),
      ...(steps === null ? [NOT_COMPARED] : wholeLogs ? [] : [COMPARED_IN_PART]),
      ...NEVER_COVERED,
    ],
    fault: violation,
  };
}

/** Merges the shards: the report with the earliest violation, and the summed counts. */
export function reportOf(parts: readonly AuditPart[]): AuditReport {
  const violating = parts.filter(({ fault: violation }) => violation !== null);
  const [first] = (violating.length > 0 ? violating : parts).toSorted(
    (a, b) => a.counts.steps - b.counts.steps,
  );
  if (first === undefined) throw new RangeError("an audit has at least one part");
  const { tally: _, ...report } = first;
  const tallies = parts.flatMap(({ tally }) => tally ?? []);
  const sum = (key: "conforming" | "invariants" | "skipped" | "overflowing"): number =>
    tallies.reduce((total, tally) => total + tally[key], 0);
  const actions = tallies.flatMap(({ actionsExercised }) => actionsExercised);
  return {
    ...report,
    counts: { ...first.counts, conforming: sum("conforming"), invariants: sum("invariants") },
    actionsExercised: [...new Set(actions)].sort(),
    notCovered: [
      ...notCompared(sum("skipped"), "messages from servers that never were members"),
      ...notCompared(sum("overflowing"), "steps with an index or a term above 2147483647"),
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

/** Limits of every audit. */
const NEVER_COVERED = [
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

function missingRuns(first: number): string {
  if (first === 1) return "it ran before its journal began.";
  return first === 2 ? "run 1 is missing." : `runs 1 to ${first - 1} are missing.`;
}

function missingJournals(
  { members }: Prescan,
  servers: ReadonlyMap<string, unknown>,
  { withoutJournal }: ClusterFacts,
): readonly string[] {
  const absent = [...new Set([...members, ...withoutJournal])]
    .filter((id) => !servers.has(id))
    .sort();
  if (absent.length === 0) return [];
  const who = absent.join(", ");
  return [`No journal of ${who}: what it did, and whether it sent what came from it.`];
}
