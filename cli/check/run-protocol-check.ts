/** Runs the check of a user's protocol, from its file to the exit code. */

import { normalizeBounds } from "../../model-checker/protocol/deprecated-spellings.ts";
import type { ProtocolBounds } from "../../model-checker/protocol/protocol.ts";
import { losesMessages } from "../../model-checker/protocol/reference-model.ts";
import type { ProtocolResult } from "../../model-checker/protocol-check/check-protocol.ts";
import { counted } from "../../text/format.ts";
import { EXIT } from "../common/exit-codes.ts";
import { duration, statesText } from "../common/progress.ts";
import { type OutputSettings, paintVerdict, printReport } from "../common/report.ts";
import { withProgress } from "../common/with-progress.ts";
import { checkWithWatchdog } from "./protocol-watchdog.ts";
import type { ProtocolOutcome, ProtocolRequest } from "./protocol-worker.ts";
import { CHECK_STOPPED } from "./report.ts";
import type { UnboundedMode } from "./unbounded-flags.ts";

type AnyResult = ProtocolResult<unknown, unknown, unknown, unknown>;

export interface ProtocolSettings extends OutputSettings {
  readonly file: string;
  /** From flags. They override the file's bounds. */
  readonly bounds: ProtocolBounds;
  readonly options: ProtocolRequest["options"];
}

/**
 * Checks the `protocol` that a file exports within its `bounds`, and prints the report. Sets
 * the exit code.
 * @throws UsageError if the file cannot be loaded, exports none, or its protocol is invalid.
 */
export async function runProtocolCheck(settings: ProtocolSettings): Promise<void> {
  const { file, options } = settings;
  const { bounds, result, counterexample, hasSymmetry, signalCode } = await inWorker<AnyResult>(
    settings,
    null,
  );
  process.exitCode = signalCode ?? exitCodeOf(result);
  const verdict = sentenceOf(result);
  printReport(settings, {
    data: () => ({ file, bounds, ...result }),
    verdict,
    lines: (paint) => [
      `${paintVerdict(verdict, exitCodeOf(result), paint)}, within these bounds:`,
      `  ${boundsText(normalizeBounds(bounds))}`,
      ...(counterexample.length === 0 ? [] : ["", ...counterexample.map((line) => `  ${line}`)]),
      ...(result.notes.length === 0 ? [] : ["", ...result.notes.map((note) => `${note}.`)]),
      "",
      figuresOf(result, hasSymmetry && options.symmetry !== false),
    ],
  });
}

/** Runs a check with a progress line. `mode` decides which, and so the type of the result. */
export function inWorker<Result extends ProtocolOutcome["result"]>(
  { file, bounds, options, quiet }: ProtocolSettings,
  mode: UnboundedMode | null,
): Promise<
  Omit<ProtocolOutcome, "result"> & { readonly result: Result; readonly signalCode: number | null }
> {
  return withProgress(quiet, async ({ signal, exitCode, show }) => {
    const outcome = await checkWithWatchdog({ file, bounds, options, mode }, { signal, show });
    const signalCode = outcome.result.stoppedBy === "interrupted" ? exitCode() : null;
    return { ...outcome, result: outcome.result as Result, signalCode };
  });
}

function exitCodeOf({ verdict, unreached, gaps }: AnyResult): number {
  if (verdict === "limit") return EXIT.limit;
  return verdict === "violated" || unreached.length + gaps.length > 0 ? EXIT.violated : EXIT.ok;
}

/** The verdict in one sentence, without its bounds. */
function sentenceOf(result: AnyResult): string {
  const { verdict, stoppedBy, distinct, unreached, gaps, violation } = result;
  if (violation?.again !== undefined) return `Violated: ${violation.property}, which may never be`;
  if (violation !== null) {
    return `Violated: ${violation.property}, by ${counted(violation.steps.length, "step")}`;
  }
  if (verdict === "limit") {
    const why =
      stoppedBy === "unbounded" ? "Incomplete" : CHECK_STOPPED[stoppedBy ?? "interrupted"];
    return `${why}: every property holds in the ${statesText(distinct)} visited so far`;
  }
  const holds = "every property holds in every reachable state";
  const never = unreached.length === 0 ? [] : [`this never happened: ${unreached.join(", ")}`];
  const missing = [...gaps, ...never];
  return missing.length === 0
    ? `Verified: ${holds}`
    : `Incomplete: ${holds}, but ${missing.join("; and ")}`;
}

function figuresOf(
  { distinct, depth, seconds, violation, isReduced }: AnyResult,
  isSymmetric: boolean,
): string {
  const how = [...(isReduced ? ["--no-reduce"] : []), ...(isSymmetric ? ["--no-symmetry"] : [])];
  const states = `${statesText(distinct)}, to depth ${depth}`;
  const visited = `Visited ${states}, in ${duration(seconds)}.`;
  if (violation !== null || how.length === 0) return visited;
  return `${visited} To leave out none: ${how.join(" ")}`;
}

function networkText(bounds: ProtocolBounds): string {
  if (bounds.network === "unordered-duplicating")
    return "messages arrive in any order, again and again, or never";
  const mayLose = losesMessages(bounds);
  return bounds.network === "fifo"
    ? `messages arrive in the order of sending${mayLose ? ", or never" : ""}`
    : `messages arrive in any order, ${mayLose ? "once or never" : "and none is lost"}`;
}

export function boundsText(bounds: ProtocolBounds): string {
  const { messages, duplications, crashes = 0, inputs = {}, byzantine = [] } = bounds;
  return [
    networkText(bounds),
    ...(bounds.mergeEqual === true ? ["equal messages in flight count as one"] : []),
    ...(messages === undefined ? [] : [`at most ${counted(messages, "message")} in flight`]),
    ...(duplications === undefined ? [] : [counted(duplications, "duplication")]),
    Number.isFinite(crashes) ? counted(crashes, "crash", "crashes") : "unlimited crashes",
    ...Object.entries(inputs).map(([input, limit]) => `${input}: ${limit}`),
    ...(byzantine.length === 0 ? [] : [`Byzantine: ${byzantine.join(", ")}`]),
  ].join("; ");
}
