/** Runs the unbounded check of a user's protocol, or the verifier of its certificate. */
import { normalizeBounds } from "../../model-checker/protocol/deprecated-spellings.ts";
import type { UnboundedProtocolResult } from "../../model-checker/protocol-check/index.ts";
import type { CertificateResult } from "../../model-checker/unbounded/run-verification.ts";
import { counted } from "../../text/format.ts";
import { paintVerdict, printReport } from "../common/report.ts";
import { boundsText, inWorker, type ProtocolSettings } from "./run-protocol-check.ts";
import { saveCertificate, type UnboundedMode } from "./unbounded-flags.ts";
import {
  certificateFigures,
  certificateVerdict,
  unboundedFigures,
  unboundedVerdict,
  type Verdict,
} from "./unbounded-report.ts";

type SearchResult = UnboundedProtocolResult<unknown, unknown, unknown, unknown>;

interface Summary {
  readonly verdict: Verdict;
  readonly data: object;
  readonly lines: readonly string[];
}

/**
 * Sets the exit code. @throws UsageError if the file cannot be loaded, or its protocol is invalid.
 */
export async function runUnboundedProtocol(
  mode: UnboundedMode,
  settings: ProtocolSettings,
): Promise<void> {
  const outcome = await inWorker<SearchResult | CertificateResult>(settings, mode);
  const { result, counterexample, signalCode } = outcome;
  const { inputs = {}, byzantine = [] } = normalizeBounds(outcome.bounds);
  const hasCrashes = (outcome.bounds.crashes ?? 0) > 0;
  const crashes = hasCrashes ? Number.POSITIVE_INFINITY : 0;
  const bounds = { network: "unordered-duplicating", crashes, inputs, byzantine } as const;
  const { verdict, data, lines }: Summary =
    "reason" in result
      ? {
          verdict: certificateVerdict(result, hasCrashes),
          data: result,
          lines: [certificateFigures(result)],
        }
      : summaryOf(result, hasCrashes, mode.kind === "search" ? mode.certificateFile : null);
  process.exitCode = signalCode ?? verdict.exitCode;
  printReport(settings, {
    data: () => ({ file: settings.file, bounds, ...data }),
    verdict: verdict.sentence,
    lines: (paint) => [
      `${paintVerdict(verdict.sentence, verdict.exitCode, paint)}, within these bounds:`,
      `  ${boundsText(bounds)}`,
      ...(counterexample.length === 0 ? [] : ["", ...counterexample.map((line) => `  ${line}`)]),
      "",
      ...lines,
    ],
  });
}

function summaryOf(result: SearchResult, hasCrashes: boolean, file: string | null): Summary {
  const { certificate, ...data } = result;
  const { violation: found, gaps, notes } = result;
  const violation = found && `${found.property}, by ${counted(found.steps.length, "step")}`;
  const properties = "every safety property";
  return {
    verdict: unboundedVerdict(result, { violation, hasCrashes, gaps, properties }),
    data,
    lines: [
      ...notes.map((it) => `${it}.`),
      unboundedFigures(result),
      ...saveCertificate(file, certificate),
    ],
  };
}
