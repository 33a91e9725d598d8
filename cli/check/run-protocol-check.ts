/** The checks of a user's protocol: bounded, unbounded, and of a certificate. */

import { counted } from "../../lib/text/format.ts";
import { normalizeBounds } from "../../model-checker/protocol/deprecated-spellings.ts";
import type { ProtocolBounds } from "../../model-checker/protocol/protocol.ts";
import { losesMessages } from "../../model-checker/protocol/reference-model.ts";
import type { ProtocolResult } from "../../model-checker/protocol-check/check-protocol.ts";
import type { UnboundedProtocolResult } from "../../model-checker/protocol-check/index.ts";
import type { Certificate } from "../../model-checker/unbounded/certificate-format.ts";
import type { CertificateResult } from "../../model-checker/unbounded/run-verification.ts";
import type { Conclusion, Session } from "../common/conclusion.ts";
import { type Judgement, judge, unreachedGap } from "../common/judge.ts";
import { duration, statesText } from "../common/progress.ts";
import { saveCertificate } from "./certificate-file.ts";
import { checkWithWatchdog } from "./protocol-watchdog.ts";
import type { ProtocolOutcome, ProtocolRequest } from "./protocol-worker.ts";
import {
  certificateFigures,
  judgeCertificate,
  judgeUnbounded,
  unboundedFigures,
} from "./unbounded-report.ts";

type AnyResult = ProtocolResult<unknown, unknown, unknown, unknown>;
type UnboundedResult = UnboundedProtocolResult<unknown, unknown, unknown, unknown>;

export interface ProtocolSettings extends Session {
  readonly file: string;
  /** From flags. They override the file's bounds. */
  readonly bounds: ProtocolBounds;
  readonly options: ProtocolRequest["options"];
}

/** Checks the `protocol` that a file exports within its `bounds`. */
export async function runProtocolCheck(settings: ProtocolSettings): Promise<Conclusion> {
  const outcome = await inWorker<AnyResult>(settings, "bounded");
  const { result, hasSymmetry } = outcome;
  const { verdict, stoppedBy, distinct, violation, notes } = result;
  const soFar = `every property holds in the ${statesText(distinct)} visited so far`;
  const judgement = judge({
    violation: violatedText(violation),
    stop: verdict === "limit" ? { by: stoppedBy ?? "interrupted", soFar } : null,
    gaps: [...result.gaps, ...unreachedGap(result.unreached)],
    holds: "every property holds in every reachable state",
  });
  return conclusionOf(judgement, outcome, [
    ...(notes.length === 0 ? [] : [...notes.map((note) => `${note}.`), ""]),
    figuresOf(result, hasSymmetry && settings.options.symmetry !== false),
  ]);
}

export async function runUnboundedProtocol(
  certificateFile: string | null,
  settings: ProtocolSettings,
): Promise<Conclusion> {
  const outcome = await inWorker<UnboundedResult>(settings, "unbounded");
  const { certificate, ...result } = outcome.result;
  const judgement = judgeUnbounded(outcome.result, {
    violation: violatedText(result.violation),
    hasCrashes: outcome.bounds.crashes !== 0,
    gaps: result.gaps,
    properties: "every safety property",
  });
  return conclusionOf(judgement, { ...outcome, result }, [
    ...result.notes.map((note) => `${note}.`),
    unboundedFigures(outcome.result),
    ...saveCertificate(certificateFile, certificate),
  ]);
}

export async function runProtocolVerifier(
  certificate: Certificate,
  settings: ProtocolSettings,
): Promise<Conclusion> {
  const outcome = await inWorker<CertificateResult>(settings, { certificate });
  const judgement = judgeCertificate(outcome.result, outcome.bounds.crashes !== 0);
  return conclusionOf(judgement, outcome, [certificateFigures(outcome.result)]);
}

type Outcome<Result> = Omit<ProtocolOutcome, "result"> & {
  readonly file: string;
  readonly result: Result;
};

/**
 * `mode` decides the check, and so the type of the result.
 * @throws UsageError if the file cannot be loaded, exports no protocol, or an invalid one.
 */
async function inWorker<Result extends ProtocolOutcome["result"]>(
  { file, bounds: given, options, withProgress }: ProtocolSettings,
  mode: ProtocolRequest["mode"],
): Promise<Outcome<Result>> {
  const request = { file, bounds: given, options, mode };
  const outcome = await withProgress((progress) => checkWithWatchdog(request, progress));
  const bounds = mode === "bounded" ? outcome.bounds : lifted(outcome.bounds);
  return { ...outcome, file, bounds, result: outcome.result as Result };
}

/** The bounds within which the unbounded check decides. */
function lifted(bounds: ProtocolBounds): ProtocolBounds {
  const { inputs = {}, byzantine = [] } = normalizeBounds(bounds);
  const crashes = (bounds.crashes ?? 0) > 0 ? Number.POSITIVE_INFINITY : 0;
  return { network: "unordered-duplicating", crashes, inputs, byzantine };
}

function conclusionOf(
  judgement: Judgement,
  { file, bounds, result, counterexample }: Outcome<object>,
  details: readonly string[],
): Conclusion {
  return {
    ...judgement,
    data: () => ({ file, bounds, ...result }),
    lines: (paint) => [
      `${judgement.painted(paint)}, within these bounds:`,
      `  ${boundsText(normalizeBounds(bounds))}`,
      ...(counterexample.length === 0 ? [] : ["", ...counterexample.map((line) => `  ${line}`)]),
      "",
      ...details,
    ],
  };
}

function violatedText(violation: AnyResult["violation"]): string | null {
  if (violation === null) return null;
  const { property, steps, again } = violation;
  const kind = again === undefined ? "" : " (liveness)";
  return `Violated: ${property}${kind}, by ${counted(steps.length, "step")}`;
}

function figuresOf(
  { distinct, depth, seconds, violation, isReduced }: AnyResult,
  isSymmetric: boolean,
): string {
  const how = [...(isReduced ? ["--no-reduce"] : []), ...(isSymmetric ? ["--no-symmetry"] : [])];
  const states = `${statesText(distinct)}, to depth ${depth}`;
  const visited = `Visited ${states}, in ${duration(seconds)}.`;
  if (violation !== null || how.length === 0) return visited;
  return `${visited} For an unreduced search: ${how.join(" ")}`;
}

function networkText(bounds: ProtocolBounds): string {
  if (bounds.network === "unordered-duplicating") {
    return "unordered network, messages may be duplicated or lost";
  }
  const order = bounds.network === "fifo" ? "FIFO" : "unordered";
  const loss = losesMessages(bounds) ? "messages may be lost" : "no message is lost";
  return `${order} network, ${loss}`;
}

function boundsText(bounds: ProtocolBounds): string {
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
