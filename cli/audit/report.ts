/** An audit's report: the verdict, the checks, the gaps, and the first violation. */

import { counted } from "../../lib/text/format.ts";
import type {
  AuditCounts,
  AuditReport,
  AuditViolation,
  JournalPosition,
  ServerReport,
} from "../../model-checker/raft/audit/report.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import { EXIT } from "../common/exit-codes.ts";
import { paintVerdict } from "../common/judge.ts";
import { duration, grouped } from "../common/progress.ts";
import { tableLines } from "../common/table.ts";
import type { Paint } from "../common/terminal.ts";

/** A client history that was decided beside the journals. */
export interface HistoryOutcome {
  readonly file: string;
  /** In one sentence. */
  readonly sentence: string;
  readonly verdict: "linearizable" | "incomplete" | "violated" | "unknown";
}

/** An audit, and how long it took. */
export interface AuditRun {
  readonly report: AuditReport;
  /** null where no history was given. */
  readonly history: HistoryOutcome | null;
  readonly seconds: number;
}

/** The combined verdict of the journals and the history. */
export function verdictOf({ report, history }: AuditRun): AuditReport["verdict"] {
  if (report.verdict === "violated" || history?.verdict === "violated") return "violated";
  if (report.verdict === "verified" && history?.verdict === "incomplete") return "incomplete";
  return history?.verdict === "unknown" ? "interrupted" : report.verdict;
}

export function exitCodeOf(run: AuditRun): number {
  const verdict = verdictOf(run);
  // As `quorate linearizability` does.
  if (run.history?.verdict === "incomplete") return EXIT.violated;
  return verdict === "verified" ? EXIT.ok : verdict === "violated" ? EXIT.violated : EXIT.limit;
}

/** The verdict in one sentence. */
export function auditSentence(run: AuditRun): string {
  const { report, history } = run;
  const { cluster, counts, servers, fault: violation } = report;
  const whose = `cluster ${cluster}`;
  switch (verdictOf(run)) {
    case "verified": {
      const of = counted(servers.length, "server");
      return `Verified: ${grouped(counts.steps)} steps of ${of}, ${whose}`;
    }
    case "violated": {
      // The sentence of a history begins with its verdict.
      if (violation === null) return `${history?.sentence}`;
      const at = violation.place === null ? "" : ` at ${placeText(violation.place)}`;
      return `Violated: ${titleOf(violation.rule)}${at}, ${whose}`;
    }
    case "incomplete":
      if (report.verdict !== "incomplete") return `${history?.sentence}`;
      return `Incomplete: no violation, but ${report.gaps.join("; and ")}, ${whose}`;
    case "interrupted":
      if (report.verdict !== "interrupted") return `${history?.sentence}`;
      return `Interrupted: no violation in the first ${grouped(counts.steps)} steps, ${whose}`;
  }
}

function placeText({ file, line }: JournalPosition): string {
  return `${file}:${line}`;
}

/** What was checked, and how often. */
export function checksOf({ report, history }: AuditRun): readonly (readonly [string, string])[] {
  const { counts } = report;
  const names: readonly (readonly [keyof AuditCounts, string])[] = [
    ["steps", "steps replayed by the kernel, each with the recorded outcome"],
    ["conforming", "steps and server starts that conform to tla/Raft.tla"],
    ["invariants", "evaluations of state and step invariants"],
    ["elections", "elections: one leader per term, which held every committed entry"],
    ["votes", "votes: one per server and term, also across restarts"],
    ["restarts", "restarts, each from a state that the previous run may have made durable"],
    ["entries", "entries stored: the same at each index and term"],
    ["committed", "entries committed: the same on every server"],
    ["snapshots", "snapshots that match the committed log"],
    ["received", "messages received, each matched with its send"],
  ];
  const checks = names.map(([name, about]) => [grouped(counts[name]), about] as const);
  return history === null ? checks : [...checks, ["1", `client history: ${history.sentence}`]];
}

export function notCoveredOf({ report, history }: AuditRun): readonly string[] {
  if (history !== null) return report.notCovered;
  return [...report.notCovered, "No client history was given (--history)."];
}

export const ASSUMPTIONS_HEADING = "What the theorem of quorate prove assumes";

/** For each assumption: its name, its status, and why. */
function assumptionsOf({ report }: AuditRun): readonly (readonly string[])[] {
  return report.assumptions.map(({ name, status, detail }) => [name, status, detail]);
}

export function serverLine(it: ServerReport): string {
  const parts = [
    `${grouped(it.steps)} steps`,
    `${counted(it.runs, "run")} (${it.crashes} crashed)`,
    counted(it.files, "file"),
    `term ${it.term}`,
    `committed ${grouped(it.commitIndex)} of ${grouped(it.lastIndex)}`,
    it.isSealed ? "sealed" : "unsealed",
  ];
  return parts.join(", ");
}

/** The offending step, in lines. */
export function violationLines({ rule, what, place, event }: AuditViolation): readonly string[] {
  const step = place?.step ?? null;
  const at = place === null ? "" : `${place.server}, run ${place.run}`;
  return [
    ...(place === null
      ? []
      : [`${placeText(place)} (${at}${step === null ? "" : `, step ${step}`})`]),
    ...`${titleOf(rule)}: ${what}`.split("\n"),
    ...(event === null
      ? []
      : [`event ${event.length > 400 ? `${event.slice(0, 400)}...` : event}`]),
  ];
}

/** The whole report as text. */
export function auditLines(run: AuditRun, paint: Paint): readonly string[] {
  const { report, seconds } = run;
  const { fault: violation } = report;
  return [
    paintVerdict(auditSentence(run), exitCodeOf(run), paint),
    `  in ${duration(seconds)}, ${grouped(report.counts.steps / seconds)} steps a second`,
    ...(violation === null ? [] : ["", ...violationLines(violation).map((line) => `  ${line}`)]),
    "",
    "Servers",
    ...report.servers.flatMap((it) => [`  ${it.server}: ${serverLine(it)}`, `    head ${it.head}`]),
    "",
    violation === null ? "Checked" : "Checked before the violation",
    ...tableLines(checksOf(run), { isIndented: true }),
    "",
    ASSUMPTIONS_HEADING,
    ...tableLines(assumptionsOf(run), { isIndented: true }),
    "",
    "Not covered",
    ...notCoveredOf(run).map((line) => `  ${line}`),
  ];
}

/** The whole report as data. */
export function auditJson(run: AuditRun): object {
  const { report, history, seconds } = run;
  return {
    ...report,
    verdict: verdictOf(run),
    notCovered: notCoveredOf(run),
    history,
    seconds,
  };
}
