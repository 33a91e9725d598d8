/** One audit from its directories to the exit code: progress, interruption, the reports. */

import {
  checkLinearizability,
  isHistoryError,
  namedModels,
  operationsOf,
  parseHistory,
} from "../../linearizability/index.ts";
import { reconstructTrace } from "../../model-checker/raft/audit/reconstruct-trace.ts";
import {
  AuditInputError,
  type AuditReport,
  type AuditViolation,
} from "../../model-checker/raft/audit/report.ts";
import { formatTrace, traceOf } from "../../model-checker/raft/trace/trace.ts";
import { MAX_BYTES } from "../../text/read.ts";
import { exploreLine } from "../check/run-check.ts";
import { EXIT, UsageError } from "../common/exit-codes.ts";
import { duration, grouped, rounded } from "../common/progress.ts";
import { paint, printLines } from "../common/terminal.ts";
import { readGiven, writeGiven } from "../common/user-files.ts";
import { type ProgressHandle, withProgress } from "../common/with-progress.ts";
import { sentenceOf } from "../linearizability/report.ts";
import { auditOnThreads } from "./audit-threads.ts";
import { auditPage } from "./html-report.ts";
import {
  type AuditRun,
  auditJson,
  auditLines,
  auditSentence,
  type HistoryOutcome,
  verdictOf,
} from "./report.ts";

/** What to audit and how to show it. */
export interface AuditSettings {
  readonly directories: readonly string[];
  readonly history: string | undefined;
  readonly model: string | undefined;
  readonly html: string | undefined;
  /** Where to save what led to a fault. */
  readonly trace: string | undefined;
  /** Steps are replayed, but not compared with the specification. */
  readonly replayOnly: boolean;
  /** Steps are compared on whole logs, not on the part that they can touch. */
  readonly wholeLogs: boolean;
  /** How many threads compare steps; by default one a core. */
  readonly threads: number | undefined;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly canColor: boolean;
}

/**
 * Audits the journals and prints what was found. Sets the exit code.
 * @throws UsageError for what cannot be read.
 */
export async function runAudit(settings: AuditSettings): Promise<void> {
  const { html, json, quiet, canColor } = settings;
  const started = performance.now();
  const history = historyOutcome(settings);
  const { report, signalCode } = await withProgress(quiet, async (attendance) => {
    const report = await audited(settings, started, attendance);
    return { report, signalCode: attendance.exitCode() };
  });
  const run: AuditRun = { report, history, seconds: (performance.now() - started) / 1000 };
  const verdict = verdictOf(run);
  const limit = signalCode ?? EXIT.limit;
  process.exitCode = {
    verified: EXIT.ok,
    violated: EXIT.violated,
    interrupted: limit,
    incomplete: EXIT.limit,
  }[verdict];
  if (html !== undefined) writeGiven(html, auditPage(run));
  const end = report.fault === null ? [] : ["", traceLine(settings, report.fault)];
  if (json) printLines([JSON.stringify(auditJson(run), null, 2)]);
  else if (quiet) printLines([auditSentence(run)]);
  else printLines([...auditLines(run, paint(canColor)), ...end]);
}

/** Saves what led to a fault, if that is wished. Says how to watch it, or why nobody can. */
function traceLine({ trace, directories }: AuditSettings, fault: AuditViolation): string {
  if (trace === undefined) return "To watch what led to this fault, add --trace FILE.";
  const told = reconstructTrace(directories, fault);
  if ("fault" in told) return `${trace} is not written: ${told.fault}.`;
  writeGiven(trace, formatTrace(traceOf(told)));
  return exploreLine(trace);
}

/** Milliseconds between two lines of progress. */
const PAUSE = 100;

async function audited(
  { directories, replayOnly, wholeLogs, threads }: AuditSettings,
  started: number,
  { signal, show }: ProgressHandle,
): Promise<AuditReport> {
  let shown = started;
  const onProgress = (steps: number): void => {
    const now = performance.now();
    if (now - shown < PAUSE) return;
    shown = now;
    const seconds = (now - started) / 1000;
    show(`${grouped(steps)} steps  ${rounded(steps / seconds)}/s  ${duration(seconds)}`);
  };
  try {
    const shouldStop = (): boolean => signal.aborted;
    const conformance = !replayOnly;
    const options = { directories, conformance, wholeLogs, onProgress, shouldStop };
    return await auditOnThreads(options, threads);
  } catch (error) {
    if (error instanceof AuditInputError) throw new UsageError(error.message);
    throw error;
  }
}

function historyOutcome({ history, model }: AuditSettings): HistoryOutcome | null {
  if (history === undefined && model === undefined) return null;
  if (history === undefined || model === undefined) {
    throw new UsageError("--history FILE and --model NAME go together");
  }
  const named = namedModels.get(model);
  if (named === undefined) throw new UsageError(`there is no model ${model}`);
  const calls = parseHistory(readGiven(history, undefined, MAX_BYTES.history), "auto");
  const operations = isHistoryError(calls) ? calls : operationsOf(named, calls);
  if (isHistoryError(operations))
    throw new UsageError(`${history}:${operations.line}: ${operations.fault}`);
  const outcome = checkLinearizability(named.model, operations);
  const run = { named, operations, outcome, seconds: 0, isInterrupted: false };
  return { file: history, sentence: sentenceOf(run), verdict: outcome.verdict };
}
