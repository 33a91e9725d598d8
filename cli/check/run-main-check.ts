import { availableParallelism } from "node:os";
import { check } from "../../model-checker/raft/check/check.ts";
import { checkUnboundedWith } from "../../model-checker/raft/check/check-unbounded.ts";
import type { PassedCalls } from "../../model-checker/raft/check/kernel-contract.ts";
import {
  type verifyCertificate,
  verifyCertificateWith,
} from "../../model-checker/raft/check/verify-cluster-certificate.ts";
import type { Certificate } from "../../model-checker/unbounded/certificate-format.ts";
import type { Conclusion } from "../common/conclusion.ts";
import { EXIT } from "../common/exit-codes.ts";
import type { Paint } from "../common/terminal.ts";
import { optimizeForShortRun } from "../common/v8-flags.ts";
import type { Settings } from "./kernel-settings.ts";
import { mainLines } from "./main-report.ts";
import { OverlappingSearches } from "./overlapping-searches.ts";
import { type Checker, runCheck } from "./run-check.ts";
import { runUnbounded, runVerifier, type UnboundedChecker } from "./run-unbounded.ts";

interface Checks {
  readonly check: Checker;
  readonly checkUnbounded: UnboundedChecker;
  readonly verifyCertificate: typeof verifyCertificate;
}

/** With a second core, the searches run at the same time. */
export async function runMainCheck(settings: Settings): Promise<Conclusion> {
  optimizeForShortRun();
  const passed: PassedCalls = new Map();
  const checkUnbounded = checkUnboundedWith.bind(null, passed);
  const overlapping = availableParallelism() > 1 ? new OverlappingSearches(checkUnbounded) : null;
  return runStages(settings, {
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
export async function runStages(settings: Settings, checks: Checks): Promise<Conclusion> {
  // A signal that comes too late to stop a search must still prevent what follows.
  const goesOn = ({ exitCode }: Conclusion) => exitCode === EXIT.ok && !settings.wasSignalled();
  const stoppedAt = (it: Conclusion) =>
    it.exitCode === EXIT.ok ? { ...it, isInterrupted: true } : it;
  const bounded = await runCheck(checks.check, settings);
  const linesOf = (stages: readonly Conclusion[]) => (paint: Paint) =>
    mainLines(bounded.result, stages, { verbose: settings.verbose, paint });
  if (!goesOn(bounded)) return { ...stoppedAt(bounded), lines: linesOf([bounded]) };
  const unbounded = await runUnbounded(null, settings, checks.checkUnbounded);
  // The certificate is the evidence for safety. The search has compared its steps with Raft.tla.
  const options = { ...settings.options, symmetry: unbounded.symmetry, conform: false };
  const certificate = unbounded.certificate as Certificate;
  const verifier = goesOn(unbounded)
    ? await runVerifier(certificate, { ...settings, options }, checks.verifyCertificate)
    : null;
  return {
    ...(verifier?.exitCode === EXIT.ok ? bounded : (verifier ?? stoppedAt(unbounded))),
    data: () => ({
      ...(bounded.data() as object),
      unbounded: unbounded.data(),
      ...(verifier && { certificate: verifier.data() }),
    }),
    lines: linesOf([bounded, unbounded, ...(verifier === null ? [] : [verifier])]),
  };
}
