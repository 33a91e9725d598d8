/** Runs one check of Raft: progress, the checkpoint, the trace file and the report. */

import { linkTo } from "../../explorer/model/link.ts";
import type { Bug } from "../../model-checker/raft/catalog/bugs/bug.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import { CONFORMANCE, type Conformance } from "../../model-checker/raft/conformance/contract.ts";
import { shrink } from "../../model-checker/raft/random/shrink.ts";
import type { Explanation } from "../../model-checker/raft/trace/explain.ts";
import { counterexampleLines } from "../../model-checker/raft/trace/render/counterexample.ts";
import { pictureOf } from "../../model-checker/raft/trace/render/svg.ts";
import { type Replayed, replay } from "../../model-checker/raft/trace/replay.ts";
import {
  type Counterexample,
  formatTrace,
  type Trace,
  traceOf,
} from "../../model-checker/raft/trace/trace.ts";
import { always, endToEnd } from "../../spec/index.ts";
import type { Conclusion, Session } from "../common/conclusion.ts";
import { progressLine } from "../common/progress.ts";
import { quoted } from "../common/shell-quote.ts";
import { paint, screen } from "../common/terminal.ts";
import { writeUserFile } from "../common/user-files.ts";
import type { CheckpointFile } from "./checkpoint-file.ts";
import type { KernelFile } from "./kernel-file.ts";
import { detailLines, judgeCheck, reportLines } from "./report.ts";

export interface Settings extends Session {
  readonly options: CheckOptions;
  /** The seeded bug that the kernel in `options` has, or null. */
  readonly bug: Bug | null;
  readonly kernelFile?: KernelFile | undefined;
  readonly verbose: boolean;
  /** Where to save a counterexample, or null. */
  readonly traceFile: string | null;
  /** Where to draw it, or null. */
  readonly svgFile: string | null;
  readonly checkpointFile: CheckpointFile | null;
}

/** `check`, or a stand-in such as a worker. */
export type Checker = (options: CheckOptions) => Promise<CheckResult>;

/**
 * @throws UsageError if the trace or the picture cannot be written.
 * @throws Error if a counterexample does not replay: engine and reference model disagree.
 */
export async function runCheck(
  check: Checker,
  settings: Settings,
): Promise<Conclusion & { readonly result: CheckResult }> {
  const { checkpointFile } = settings;
  const result = await settings.withProgress(({ signal, show }) => {
    show("starting");
    const onProgress: CheckOptions["onProgress"] = (progress) => show(progressLine(progress));
    if (checkpointFile !== null) checkpointFile.onWrite = () => show("writing the checkpoint");
    const checkpoint = checkpointFile === null ? {} : { checkpoint: checkpointFile };
    return check({ ...settings.options, ...checkpoint, signal, onProgress });
  });
  const hint = checkpointFile?.finish(result) ?? null;
  const shrunk = result.trace === null ? null : await shrinkAndSave(result.trace, settings);
  const shown = { ...result, trace: shrunk?.trace ?? null };
  return {
    ...judgeCheck(shown, settings.bug !== null),
    result,
    data: () => ({ ...subjectData(settings), ...shown }),
    lines: () => [...humanLines(shown, shrunk, settings), ...(hint ? [hint] : [])],
  };
}

/** The lines that precede a report: they say whose code it is about. */
export function subjectLines({ bug, kernelFile: own, options }: Settings): readonly string[] {
  if (own !== undefined) {
    const isUnused = own.exports.includes("withSessions") && !options.bounds.sessions;
    const note = isUnused ? " Only a check with --sessions runs withSessions." : "";
    return [`From ${own.file}: ${own.exports.join(", ")}.${note}`, ""];
  }
  if (bug === null) return [];
  const known = bug.source === undefined ? "" : ` Known from ${bug.source}.`;
  return [`The kernel has the bug ${bug.name}: ${bug.about}.${known}`, ""];
}

/** The same for `--json`. */
export function subjectData({ bug, kernelFile: own }: Settings): object {
  return {
    bug: bug?.name ?? null,
    ...(own && { kernel: { file: own.file, exports: own.exports } }),
  };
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

interface Shrunk {
  readonly trace: Counterexample & { readonly explanation: Explanation };
  readonly replayed: Replayed;
}

/**
 * Shrinks and replays a counterexample, saves it with the digest of each state, and draws it.
 * @throws Error if it does not replay: engine and reference model disagree.
 */
export async function shrinkAndSave(
  counterexample: Counterexample,
  { options: { kernel }, bug, traceFile, svgFile }: Settings,
): Promise<Shrunk> {
  const conformance = await conformanceOf(counterexample);
  const short = shrink(counterexample, kernel, conformance);
  const replayed = replay(traceOf(short), kernel, conformance);
  if (!replayed.ok) {
    const { line, why } = replayed;
    throw new Error(`the counterexample does not replay: at line ${line}: ${why}`);
  }
  const digests = replayed.steps.map(({ digest }) => digest);
  const saved = bug === null ? short : { ...short, bug: bug.name };
  if (traceFile !== null) writeUserFile(traceFile, formatTrace(traceOf(saved, digests)));
  const { explanation } = replayed;
  if (explanation === null) throw new Error("a counterexample violates something");
  if (svgFile !== null) {
    writeUserFile(svgFile, pictureOf(replayed.steps, replayed.violation, explanation));
  }
  return { trace: { ...short, explanation }, replayed };
}

function humanLines(
  result: CheckResult,
  shrunk: Shrunk | null,
  settings: Settings,
): readonly string[] {
  const { bug, canColor, verbose } = settings;
  const style = { paint: paint(canColor), hasBug: bug !== null, verbose, screen: screen(canColor) };
  const details = ["", ...detailLines(result, style)];
  return [
    ...subjectLines(settings),
    ...reportLines(result, style),
    ...(shrunk === null ? details : counterexampleReport(shrunk, details, settings)),
  ];
}

/** The chart of a counterexample, `details`, and how to see it again. */
export function counterexampleReport(
  { replayed, trace: { schedule, property } }: Shrunk,
  details: readonly string[],
  { bug, canColor, verbose, traceFile, options, kernelFile }: Settings,
): readonly string[] {
  const link = linkTo({ bounds: options.bounds, ...(bug && { bug: bug.name }), schedule });
  const flag = kernelFile === undefined ? "" : ` --kernel ${quoted(kernelFile.file)}`;
  const end =
    traceFile === null
      ? "To save this counterexample and replay it, add --trace FILE."
      : `reproduce: npx quorate replay ${quoted(traceFile)}${flag}`;
  const chart = counterexampleLines(replayed, screen(canColor), verbose);
  // The explorer cannot load a kernel from a file.
  if (kernelFile !== undefined) return ["", ...chart, ...adviceOnRule(property), ...details, end];
  return ["", ...chart, ...details, end, exploreLine(traceFile ?? link)];
}

/** Step rules and conformance restate our design. A correct kernel of another may break them. */
function adviceOnRule(property: string): readonly string[] {
  const isRule = property === CONFORMANCE || always.some(({ name }) => name === property);
  if (!isRule || endToEnd.some(({ name }) => name === property)) return [];
  return [
    "",
    "This is a rule of quorate's design, which a correct kernel of another design may break.",
    "If you have changed it on purpose, add --properties end-to-end. That checks only the safety",
    "that clients see.",
  ];
}

/** How to see a run in the browser: by its file, or by its address. */
export function exploreLine(run: string): string {
  return `watch it:  npx quorate explore ${quoted(run)}`;
}
