/** Replays, saves and prints a run of Raft, and says whose code and properties it is about. */

import { linkTo } from "../../explorer/model/link.ts";
import { wrapped } from "../../lib/text/format.ts";
import { CONFORMANCE, type Conformance } from "../../model-checker/raft/conformance/contract.ts";
import type { Kernel } from "../../model-checker/raft/model/kernel.ts";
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
import { quoted } from "../common/shell-quote.ts";
import { screen } from "../common/terminal.ts";
import { writeUserFile } from "../common/user-files.ts";
import type { Settings } from "./kernel-settings.ts";

/** The lines that precede a report: they say whose code and whose properties it is about. */
export function subjectLines(settings: Settings): readonly string[] {
  const { withFile, options, canColor } = settings;
  const names = options.kernel?.own?.map(({ name }) => name).join(", ");
  if (names === undefined) return kernelLines(settings);
  const { proposals, reads, changes } = options.bounds;
  const most = Math.max(proposals, reads, changes.length);
  // Random runs have no bounds, and search nothing.
  const isNumbered = most > 1 && Number.isFinite(options.bounds.messages);
  const note = isNumbered ? " The search also takes the requests that a server refuses." : "";
  const own = wrapped(`From ${withFile}: ${names}.${note}`, 0, screen(canColor).width);
  return [...kernelLines(settings), ...own, ""];
}

function kernelLines({ bug, kernelFile: own, options }: Settings): readonly string[] {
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
export function subjectData({ bug, kernelFile: own, withFile, options }: Settings): object {
  const properties = options.kernel?.own?.map(({ name, own: kind }) => ({ name, kind }));
  return {
    bug: bug?.name ?? null,
    ...(own && { kernel: { file: own.file, exports: own.exports } }),
    ...(properties && { with: { file: withFile, properties } }),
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

export interface Shrunk {
  readonly trace: Counterexample & { readonly explanation: Explanation };
  readonly replayed: Replayed;
}

/** Shrinks and replays a counterexample, and saves it. */
export async function shrinkAndSave(
  counterexample: Counterexample,
  settings: Settings,
): Promise<Shrunk> {
  const { kernel } = settings.options;
  const conformance = await conformanceOf(counterexample);
  const run = replayed(shrink(counterexample, kernel, conformance), kernel, conformance);
  save(run, settings);
  return run;
}

/** @throws Error if it does not replay: engine and reference model disagree. */
export function replayed(
  counterexample: Counterexample,
  kernel?: Kernel,
  conformance: Conformance | null = null,
): Shrunk {
  const outcome = replay(counterexample, kernel, conformance);
  if (!outcome.ok) {
    throw new Error(`the counterexample does not replay: at line ${outcome.line}: ${outcome.why}`);
  }
  const { explanation } = outcome;
  if (explanation === null) throw new Error("a counterexample violates something");
  return { trace: { ...counterexample, explanation }, replayed: outcome };
}

/**
 * Writes the trace with the digest of each state, and the picture.
 * @throws UsageError if a file cannot be written.
 */
export function save(
  { trace, replayed: { steps, violation } }: Shrunk,
  { bug, traceFile, svgFile }: Settings,
): void {
  const digests = steps.map(({ digest }) => digest);
  const saved = bug === null ? trace : { ...trace, bug: bug.name };
  if (traceFile !== null) writeUserFile(traceFile, formatTrace(traceOf(saved, digests)));
  if (svgFile !== null) writeUserFile(svgFile, pictureOf(steps, violation, trace.explanation));
}

/** The chart of a counterexample, `details`, and how to see it again. */
export function counterexampleReport(
  { replayed: outcome, trace }: Shrunk,
  details: readonly string[],
  { bug, canColor, verbose, traceFile, kernelFile, withFile }: Settings,
): readonly string[] {
  const { property, own } = trace;
  const link = linkTo({ ...trace, ...(bug && { bug: bug.name }) });
  const flags =
    (kernelFile === undefined ? "" : ` --kernel ${quoted(kernelFile.file)}`) +
    (withFile === undefined ? "" : ` --with ${quoted(withFile)}`);
  const end =
    traceFile === null
      ? `To save this ${own === "goal" ? "run" : "counterexample"} and replay it, add --trace FILE.`
      : `reproduce: npx quorate replay ${quoted(traceFile)}${flags}`;
  const chart = counterexampleLines(outcome, screen(canColor), verbose);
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
