/** One check of somebody's own protocol, from its file to the exit code. */

import type { ProtocolBounds } from "../../model-checker/protocol/protocol.ts";
import { losesMessages } from "../../model-checker/protocol/reference-model.ts";
import type { ProtocolResult } from "../../model-checker/protocol-check/check-protocol.ts";
import { counted } from "../../model-checker/raft/trace/render/format.ts";
import { EXIT } from "../common/exit-codes.ts";
import { jsonText } from "../common/json.ts";
import { duration, statesText } from "../common/progress.ts";
import { type Paint, paint, printLines } from "../common/terminal.ts";
import { withProgress } from "../common/with-progress.ts";
import type { ProtocolRequest } from "./protocol-thread.ts";
import { checkOnThread } from "./protocol-threads.ts";
import { STOPPED } from "./report.ts";

type AnyResult = ProtocolResult<unknown, unknown, unknown, unknown>;

/** What to check and how to show it. */
export interface ProtocolSettings {
  readonly file: string;
  /** What the command line says of them; the file says the rest. */
  readonly bounds: ProtocolBounds;
  readonly options: ProtocolRequest["options"];
  readonly json: boolean;
  readonly quiet: boolean;
  readonly canColor: boolean;
}

/**
 * Checks the `protocol` that a file exports within its `bounds`, and prints what was found. Sets
 * the exit code.
 * @throws UsageError where the file cannot be loaded, exports none, or is at fault.
 */
export async function runProtocolCheck(settings: ProtocolSettings): Promise<void> {
  const { file, json, quiet, canColor, options } = settings;
  const { bounds, result, story, isAlike, signalCode } = await withProgress(
    quiet,
    async ({ signal, exitCode, show }) => {
      const quest = { file, bounds: settings.bounds, options };
      const finding = await checkOnThread(quest, { signal, show });
      const isStopped = finding.result.stoppedBy === "interrupted";
      return { ...finding, signalCode: isStopped ? exitCode() : null };
    },
  );
  process.exitCode = signalCode ?? exitCodeOf(result);
  if (json) printLines([jsonText({ file, bounds, ...result })]);
  else if (quiet) printLines([sentenceOf(result)]);
  else {
    printLines([
      ...headLines(result, bounds, paint(canColor)),
      ...(story.length === 0 ? [] : ["", ...story.map((line) => `  ${line}`)]),
      ...(result.notes.length === 0 ? [] : ["", ...result.notes.map((note) => `${note}.`)]),
      "",
      figuresOf(result, isAlike && options.symmetry !== false),
    ]);
  }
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
    const why = stoppedBy === "unbounded" ? "Incomplete" : STOPPED[stoppedBy ?? "interrupted"];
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

function headLines(result: AnyResult, bounds: ProtocolBounds, paint: Paint): readonly string[] {
  const sentence = sentenceOf(result);
  const colon = sentence.indexOf(":");
  const code = exitCodeOf(result);
  const colour = code === EXIT.ok ? "green" : code === EXIT.limit ? "yellow" : "red";
  return [
    `${paint(sentence.slice(0, colon), colour)}${sentence.slice(colon)}, within these bounds:`,
    `  ${boundsText(bounds)}`,
  ];
}

function networkText(bounds: ProtocolBounds): string {
  if (bounds.network === "again") return "messages arrive in any order, again and again, or never";
  const mayLose = losesMessages(bounds);
  return bounds.network === "fifo"
    ? `messages arrive in the order of sending${mayLose ? ", or never" : ""}`
    : `messages arrive in any order, ${mayLose ? "once or never" : "and none is lost"}`;
}

function boundsText(bounds: ProtocolBounds): string {
  const { messages, duplications, crashes = 0, inputs = {}, liars = [] } = bounds;
  return [
    networkText(bounds),
    ...(bounds.mergeEqual === true ? ["equal messages in flight count as one"] : []),
    ...(messages === undefined ? [] : [`at most ${counted(messages, "message")} in flight`]),
    ...(duplications === undefined ? [] : [counted(duplications, "duplication")]),
    counted(crashes, "crash", "crashes"),
    ...Object.entries(inputs).map(([input, limit]) => `${input}: ${limit}`),
    ...(liars.length === 0 ? [] : [`liars: ${liars.join(", ")}`]),
  ].join("; ");
}
