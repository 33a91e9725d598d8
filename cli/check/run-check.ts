/** One check from start to exit code: progress, interruption, the trace file, the report. */

import { linkTo } from "../../explorer/model/link.ts";
import type { Bug } from "../../model-checker/raft/bugs/bug.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import { CONFORMANCE, type Conformance } from "../../model-checker/raft/conformance/contract.ts";
import type { Explanation } from "../../model-checker/raft/trace/explain.ts";
import { type Replayed, replay } from "../../model-checker/raft/trace/replay.ts";
import { shrink } from "../../model-checker/raft/trace/shrink.ts";
import {
  type Counterexample,
  formatTrace,
  type Trace,
  traceOf,
} from "../../model-checker/raft/trace/trace.ts";
import { jsonText } from "../common/json.ts";
import { progressLine } from "../common/progress.ts";
import { quoted } from "../common/shell-quote.ts";
import { paint, printLines, screen } from "../common/terminal.ts";
import { demandWritable, writeGiven } from "../common/user-files.ts";
import { withProgress } from "../common/with-progress.ts";
import type { CheckpointFile } from "./checkpoint-file.ts";
import { counterexampleLines, pictureOf } from "./counterexample.ts";
import { detailLines, exitCodeOf, reportLines, verdictSentence } from "./report.ts";
import { bugLines } from "./seeded-bugs.ts";

/** How to show a check. */
export interface Settings {
  readonly options: CheckOptions;
  /** The known bug that the kernel in `options` has, or null. */
  readonly bug: Bug | null;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly verbose: boolean;
  /** Where to save a counterexample, or null. */
  readonly traceFile: string | null;
  /** Where to draw it, or null. */
  readonly svgFile: string | null;
  readonly canColor: boolean;
  /** Where the search is kept if it stops early, or null. */
  readonly searchFile: CheckpointFile | null;
}

/** Anything that answers like `check`. */
export type Checker = (options: CheckOptions) => Promise<CheckResult>;

/**
 * Runs `check` and prints what it finds. Sets the exit code.
 * @throws UsageError where the trace or the picture cannot be written.
 * @throws Error where a counterexample does not replay: engine and world disagree.
 */
export async function runCheck(check: Checker, settings: Settings): Promise<void> {
  const { json, quiet, traceFile, svgFile } = settings;
  for (const file of [traceFile, svgFile]) if (file !== null) demandWritable(file);
  const { searchFile } = settings;
  const { result, signalCode } = await withProgress(quiet, async ({ signal, exitCode, show }) => {
    show("starting");
    const onProgress: CheckOptions["onProgress"] = (progress) => show(progressLine(progress));
    if (searchFile !== null) searchFile.onWrite = () => show("keeping the search for later");
    const keeping = searchFile === null ? {} : { checkpoint: searchFile };
    const result = await check({ ...settings.options, ...keeping, signal, onProgress });
    return { result, signalCode: result.stoppedBy === "interrupted" ? exitCode() : null };
  });
  process.exitCode = signalCode ?? exitCodeOf(result);
  const hint = searchFile?.finish(result) ?? null;
  const told = result.trace === null ? null : await tell(result.trace, settings);
  if (told !== null && svgFile !== null) writeGiven(svgFile, pictureOf(told.replayed));
  const shown = { ...result, trace: told?.trace ?? null };
  if (json) printLines([jsonText({ bug: settings.bug?.name ?? null, ...shown })]);
  else if (quiet) printLines([verdictSentence(shown, settings.bug !== null)]);
  else
    printLines([...humanLines(shown, told?.replayed ?? null, settings), ...(hint ? [hint] : [])]);
}

/** Only a violation of the specification needs the specification to replay. */
export async function conformanceOf({
  property,
  bounds,
}: Pick<Trace, "property" | "bounds">): Promise<Conformance | null> {
  if (property !== CONFORMANCE) return null;
  const { loadConformance } = await import("../../model-checker/raft/conformance/conformance.ts");
  return loadConformance(bounds);
}

/** A counterexample without the steps that it does not need, run again. */
interface Told {
  readonly trace: Counterexample & { readonly explanation: Explanation };
  readonly replayed: Replayed;
}

/**
 * Shortens and replays a counterexample, and saves it with what each action led to.
 * @throws Error where it does not replay: engine and world disagree.
 */
async function tell(
  counterexample: Counterexample,
  { options: { kernel }, bug, traceFile }: Settings,
): Promise<Told> {
  const conformance = await conformanceOf(counterexample);
  const short = shrink(counterexample, kernel, conformance);
  const replayed = replay(traceOf(short), kernel, conformance);
  if (!replayed.ok) {
    const { line, why } = replayed;
    throw new Error(`the counterexample does not replay: at line ${line}: ${why}`);
  }
  const digests = replayed.steps.map(({ digest }) => digest);
  const saved = bug === null ? short : { ...short, bug: bug.name };
  if (traceFile !== null) writeGiven(traceFile, formatTrace(traceOf(saved, digests)));
  const { explanation } = replayed;
  if (explanation === null) throw new Error("a counterexample violates something");
  return { trace: { ...short, explanation }, replayed };
}

function humanLines(
  result: CheckResult,
  replayed: Replayed | null,
  { bug, canColor, verbose, traceFile }: Settings,
): readonly string[] {
  const room = screen(canColor);
  const about = bug === null ? [] : bugLines(bug);
  const style = { paint: paint(canColor), hasBug: bug !== null, verbose, screen: room };
  const report = [...about, ...reportLines(result, style)];
  const details = ["", ...detailLines(result, style)];
  if (replayed === null) return [...report, ...details];
  const schedule = replayed.steps.map(({ text }) => text);
  const link = linkTo({ bounds: result.bounds, ...(bug && { bug: bug.name }), schedule });
  const end =
    traceFile === null
      ? "To save this counterexample and replay it, add --trace FILE."
      : `reproduce: npx quorate replay ${quoted(traceFile)}`;
  const story = counterexampleLines(replayed, room, verbose);
  return [...report, "", ...story, ...details, end, exploreLine(traceFile ?? link)];
}

/** How to see a run in the browser: by its file, or by its address. */
export function exploreLine(run: string): string {
  return `watch it:  npx quorate explore ${quoted(run)}`;
}
