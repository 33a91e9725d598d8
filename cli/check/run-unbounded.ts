/** Runs the unbounded check of Raft, or the verifier of its certificate. Sets the exit code. */
import {
  checkUnbounded,
  type UnboundedResult,
} from "../../model-checker/raft/check/check-unbounded.ts";
import type { CheckOptions } from "../../model-checker/raft/check/result.ts";
import { verifyCertificate } from "../../model-checker/raft/check/verify-cluster-certificate.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import { selectedProperties } from "../../model-checker/raft/model/property-selection.ts";
import { lifted } from "../../model-checker/raft/model/unbounded-cluster.ts";
import { boundsPhrases } from "../../model-checker/raft/trace/render/bounds.ts";
import type { StopReason } from "../../model-checker/search/verdict.ts";
import type { Certificate } from "../../model-checker/unbounded/certificate-format.ts";
import { counted, wrapped } from "../../text/format.ts";
import { paintVerdict, printReport, type Report } from "../common/report.ts";
import { type Paint, screen } from "../common/terminal.ts";
import { assertWritable } from "../common/user-files.ts";
import { withProgress } from "../common/with-progress.ts";
import { kernelFileData, kernelFileLines } from "./kernel-file.ts";
import { omissionLines, reductionLines } from "./report.ts";
import { counterexampleReport, type Settings, shrinkAndSave } from "./run-check.ts";
import { bugLines } from "./seeded-bugs.ts";
import { saveCertificate, type UnboundedMode } from "./unbounded-flags.ts";
import {
  boxesLine,
  certificateFigures,
  certificateVerdict,
  unboundedFigures,
  unboundedVerdict,
  type Verdict,
} from "./unbounded-report.ts";

export async function runUnbounded(mode: UnboundedMode, given: Settings): Promise<void> {
  // A scope may ask for progress too, which only the bounded search decides.
  const settings = { ...given, options: { ...given.options, progress: false, fair: false } };
  const report =
    mode.kind === "verify"
      ? verifierReport(mode.certificate, settings)
      : unboundedReport(mode.certificateFile, settings);
  printReport(settings, await report);
}

/** `checkUnbounded`, or a stand-in. */
export type UnboundedChecker = (options: CheckOptions) => Promise<UnboundedResult>;

/** A report of the search, with what a verifier needs. */
export interface SearchReport extends Report {
  readonly certificate: Certificate | null;
  readonly symmetry: boolean;
}

/** Runs the search with progress, and sets the exit code. */
export async function unboundedReport(
  certificateFile: string | null,
  settings: Settings,
  search: UnboundedChecker = checkUnbounded,
): Promise<SearchReport> {
  const { traceFile, svgFile, bug } = settings;
  for (const file of [traceFile, svgFile]) if (file !== null) assertWritable(file);
  const { result, signalCode } = await interruptible(search, settings);
  const shrunk = result.trace === null ? null : await shrinkAndSave(result.trace, settings);
  const trace = shrunk?.trace ?? null;
  const verdict = unboundedVerdict(result, {
    violation: trace && `${trace.property}, by ${counted(trace.schedule.length, "action")}`,
    hasCrashes: result.bounds.crashes > 0,
    gaps: [],
    properties: result.selection === "all" ? "every safety property" : "every end-to-end property",
    hasBug: bug !== null,
  });
  process.exitCode = signalCode ?? verdict.exitCode;
  const { certificate, ...data } = result;
  const saved = saveCertificate(certificateFile, certificate);
  return {
    certificate,
    symmetry: result.symmetry,
    data: () => ({
      bug: bug?.name ?? null,
      ...kernelFileData(settings.kernelFile),
      ...data,
      trace,
    }),
    verdict: verdict.sentence,
    lines(paint) {
      const bounds = trace?.bounds ?? result.bounds;
      const head = [
        ...headLines(verdict, bounds, settings, paint),
        ...(trace === null ? omissionLines(bounds, screen(settings.canColor)) : []),
        ...reductionLines(result),
      ];
      const figures = ["", unboundedFigures(result), ...saved];
      if (shrunk === null) return [...head, ...coverageLines(result, settings), ...figures];
      return [...head, ...counterexampleReport(shrunk, figures, settings)];
    },
  };
}

