/** `quorate check` without arguments: both searches of the scope `default`, and the verifier. */
import { availableParallelism } from "node:os";
import { check } from "../../model-checker/raft/check/check.ts";
import { checkUnboundedWith } from "../../model-checker/raft/check/check-unbounded.ts";
import type { PassedCalls } from "../../model-checker/raft/check/kernel-contract.ts";
import {
  type verifyCertificate,
  verifyCertificateWith,
} from "../../model-checker/raft/check/verify-cluster-certificate.ts";
import type { Certificate } from "../../model-checker/unbounded/certificate-format.ts";
import { EXIT } from "../common/exit-codes.ts";
import { onInterruption } from "../common/interrupt.ts";
import { printReport } from "../common/report.ts";
import { optimizeForShortRun } from "../common/short-run.ts";
import { OverlappingSearches } from "./overlapping-searches.ts";
import { type Checker, checkReport, type Settings } from "./run-check.ts";
import { type UnboundedChecker, unboundedReport, verifierReport } from "./run-unbounded.ts";

interface Checks {
  readonly check: Checker;
  readonly checkUnbounded: UnboundedChecker;
  readonly verifyCertificate: typeof verifyCertificate;
}

/** With a second core, the searches run at the same time. */
export async function runMainCheck(settings: Settings): Promise<void> {
  optimizeForShortRun();
  const passed: PassedCalls = new Map();
  const checkUnbounded = checkUnboundedWith.bind(null, passed);
  const overlapping = availableParallelism() > 1 ? new OverlappingSearches(checkUnbounded) : null;
  await runStages(settings, {
    check: overlapping?.check ?? check,
    checkUnbounded: overlapping?.checkUnbounded ?? checkUnbounded,
    verifyCertificate: verifyCertificateWith.bind(null, passed),
  }).finally(() => overlapping?.end());
}

/**
 * The bounded search counts first, since its counterexamples are shortest. The exit code is 0 only
 * if both searches verify and the certificate is accepted. JSON has the fields of the first search,
 * the second as `unbounded`, and the verifier's as `certificate`.
 */
export async function runStages(settings: Settings, checks: Checks): Promise<void> {
  const bounded = await stage(() => checkReport(checks.check, settings));
  if (!goesOn()) return printReport(settings, bounded);
  const unbounded = await stage(() => unboundedReport(null, settings, checks.checkUnbounded));
  // The certificate is the evidence for safety. The search has compared its steps with Raft.tla.
  const options = { ...settings.options, symmetry: unbounded.symmetry, conform: false };
  const certificate = unbounded.certificate as Certificate;
  const verifier = goesOn()
    ? await verifierReport(certificate, { ...settings, options }, checks.verifyCertificate)
    : null;
  const isVerified = Number(process.exitCode) === EXIT.ok;
  printReport(settings, {
    data: () => ({
      ...(bounded.data() as object),
      unbounded: unbounded.data(),
      ...(verifier && { certificate: verifier.data() }),
    }),
    verdict: (isVerified ? bounded : (verifier ?? unbounded)).verdict,
    lines: (paint) => [
      ...bounded.lines(paint),
      "",
      ...unbounded.lines(paint),
      ...(verifier === null ? [] : ["", `${verifier.verdict}.`, verifier.figures]),
    ],
  });
}

/** A signal that comes too late to stop `work` must still prevent what follows. */
async function stage<T>(work: () => Promise<T>): Promise<T> {
  const interruption = onInterruption();
  const result = await work().finally(interruption.dispose);
  if (process.exitCode === EXIT.ok) process.exitCode = interruption.exitCode() ?? EXIT.ok;
  return result;
}

/** Whether all is well so far. Then the exit code is unset: a part of the work is no success. */
function goesOn(): boolean {
  if (process.exitCode !== EXIT.ok) return false;
  // A closed pipe ends this process with the code that is set then.
  process.exitCode = undefined;
  return true;
}