/** Runs the verifier with progress, and sets the exit code. `figures` is its shortest report. */
export async function verifierReport(
  certificate: Certificate,
  settings: Settings,
  verifier = verifyCertificate,
): Promise<Report & { readonly figures: string }> {
  const verify = (options: CheckOptions) => verifier(options, certificate);
  const { result, signalCode } = await interruptible(verify, settings);
  const bounds = lifted(settings.options.bounds);
  const verdict = certificateVerdict(result, bounds.crashes > 0);
  process.exitCode = signalCode ?? verdict.exitCode;
  const { properties: selection = "all", conform } = settings.options;
  const about = { bounds, selection, conformance: Boolean(conform) };
  return {
    figures: certificateFigures(result),
    data: () => ({
      bug: settings.bug?.name ?? null,
      ...kernelFileData(settings.kernelFile),
      ...result,
      ...about,
    }),
    verdict: verdict.sentence,
    lines: (paint) => [
      ...headLines(verdict, bounds, settings, paint),
      "",
      ...(result.verdict === "accepted" ? [checkedLine(about)] : []),
      certificateFigures(result),
    ],
  };
}

function interruptible<Result extends { readonly stoppedBy: StopReason | null }>(
  work: (options: CheckOptions) => Promise<Result>,
  { options, quiet }: Settings,
): Promise<{ readonly result: Result; readonly signalCode: number | null }> {
  return withProgress(quiet, async ({ signal, exitCode, show }) => {
    show("starting");
    const result = await work({ ...options, signal, onProgress: (it) => show(boxesLine(it)) });
    return { result, signalCode: result.stoppedBy === "interrupted" ? exitCode() : null };
  });
}

function headLines(
  { sentence, exitCode }: Verdict,
  bounds: Bounds,
  { bug, options, kernelFile }: Settings,
  paint: Paint,
): readonly string[] {
  return [
    ...(bug === null ? [] : bugLines(bug)),
    ...kernelFileLines(kernelFile),
    `${paintVerdict(sentence, exitCode, paint)}, within these bounds:`,
    ...boundsPhrases(bounds).map((phrase) => `  ${phrase}`),
    ...(options.from === undefined ? [] : ["  after a prefix, which uses up none of these"]),
  ];
}

function coverageLines(
  result: UnboundedResult,
  { canColor, verbose }: Settings,
): readonly string[] {
  if (result.verdict === "inconclusive") {
    return [
      "",
      "The alarm may be false. Without --unbounded, the search is exact within its bounds.",
    ];
  }
  if (result.verdict !== "verified") return [];
  const reached = result.witnesses.filter((name) => !result.unreached.includes(name));
  const line = `Reached by concrete runs: ${reached.join(", ")}`;
  const lines = reached.length === 0 ? [] : wrapped(line, 0, screen(canColor).width, 2);
  const properties = verbose ? selectedProperties(result.selection) : [];
  const rules = new Set(properties.map(({ name, rule }) => `${name}: ${rule}`));
  const listed = [...rules].flatMap((it) => wrapped(it, 2, screen(canColor).width, 4));
  return ["", ...lines, checkedLine(result), ...listed];
}

function checkedLine(about: Pick<UnboundedResult, "selection" | "conformance">): string {
  const properties = about.selection === "all" ? "all safety" : "the end-to-end";
  return about.conformance
    ? `Checked ${properties} properties and every step against tla/Raft.tla, but not liveness.`
    : `Checked ${properties} properties, but neither conformance with tla/Raft.tla nor liveness.`;
}
